import { execFile } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { CoreV1Api, KubeConfig, NetworkingV1Api, Watch } from '@kubernetes/client-node';
import { Network, type StartedNetwork } from 'testcontainers';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { CoxswainContainer, type StartedCoxswainContainer } from '../../../pkg/libraries/testcontainers/library.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { makeLocalImage } from './local-image.ts';
import { toolContainer } from './node-image.ts';
import { until } from './until.ts';

const prometheus = path.resolve('.cache/containers/prometheus');
const localImage = 'hello:latest';
const folder = temporaryDirectory('coxswain-containers-');
let network: StartedNetwork;
let cluster: StartedCoxswainContainer;
let config: KubeConfig;
let api: CoreV1Api;

const pod = (name: string, command: readonly string[]): Parameters<CoreV1Api['createNamespacedPod']>[0] => ({
  namespace: 'default',
  body: {
    metadata: { name, labels: { app: name } },
    spec: { containers: [{ name: 'c', image: localImage, command: [...command] }] },
  },
});

const serve = ['busybox', 'httpd', '-f', '-p', '80', '-h', '/www'];

const phase = async (name: string): Promise<string | undefined> =>
  (await api.readNamespacedPod({ namespace: 'default', name })).status?.phase;

/** Runs curl in another container on the network until it gets the local image's response. */
async function curlFromOtherContainer(...words: readonly string[]): Promise<string> {
  const other = await (await toolContainer())
    .withNetwork(network)
    .withEntrypoint(['sleep'])
    .withCommand(['infinity'])
    .start();
  try {
    return await until(async () => {
      const { output } = await other.exec(['curl', '-sS', '-m', '5', ...words]);
      return output.includes('made here') ? output.trim() : undefined;
    });
  } finally {
    await other.stop();
  }
}

beforeAll(async () => {
  network = await new Network().start();
  cluster = await new CoxswainContainer().withNetwork(network).withNetworkAliases('cluster').start();
  config = new KubeConfig();
  config.loadFromString(cluster.kubeConfig);
  api = config.makeApiClient(CoreV1Api);
  await makeLocalImage(folder, localImage);
  await cluster.use(localImage);
});

afterAll(async () => {
  await cluster?.stop();
  await network?.stop();
});

test("a local image serves pods through its Service's name, and other containers through a node port", async () => {
  await api.createNamespacedPod(pod('web', serve));
  const service = await api.createNamespacedService({
    namespace: 'default',
    body: { metadata: { name: 'web' }, spec: { type: 'NodePort', selector: { app: 'web' }, ports: [{ port: 80 }] } },
  });
  await until(async () => ((await phase('web')) === 'Running' ? true : undefined));
  const fetchScript = 'until busybox wget -qO- http://web.default.svc.cluster.local/; do busybox sleep 0.1; done';
  await api.createNamespacedPod(pod('client', ['busybox', 'sh', '-c', fetchScript]));
  await until(async () => {
    const log = await api.readNamespacedPodLog({ namespace: 'default', name: 'client' });
    return log.includes('made here') ? log : undefined;
  });
  const port = service.spec?.ports?.[0]?.nodePort ?? 0;
  expect(await curlFromOtherContainer(`http://cluster:${port}/`)).toBe('made here');
});

test('with the oldest Testcontainers, the documented example starts a cluster, uses a local image and exits', async () => {
  const program = blockOf('docs/testcontainers.md', 'my-app:latest').replaceAll('my-app:latest', localImage);
  const file = path.resolve('.cache/containers/oldest-peers/example.mjs');
  writeFileSync(file, program);
  await promisify(execFile)(process.execPath, ['--preserve-symlinks', file]);
});

test('an Ingress is reachable from other containers', async () => {
  await api.createNamespacedPod(pod('shop', serve));
  await api.createNamespacedService({
    namespace: 'default',
    body: { metadata: { name: 'shop' }, spec: { selector: { app: 'shop' }, ports: [{ port: 80 }] } },
  });
  const backend = { service: { name: 'shop', port: { number: 80 } } };
  await config.makeApiClient(NetworkingV1Api).createNamespacedIngress({
    namespace: 'default',
    body: {
      metadata: { name: 'shop' },
      spec: { rules: [{ host: 'shop.test', http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }] },
    },
  });
  const way = await until(() => api.readNamespacedService({ namespace: 'kube-system', name: 'ingress' }));
  const port = way.spec?.ports?.find(({ name }) => name === 'http')?.nodePort ?? 0;
  expect(await curlFromOtherContainer('-H', 'Host: shop.test', `http://cluster:${port}/`)).toBe('made here');
  expect(await curlFromOtherContainer('-H', 'Host: shop.test', 'http://cluster/')).toBe('made here');
});

