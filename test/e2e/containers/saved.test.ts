import { execFile } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { AdmissionregistrationV1Api, AppsV1Api, CoreV1Api, KubeConfig, StorageV1Api } from '@kubernetes/client-node';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { createCa, createCertificate } from '../../../pkg/base/pki/certificates.ts';
import { CoxswainContainer, type StartedCoxswainContainer } from '../../../pkg/libraries/testcontainers/library.ts';
import { startCluster } from '../../../pkg/libraries/start-cluster/library.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { makeLocalImage } from './local-image.ts';
import { until } from './until.ts';

const folder = temporaryDirectory('coxswain-saved-');
const file = path.join(folder, 'app.tar');
const image = 'kept:latest';
const namespace = 'default';
let cluster: StartedCoxswainContainer | undefined;

afterAll(async () => {
  await cluster?.stop();
});

function configOf({ kubeConfig }: StartedCoxswainContainer): KubeConfig {
  const config = new KubeConfig();
  config.loadFromString(kubeConfig);
  return config;
}

/** Writes a line into each of its volumes at every start, and logs how many each has. */
const keeper = {
  containers: [
    {
      name: 'c',
      image,
      command: [
        'busybox',
        'sh',
        '-c',
        'for d in /v/*; do echo >> $d/n; busybox wc -l < $d/n; done; exec busybox sleep 9999',
      ],
      volumeMounts: ['claim', 'empty', 'host'].map((name) => ({ name, mountPath: `/v/${name}` })),
    },
  ],
  volumes: [
    { name: 'claim', persistentVolumeClaim: { claimName: 'data' } },
    { name: 'empty', emptyDir: {} },
    { name: 'host', hostPath: { path: '/srv/kept', type: 'DirectoryOrCreate' } },
    { name: 'memory', emptyDir: { medium: 'Memory' } },
  ],
};

async function installKeeper(config: KubeConfig): Promise<void> {
  const provisioner = 'coxswain.local/folder';
  const body = { metadata: { name: 'folders' }, provisioner, volumeBindingMode: 'WaitForFirstConsumer' };
  await config.makeApiClient(StorageV1Api).createStorageClass({ body });
  const resources = { requests: { storage: '1Mi' } };
  await config.makeApiClient(CoreV1Api).createNamespacedPersistentVolumeClaim({
    namespace,
    body: {
      metadata: { name: 'data' },
      spec: { storageClassName: 'folders', accessModes: ['ReadWriteOnce'], resources },
    },
  });
  await deploy(config, 'keeper', keeper);
}

async function deploy(config: KubeConfig, name: string, spec: object): Promise<void> {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: spec as typeof keeper };
  await config.makeApiClient(AppsV1Api).createNamespacedDeployment({
    namespace,
    body: { metadata: { name }, spec: { selector: { matchLabels: labels }, template } },
  });
}

/** An operator's webhook, which adds a label to each new ConfigMap. */
const program = `require('node:https').createServer({ cert: process.env.CERT, key: process.env.KEY }, async (request, response) => {
  let text = '';
  for await (const chunk of request) text += chunk;
  const { uid } = JSON.parse(text || '{"request":{}}').request;
  const patch = Buffer.from('[{"op":"add","path":"/metadata/labels","value":{"seen":"yes"}}]').toString('base64');
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response: { uid, allowed: true, patchType: 'JSONPatch', patch } }));
}).listen(8443)`;

async function installWebhook(config: KubeConfig, withNode: string): Promise<void> {
  const [from, to] = [Date.now() - 3_600_000, Date.now() + 3_600_000];
  const authority = await createCa('hook authority', from, to);
  const { certPem, keyPem } = await createCertificate(authority, {
    commonName: 'hook',
    dnsNames: [`hook.${namespace}.svc`],
    usages: ['server auth'],
    notBeforeMs: from,
    notAfterMs: to,
  });
  const env = [
    { name: 'CERT', value: certPem },
    { name: 'KEY', value: keyPem },
  ];
  const readinessProbe = { tcpSocket: { port: 8443 }, periodSeconds: 1 };
  const container = { name: 'c', image: withNode, command: ['node', '-e', program], env, readinessProbe };
  await deploy(config, 'hook', { containers: [container] });
  await config.makeApiClient(CoreV1Api).createNamespacedService({
    namespace,
    body: { metadata: { name: 'hook' }, spec: { selector: { app: 'hook' }, ports: [{ port: 443, targetPort: 8443 }] } },
  });
  const rule = { operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] };
  const webhook = {
    name: 'hook.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    failurePolicy: 'Fail',
    clientConfig: { service: { name: 'hook', namespace }, caBundle: Buffer.from(authority.certPem).toString('base64') },
    rules: [rule],
  };
  await config
    .makeApiClient(AdmissionregistrationV1Api)
    .createMutatingWebhookConfiguration({ body: { metadata: { name: 'hook' }, webhooks: [webhook] } });
}

