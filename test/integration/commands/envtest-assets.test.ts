import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { get as getHttp } from 'node:http';
import { get as getHttps } from 'node:https';
import path from 'node:path';
import { AppsV1Api, CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { createCa, createCertificate, type KeyPair } from '../../../pkg/base/pki/certificates.ts';
import { coxswain } from '../../support/control-plane/test-process.ts';

const directory = temporaryDirectory('envtest-');
const assets = path.join(directory, 'assets');
const children: ChildProcess[] = [];

beforeAll(() => {
  const { stdout, stderr } = spawnSync(process.execPath, [coxswain(), 'envtest-assets', `--directory=${assets}`], {
    encoding: 'utf8',
  });
  expect([stdout, stderr]).toEqual([`${assets}\n`, '']);
}, 120_000);
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
});

const pause = (ms: number): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, ms);
  });

/** Polls every 100 ms until the response is 200, as envtest does. */
async function healthy(url: string, child: ChildProcess): Promise<void> {
  const get = url.startsWith('https') ? getHttps : getHttp;
  const send = (): Promise<number | undefined> =>
    new Promise((resolve) => {
      get(url, { rejectUnauthorized: false, agent: false }, (response) => {
        response.resume();
        resolve(response.statusCode);
      }).on('error', () => resolve(undefined));
    });
  while ((await send()) !== 200) {
    if (child.exitCode !== null) throw new Error(`${child.spawnfile} ended with ${child.exitCode}`);
    await pause(100);
  }
}

async function startAsset(name: string, flags: readonly string[], health: string, env = {}): Promise<ChildProcess> {
  const child = spawn(path.join(assets, name), flags, { stdio: 'ignore', env: { ...process.env, ...env } });
  children.push(child);
  await healthy(health, child);
  return child;
}

/** Stops the process with SIGTERM, as envtest does. envtest waits for up to 20 s. */
async function stopAsset(child: ChildProcess): Promise<number | null> {
  const closed = once(child, 'close');
  child.kill('SIGTERM');
  return ((await closed) as [number | null])[0];
}

interface Started {
  readonly etcd: ChildProcess;
  readonly server: ChildProcess;
  readonly config: KubeConfig;
}

/**
 * Starts the assets as controller-runtime 0.23 does (pkg/internal/testing/controlplane), with the same flags, files in
 * --cert-dir and health checks.
 */
async function startLikeLibrary(env: Readonly<Record<string, string>>): Promise<Started> {
  const [client = 0, peer = 0, port = 0] = await freePorts(3);
  const certDirectory = mkdtempSync(path.join(directory, 'k8s_test_framework_'));
  const etcdUrl = `http://127.0.0.1:${client}`;
  const etcd = await startAsset(
    'etcd',
    [
      `--advertise-client-urls=${etcdUrl}`,
      `--data-dir=${mkdtempSync(path.join(directory, 'k8s_test_framework_'))}`,
      `--listen-client-urls=${etcdUrl}`,
      `--listen-peer-urls=http://127.0.0.1:${peer}`,
      '--unsafe-no-fsync=true',
    ],
    `${etcdUrl}/health`,
  );
  const validity = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 7 * 86_400_000 };
  const authority = (name: string): Promise<KeyPair> => createCa(name, validity.notBeforeMs, validity.notAfterMs);
  const [serving, tokens, clients] = await Promise.all(['serving', 'tokens', 'clients'].map(authority));
  if (serving === undefined || tokens === undefined || clients === undefined) throw new Error('no certificates');
  const own = await createCertificate(serving, {
    commonName: 'localhost',
    usages: ['server auth'],
    ipAddresses: ['127.0.0.1'],
    dnsNames: ['localhost'],
    ...validity,
  });
  const admin = await createCertificate(clients, {
    commonName: 'admin',
    organizations: ['system:masters'],
    usages: ['client auth'],
    ...validity,
  });
  const at = (name: string): string => path.join(certDirectory, name);
  writeFileSync(at('apiserver.crt'), own.certPem);
  writeFileSync(at('apiserver.key'), own.keyPem);
  writeFileSync(at('sa-signer.crt'), tokens.certPem);
  writeFileSync(at('sa-signer.key'), tokens.keyPem);
  writeFileSync(at('client-cert-auth-ca.crt'), clients.certPem);
  const url = `https://127.0.0.1:${port}`;
  const server = await startAsset(
    'kube-apiserver',
    [
      '--allow-privileged=true',
      '--authorization-mode=RBAC',
      '--bind-address=127.0.0.1',
      `--cert-dir=${certDirectory}`,
      `--client-ca-file=${at('client-cert-auth-ca.crt')}`,
      '--disable-admission-plugins=ServiceAccount',
      `--etcd-servers=${etcdUrl}`,
      `--secure-port=${port}`,
      `--service-account-issuer=${url}/`,
      `--service-account-key-file=${at('sa-signer.crt')}`,
      `--service-account-signing-key-file=${at('sa-signer.key')}`,
      '--service-cluster-ip-range=10.0.0.0/24',
    ],
    `${url}/healthz`,
    env,
  );
  const config = new KubeConfig();
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  config.loadFromOptions({
    clusters: [{ name: 'envtest', server: url, caData: base64(serving.certPem) }],
    users: [{ name: 'envtest', certData: base64(admin.certPem), keyData: base64(admin.keyPem) }],
    contexts: [{ name: 'envtest', cluster: 'envtest', user: 'envtest' }],
    currentContext: 'envtest',
  });
  return { etcd, server, config };
}