test('reset kills pods that ignore signals immediately, and a watcher sees each deletion', async () => {
  await cluster.reset();
  const names = ['a', 'b', 'c'];
  for (const name of names) await api.createNamespacedPod(pod(name, ['busybox', 'sleep', '12345']));
  for (const name of names) await until(async () => ((await phase(name)) === 'Running' ? true : undefined));
  const deleted = new Set<string>();
  const { metadata } = await api.listNamespacedPod({ namespace: 'default' });
  const watch = await new Watch(config).watch(
    '/api/v1/namespaces/default/pods',
    { resourceVersion: metadata?.resourceVersion },
    (type: string, object: { readonly metadata: { readonly name: string } }) => {
      if (type === 'DELETED') deleted.add(object.metadata.name);
    },
    () => undefined,
  );
  // Matches by an argument that the search itself lacks, because the node's own shells are busybox too.
  const search = ['sh', '-c', 'grep -l "1234[5]" /proc/[0-9]*/cmdline 2> /dev/null'];
  const processes = async (): Promise<readonly string[]> =>
    (await cluster.exec(search)).output.split(/\s+/).filter(Boolean);
  const before = await processes();
  expect(before.length).toBeGreaterThanOrEqual(names.length);
  await cluster.reset();
  expect((await api.listNamespacedPod({ namespace: 'default' })).items).toEqual([]);
  const after = await processes();
  expect(after.filter((pid) => before.includes(pid))).toEqual([]);
  await until(async () => (deleted.size === names.length ? true : undefined));
  watch.abort();
  // The names are free, and the images are still there.
  await api.createNamespacedPod(pod('a', serve));
  await until(async () => ((await phase('a')) === 'Running' ? true : undefined));
});

test('a saved state is restored with its objects, repeatedly', async () => {
  await cluster.reset();
  const [name, namespace] = ['settings', 'default'];
  const read = async (): Promise<unknown> => (await api.readNamespacedConfigMap({ name, namespace })).data;
  await api.createNamespacedConfigMap({ namespace, body: { metadata: { name }, data: { k: '1' } } });
  const state = await cluster.snapshot();
  for (const value of ['2', '3']) {
    await api.replaceNamespacedConfigMap({ name, namespace, body: { metadata: { name }, data: { k: value } } });
    await cluster.restore(state);
    expect(await read()).toEqual({ k: '1' });
  }
  await expect(cluster.restore({ name: 'absent' })).rejects.toThrow('the cluster has no checkpoint named "absent"');
});

test('a restore gives a pod a new container at the same address', async () => {
  const readStatus = async () => (await api.readNamespacedPod({ namespace: 'default', name: 'restarted' })).status;
  await api.createNamespacedPod(pod('restarted', serve));
  await until(async () => ((await phase('restarted')) === 'Running' ? true : undefined));
  const state = await cluster.snapshot();
  const before = await readStatus();
  await cluster.restore(state);
  const after = await readStatus();
  expect(after).toMatchObject({ podIP: before?.podIP, containerStatuses: [{ ready: true, restartCount: 0 }] });
  expect(after?.containerStatuses?.[0]?.containerID).not.toBe(before?.containerStatuses?.[0]?.containerID);
});

test('Prometheus in another container scrapes the API server', async () => {
  if (!existsSync(prometheus))
    throw new Error(`${prometheus} is missing: run test/e2e/containers/fetch-prometheus.sh with that path`);
  const credentials = path.join(folder, 'user');
  const user = config.getCurrentUser();
  for (const [kind, data] of [
    ['crt', user?.certData],
    ['key', user?.keyData],
  ] as const)
    writeFileSync(`${credentials}.${kind}`, Buffer.from(data ?? '', 'base64'));
  const scrape = {
    scrape_configs: [
      {
        job_name: 'kubernetes',
        scrape_interval: '1s',
        scheme: 'https',
        tls_config: { cert_file: '/user.crt', key_file: '/user.key', insecure_skip_verify: true },
        static_configs: [{ targets: ['cluster:6443'] }],
      },
    ],
  };
  const container = await (await toolContainer())
    .withNetwork(network)
    .withExposedPorts(9090)
    .withCopyFilesToContainer([
      { source: prometheus, target: '/prometheus', mode: 0o755 },
      { source: `${credentials}.crt`, target: '/user.crt' },
      { source: `${credentials}.key`, target: '/user.key' },
    ])
    .withCopyContentToContainer([{ content: JSON.stringify(scrape), target: '/prometheus.yml' }])
    .withEntrypoint(['/prometheus'])
    .withCommand(['--config.file=/prometheus.yml', '--storage.tsdb.path=/tmp/data'])
    .start();
  try {
    const url = `http://${container.getHost()}:${container.getMappedPort(9090)}/api/v1/query?query=apiserver_request_total`;
    const found = await until(async () => {
      const { data } = (await (await fetch(url)).json()) as { readonly data: { readonly result: readonly object[] } };
      return data.result.length > 0 ? data.result : undefined;
    });
    expect(found[0]).toMatchObject({ metric: { job: 'kubernetes', instance: 'cluster:6443' } });
  } finally {
    await container.stop();
  }
});
