/** What a test file waits for: envtest's programs, and a cluster of the library. */
import { mkdtemp, writeFile } from 'node:fs/promises';
import http from 'node:http';
import https from 'node:https';
import path from 'node:path';
import { createServingChain } from '../../../../pkg/base/pki/certificates.ts';
import type { CoxswainCommand } from '../coxswain-command.ts';
import { outsideAddress } from '../contracts.ts';
import { run, untilSuccess, whileRunning } from '../programs.ts';
import type { Recorder } from '../recorder.ts';

/** The side has its own network namespace, so the ports are free. */
const etcdUrl = 'http://127.0.0.1:23790';
const apiPort = 23_810;

function requireHealthy(url: string): Promise<void> {
  const { get } = url.startsWith('https:') ? https : http;
  return new Promise((resolve, reject) => {
    get(url, { rejectUnauthorized: false, agent: false }, (response) => {
      if (response.resume().statusCode === 200) resolve();
      else reject(new Error(`${url} responded with ${response.statusCode}`));
    }).on('error', reject);
  });
}

/** Starts and stops the programs in `assets` with the flags and the health checks of envtest's Go library. */
export async function measureEnvtest(recorder: Recorder, assets: string): Promise<void> {
  const directory = path.resolve(await mkdtemp('envtest-'));
  const certificate = path.join(directory, 'apiserver.crt');
  const key = path.join(directory, 'apiserver.key');
  const names = { commonName: 'localhost', keyAlgorithm: 'RSA-2048' } as const;
  const { certPem, keyPem } = await createServingChain('envtest', names, Date.now());
  await writeFile(certificate, certPem);
  await writeFile(key, keyPem);
  const etcd = [
    ...[path.join(assets, 'etcd'), `--data-dir=${directory}/etcd`, '--unsafe-no-fsync=true'],
    ...[`--listen-client-urls=${etcdUrl}`, `--advertise-client-urls=${etcdUrl}`],
    '--listen-peer-urls=http://127.0.0.1:23800',
  ];
  const apiServer = [
    ...[path.join(assets, 'kube-apiserver'), `--etcd-servers=${etcdUrl}`, `--cert-dir=${directory}`],
    ...['--bind-address=127.0.0.1', `--secure-port=${apiPort}`, `--advertise-address=${outsideAddress}`],
    ...['--authorization-mode=RBAC', `--client-ca-file=${certificate}`, '--allow-privileged=true'],
    ...['--disable-admission-plugins=ServiceAccount', '--service-cluster-ip-range=10.0.0.0/24'],
    ...[`--service-account-issuer=https://127.0.0.1:${apiPort}/`, `--service-account-key-file=${certificate}`],
    `--service-account-signing-key-file=${key}`,
  ];
  await recorder.row('fixtures/envtest', "the start and the stop of envtest's programs", () =>
    whileRunning(etcd, async () => {
      await untilSuccess(() => requireHealthy(`${etcdUrl}/health`));
      await whileRunning(apiServer, () => untilSuccess(() => requireHealthy(`https://127.0.0.1:${apiPort}/healthz`)));
    }),
  );
}

export async function measureFixtures(recorder: Recorder, coxswain: CoxswainCommand): Promise<void> {
  const assets = await coxswain.run('envtest-assets', `--directory=${path.resolve('envtest-assets')}`);
  await measureEnvtest(recorder, assets.trim());
  const script = [
    process.execPath,
    path.join(import.meta.dirname, 'temporary-cluster.cjs'),
    coxswain.checkout,
    coxswain.driver,
  ];
  await recorder.row(
    'fixtures/library',
    'a temporary quick cluster, from startCluster() to the end of stop()',
    async () => Number(await run(script)),
  );
}