test('--help lists the flags that envtest uses to detect versions', () => {
  const has = (name: string, flag: string): boolean => {
    const { status, stdout, stderr } = spawnSync(path.join(assets, name), ['--help'], { encoding: 'utf8' });
    expect(status).toBe(0);
    return new RegExp(`^\\s*--${flag}\\b`, 'm').test(stdout + stderr);
  };
  expect(has('etcd', 'unsafe-no-fsync')).toBe(true);
  expect(has('kube-apiserver', 'insecure-port')).toBe(false);
});

test("the batch file's command names the version that an API needs", () => {
  const flags = ['--runtime-config=networking.k8s.io/v1beta1=true', '--help'];
  const command = [coxswain(), 'envtest-assets', 'check-and-serve', '1.38', '', ...flags];
  const { status, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' });
  expect(status).toBe(2);
  expect(stderr).toContain('--kubernetes-version=1.36');
  const served = spawnSync(process.execPath, [...command.slice(0, -2), '--help'], { encoding: 'utf8' });
  expect(served.stdout).toContain('--secure-port');
});

test('envtest starts and stops the assets, and no controller runs by default', async () => {
  const { etcd, server, config } = await startLikeLibrary({});
  const api = config.makeApiClient(CoreV1Api);
  await api.createNamespacedConfigMap({ namespace: 'default', body: { metadata: { name: 'a' } } });
  expect((await api.listNamespacedServiceAccount({ namespace: 'default' })).items).toEqual([]);
  expect([await stopAsset(server), await stopAsset(etcd)]).toEqual([0, 0]);
});

test('with controllers, a Deployment gets a pod', async () => {
  const { etcd, server, config } = await startLikeLibrary({ COXSWAIN_ENVTEST_CONTROLLERS: '*' });
  const labels = { app: 'web' };
  await config.makeApiClient(AppsV1Api).createNamespacedDeployment({
    namespace: 'default',
    body: {
      metadata: { name: 'web' },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'nginx' }] } },
      },
    },
  });
  const api = config.makeApiClient(CoreV1Api);
  while ((await api.listNamespacedPod({ namespace: 'default' })).items.length === 0) await pause(50);
  expect([await stopAsset(server), await stopAsset(etcd)]).toEqual([0, 0]);
});

test('an asset exits after the test process is killed', async () => {
  const [port = 0, peer = 0] = await freePorts(2);
  const flags = [
    `--advertise-client-urls=http://127.0.0.1:${port}`,
    `--listen-client-urls=http://127.0.0.1:${port}`,
    `--listen-peer-urls=http://127.0.0.1:${peer}`,
    `--data-dir=${path.join(directory, 'orphan')}`,
  ];
  const script = `const { spawn } = require('node:child_process');
process.stdout.write(String(spawn(${JSON.stringify(path.join(assets, 'etcd'))}, ${JSON.stringify(flags)}, { stdio: 'ignore' }).pid));
setInterval(() => {}, 1000);`;
  const parent = spawn(process.execPath, ['-e', script]);
  const pid = Number(((await once(parent.stdout, 'data')) as [Buffer])[0]);
  await healthy(`http://127.0.0.1:${port}/health`, parent);
  parent.kill('SIGKILL');
  // init reaps the orphan, so its /proc entry disappears when it exits.
  while (existsSync(`/proc/${pid}`)) await pause(50);
});