const labelOfNew = async (config: KubeConfig, name: string): Promise<string | undefined> =>
  (await config.makeApiClient(CoreV1Api).createNamespacedConfigMap({ namespace, body: { metadata: { name } } }))
    .metadata?.labels?.['seen'];

/** Returns a long-lived token, such as an operator outside the cluster would keep. */
async function lastingToken(api: CoreV1Api): Promise<string> {
  const annotations = { 'kubernetes.io/service-account.name': 'default' };
  const type = 'kubernetes.io/service-account-token';
  await api.createNamespacedSecret({ namespace, body: { metadata: { name: 'token', annotations }, type } });
  return until(async () => {
    const { data } = await api.readNamespacedSecret({ namespace, name: 'token' });
    return data?.['token'] === undefined ? undefined : Buffer.from(data['token'], 'base64').toString();
  });
}

/** Returns the user that a token authenticates as. */
async function userOf(config: KubeConfig, token: string): Promise<string | undefined> {
  const server = config.getCurrentCluster()?.server ?? '';
  const own = new KubeConfig();
  own.loadFromClusterAndUser(
    { name: 'c', server, caData: config.getCurrentCluster()?.caData ?? '', skipTLSVerify: false },
    { name: 'u', token },
  );
  const refusal = await own
    .makeApiClient(CoreV1Api)
    .listNode()
    .catch((err: unknown) => String(err));
  return /User \\*"([^"\\]+)/.exec(String(refusal))?.[1];
}

const account = `system:serviceaccount:${namespace}:default`;

/** Waits until the keeper's log shows this number of starts for each volume, and returns its pod. */
async function keeperWith(config: KubeConfig, starts: number): Promise<string> {
  const api = config.makeApiClient(CoreV1Api);
  return until(async () => {
    const { items } = await api.listNamespacedPod({ namespace, labelSelector: 'app=keeper' });
    const name = items[0]?.metadata?.name ?? '';
    const log = await api.readNamespacedPodLog({ namespace, name });
    return log.trim() === `${starts}\n${starts}\n${starts}` ? name : undefined;
  });
}

test('a new container starts from a saved cluster, with its pods, volumes, images, tokens and webhooks', async () => {
  await makeLocalImage(folder, image);
  cluster = await new CoxswainContainer().start();
  const config = configOf(cluster);
  await cluster.use(image);
  await installKeeper(config);
  const { output } = await cluster.exec(['ctr', '-n', 'k8s.io', 'images', 'ls', '-q']);
  await installWebhook(config, /^docker\.io\/library\/coxswain:.*/m.exec(output)?.[0] ?? '');
  const token = await lastingToken(config.makeApiClient(CoreV1Api));
  expect(await userOf(config, token)).toBe(account);
  const name = await keeperWith(config, 1);
  expect(await until(() => labelOfNew(config, 'first'))).toBe('yes');
  // A file of release 2.3.0 or older has no address pool. The new one must pass the webhook.
  const pool = { namespace: 'kube-system', name: 'load-balancer-addresses' };
  await config.makeApiClient(CoreV1Api).deleteNamespacedConfigMap(pool);
  const leftOut = await cluster.saveTo(file);
  expect(leftOut).toEqual([`volume memory of pod ${namespace}/${name}: it is in memory, and is restored empty`]);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  await cluster.stop();

  cluster = await new CoxswainContainer().withSavedCluster(file).start();
  const opened = configOf(cluster);
  // The webhook must work immediately after the start.
  expect(await labelOfNew(opened, 'second')).toBe('yes');
  expect(await opened.makeApiClient(CoreV1Api).readNamespacedConfigMap(pool)).toHaveProperty('data.addresses');
  expect(opened.getCurrentCluster()?.caData).toBe(config.getCurrentCluster()?.caData);
  expect(await userOf(opened, token)).toBe(account);
  // The checkpoint at the end of the start boots the pod once more, and so does each reset from that checkpoint.
  expect(await keeperWith(opened, 3)).toBe(name);
  await cluster.reset();
  expect(await keeperWith(opened, 3)).toBe(name);
  const { items } = await opened.makeApiClient(CoreV1Api).listNamespacedConfigMap({ namespace });
  expect(items.map(({ metadata }) => metadata?.name)).toEqual(['first', 'kube-root-ca.crt']);
  // A restart keeps the volume, to which the pod adds its next boot.
  await cluster.restart();
  const again = configOf(cluster);
  expect(await labelOfNew(again, 'second')).toBe('yes');
  expect(await keeperWith(again, 4)).toBe(name);
});

