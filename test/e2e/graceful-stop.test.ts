/** Redis and PostgreSQL, from the host's Debian packages, keep what they have only in memory when their nodes stop. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { removeTree } from '../../pkg/base/files/file-tree.ts';
import { mustRun, runCommand } from '../../pkg/cluster/host/run-command.ts';
import { databasePod, postgres, postgresScript, postgresVersion } from '../support/host-databases.ts';
import { repository } from '../support/checkout.ts';
import { eventually } from './cluster/cluster.ts';

jest.setTimeout(900_000);

const cli = path.join(repository, 'dist/coxswain/start.cjs');

let home: string;
const environment = () => ({ XDG_STATE_HOME: home, KUBECONFIG: path.join(home, 'config') });
const coxswain = (...args: readonly string[]): Promise<string> =>
  mustRun(process.execPath, [cli, ...args], { env: environment() });
const kubectl = (args: readonly string[], input = ''): Promise<string> =>
  mustRun(process.execPath, [cli, 'kubectl', ...args], { env: environment(), input });
const redis = (...args: readonly string[]): Promise<string> =>
  kubectl(['exec', 'redis', '--', '/host/bin/redis-cli', ...args]);
const sql = (query: string): Promise<string> =>
  kubectl(['exec', 'postgres', '--', `${postgres}/psql`, '-h', '127.0.0.1', '-Atc', query, 'postgres']);
const allReady = (): Promise<string> => kubectl(['wait', '--for=condition=Ready', 'pods', '--all', '--timeout=300s']);
const hostLog = (): string[] => readFileSync(path.join(home, 'shared/log'), 'utf8').trim().split('\n');

/** A pod that writes the steps of its shutdown to the host. Its preStop hook needs the cluster's DNS. */
function recorder(): object {
  const container = (name: string, seconds: number) => ({
    ...{ name, image: 'busybox', volumeMounts: [{ name: 'shared', mountPath: '/shared' }] },
    command: ['sh', '-c', `trap 'sleep ${seconds}; echo ${name} >> /shared/log; exit' TERM; sleep 9999 & wait`],
  });
  const preStop = {
    exec: { command: ['sh', '-c', 'nslookup kubernetes.default.svc.cluster.local && echo hook >> /shared/log'] },
  };
  const spec = {
    initContainers: [{ ...container('sidecar', 0), restartPolicy: 'Always' }],
    containers: [{ ...container('main', 1), lifecycle: { preStop } }],
    volumes: [{ name: 'shared', hostPath: { path: '/shared' } }],
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'recorder' }, spec };
}

const apply = (...items: readonly object[]): Promise<string> =>
  kubectl(['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));

describe.each([
  ['a kubeadm cluster', ['--workers=1', '--disable=ingress,metrics-server']],
  ['a quick cluster', ['--quick']],
])('%s', (_, flags) => {
  const mounts = (): string[] => ['--mount=/usr:/host-usr:ro', `--mount=${home}/shared:/shared`];
  const shutdown = ['hook', 'main', 'sidecar'];

  beforeAll(async () => {
    if (postgresVersion === undefined || !existsSync('/usr/bin/redis-server'))
      throw new Error('this test needs the packages postgresql and redis-server; run "make deps"');
    home = mkdtempSync('/var/tmp/graceful-stop-');
    mkdirSync(path.join(home, 'shared'));
    await coxswain('create', ...flags, ...mounts());
    await eventually(
      'the service account exists',
      () => kubectl(['get', 'sa', '-o', 'name']),
      (names) => names !== '',
    );
    await apply(
      ...databasePod('redis', 'exec /host/bin/redis-server --dir /data', { tcpSocket: { port: 6379 } }),
      ...databasePod('postgres', postgresScript, { tcpSocket: { port: 5432 } }),
      recorder(),
    );
    await allReady();
    await sql('create unlogged table cart (item text)');
  });
  afterAll(async () => {
    await coxswain('delete', '--force');
    await removeTree(home);
  });

  test.each([
    ['stop and start', () => coxswain('stop').then(() => coxswain('start'))],
    ['start with another mount', () => coxswain('start', ...mounts(), '--mount=/etc:/host-etc:ro')],
  ])('keeps its data through %s', async (name, restart) => {
    await redis('set', 'cart', name);
    await sql(`delete from cart; insert into cart values ('${name}')`);
    await kubectl(['annotate', 'pod', 'redis', '--overwrite', `last=${name}`]);
    await restart();
    await allReady();
    const annotation = await kubectl(['get', 'pod', 'redis', '-o', 'jsonpath={.metadata.annotations.last}']);
    const found = [await redis('get', 'cart'), await sql('select item from cart'), annotation];
    expect(found.map((text) => text.trim())).toEqual([name, name, name]);
    expect(await kubectl(['logs', 'postgres'])).toContain('database system was shut down at');
    expect(hostLog().slice(-3)).toEqual(shutdown);
  });

  test('loses no write that it acknowledges while it stops', async () => {
    let acknowledged = 0;
    const writing = (async () => {
      const annotate = [cli, 'kubectl', 'annotate', 'pod', 'redis', '--overwrite'];
      while (
        (await runCommand(process.execPath, [...annotate, `count=${acknowledged + 1}`], { env: environment() }))
          .code === 0
      )
        acknowledged++;
    })();
    await coxswain('stop');
    await writing;
    await coxswain('start');
    const stored = await kubectl(['get', 'pod', 'redis', '-o', 'jsonpath={.metadata.annotations.count}']);
    expect(Number(stored)).toBeGreaterThanOrEqual(Math.max(1, acknowledged));
  });

  /** Starts `coxswain stop` in its own process group, as a shell does, and resolves when it waits for a pod. */
  async function stopSlowly() {
    const containers = [{ name: 'deaf', image: 'busybox', command: ['sleep', '9999'] }];
    await apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'deaf' },
      spec: { containers, terminationGracePeriodSeconds: 30 },
    });
    await allReady();
    const lines = hostLog().length;
    const child = spawn(process.execPath, [cli, 'stop'], { env: { ...process.env, ...environment() }, detached: true });
    const [exited, chunks] = [once(child, 'close'), [] as string[]];
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => chunks.push(String(chunk)));
    await eventually(
      'the other pods have exited',
      () => Promise.resolve(hostLog().length),
      (count) => count === lines + 3,
    );
    const output = (): Promise<string> => Promise.resolve(chunks.join(''));
    return { exited, output, signal: (name: NodeJS.Signals) => process.kill(-(child.pid ?? NaN), name) };
  }

  test('is powered off at the second Ctrl+C', async () => {
    const { exited, output, signal } = await stopSlowly();
    signal('SIGINT');
    await eventually('the hint is printed', output, (text) => text.includes('press Ctrl+C again'));
    // A signal within a tenth of a second counts as a repetition of the first.
    await delay(200);
    signal('SIGINT');
    await exited;
    expect(await output()).toContain('powered off without waiting for pods');
    expect(await coxswain('list')).toContain('Stopped');
    await coxswain('start');
  });

  test('starts again after its stop was killed, and is deleted gracefully because of its writable mount', async () => {
    const { exited, signal } = await stopSlowly();
    signal('SIGKILL');
    await exited;
    await coxswain('start');
    await kubectl(['delete', 'pod', 'deaf', '--grace-period=1']);
    await allReady();
    const lines = hostLog().length;
    await coxswain('delete');
    expect([hostLog().slice(lines), readdirSync(path.join(home, 'coxswain/clusters'))]).toEqual([shutdown, []]);
  });
});