test('the file of a container opens as a quick cluster, and the reverse', async () => {
  await cluster?.stop();
  cluster = undefined;
  const ofQuick = path.join(folder, 'quick.tar');
  {
    await using quick = await startCluster({ driver: 'docker', from: file });
    const config = new KubeConfig();
    config.loadFromString(quick.kubeconfig);
    expect(await labelOfNew(config, 'on-quick')).toBe('yes');
    await keeperWith(config, 3);
    await quick.saveTo(ofQuick);
  }
  cluster = await new CoxswainContainer().withSavedCluster(ofQuick).start();
  const config = configOf(cluster);
  expect(await labelOfNew(config, 'in-container')).toBe('yes');
  await keeperWith(config, 5);
  const { items } = await config.makeApiClient(CoreV1Api).listNamespacedConfigMap({ namespace });
  expect(items.map(({ metadata }) => metadata?.name)).toContain('on-quick');
});

test('a file of release 1.36.0 is restored, and its token stays valid', async () => {
  const released = path.join(folder, 'released.tar');
  writeFileSync(released, gunzipSync(readFileSync('test/repository/releases/stores/saved-node-1.tar.gz')));
  await cluster?.stop();
  // The recording omits the image of one pod, so the start waits a minute for it.
  cluster = await new CoxswainContainer().withSavedCluster(released).start();
  const config = configOf(cluster);
  const { data } = await config.makeApiClient(CoreV1Api).readNamespacedSecret({ namespace, name: 'token' });
  expect(await userOf(config, atob(data?.['token'] ?? ''))).toBe(account);
  const { output } = await cluster.exec(['crictl', 'images']);
  expect(output).toContain('1.36.0-1c249d7422');
});

test('a file of format 8 is restored with its volume', async () => {
  await cluster?.stop();
  const released = 'test/repository/releases/stores/ece46db3/container.tar';
  cluster = await new CoxswainContainer().withSavedCluster(released).start();
  const script = 'cat /data/note.txt; stat -c "%u:%g %a" /data/note.txt';
  const { output } = await cluster.exec(['kubectl', '-n', 'sample', 'exec', 'deploy/web', '--', 'sh', '-c', script]);
  expect(output).toBe('written before the save\n1000:2000 640\n');
});

test('an invalid file is rejected before any container is created', async () => {
  const other = path.join(folder, 'pod.yaml');
  writeFileSync(other, 'kind: Pod\n');
  await expect(new CoxswainContainer().withSavedCluster(other).start()).rejects.toThrow(
    `${other} is a JSON or YAML dump`,
  );
});

test('the documented example prepares a cluster, and starts from it', async () => {
  const prepared = path.join(folder, 'prepared.tar');
  const program = blockOf('docs/reference/library.md', 'withSavedCluster').replace('prepared.tar', prepared);
  // Inside the checkout, the package resolves by its own name, as in a project that installed it.
  const script = path.resolve('.cache/containers/saved-page.mjs');
  writeFileSync(script, `const installOperator = async () => undefined;\n${program}`);
  await promisify(execFile)(process.execPath, [script]);
  expect(statSync(prepared).size).toBeGreaterThan(0);
});
