import { execFileSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { runEtcdctlCommand } from '../../../pkg/etcd/ctl/etcdctl.ts';
import { verifySnapshot } from '../../../pkg/etcd/ctl/snapshot-commands.ts';
import { normalize, runEtcdctl, type Output } from '../../integration/etcd/etcdctl-run.ts';
import {
  clusterSteps,
  compactionSteps,
  keyValueSteps,
  type ScenarioStep,
} from '../../integration/etcd/etcdctl-scenario.ts';
import { TestServer } from '../../integration/etcd/test-servers.ts';
import { tools35 } from '../../integration/etcd/test-tools.ts';

jest.setTimeout(120_000);

interface RunOptions {
  readonly input?: string | Buffer | undefined;
  readonly env?: Readonly<Record<string, string>>;
  /** Ends a watch. */
  readonly until?: RegExp;
}

async function run(argv: readonly string[], { input = '', env = {}, until }: RunOptions = {}): Promise<Output> {
  let [stdout, stderr] = [Buffer.alloc(0), ''];
  const stop = new AbortController();
  const code = await runEtcdctlCommand(argv, {
    env,
    stdout: (chunk) => {
      stdout = Buffer.concat([stdout, Buffer.from(chunk)]);
      if (until?.test(stdout.toString())) stop.abort();
    },
    stderr: (text) => (stderr += text),
    readStdin: () => Promise.resolve(Buffer.from(input)),
    signal: stop.signal,
    pkiDirectory: '/nonexistent',
    etcdutl: () => Promise.reject(new Error('not in this test')),
  });
  return { code, stdout, stderr };
}

let reference: TestServer;
let server: TestServer;
const ours = (line: string, options?: RunOptions): Promise<Output> =>
  run([`--endpoints=${server.endpoint}`, ...line.split(' ')], options);

beforeAll(async () => {
  const start = (): Promise<TestServer> => TestServer.start('real', ['--unsafe-no-fsync'], 'http', tools35);
  [reference, server] = await Promise.all([start(), start()]);
});
afterAll(() => Promise.all([reference.destroy(), server.destroy()]));

test("has the output and the exit codes of upstream's etcdctl 3.5", async () => {
  const more: readonly ScenarioStep[] = [
    { args: ['put', 'odd'], input: 'a"\\\n\x01é\u00a0😀<', formats: ['simple'] },
    { args: ['get', 'odd'], formats: ['simple', 'json', 'fields', 'table'] },
    { args: ['get', '', '--prefix', '--keys-only', '-w=json'], formats: ['simple'] },
    { args: ['put', '--', 'dash', '-1'] },
    { args: ['get', 'a', '--limit=x'] },
    { args: ['get', 'a', '--nonsense'] },
    { args: ['del', 'a', 'b', '--prefix'] },
    { args: ['endpoint', 'hashkv'], formats: ['fields', 'table'] },
    { args: ['endpoint', 'health'], formats: ['fields', 'table'] },
    { args: ['snapshot', 'save'] },
  ];
  const supported = clusterSteps.filter(({ args }) => !['elect', 'lock', 'check'].includes(args[0] ?? ''));
  // Our own messages for invalid command lines differ.
  const shown = ({ stdout, stderr, code }: Output, on: TestServer): string =>
    `${normalize(stdout.toString().replace(/^NAME:[^]*/, ''), on)}exit ${code} ${/^Error: etcdserver.*/m.exec(stderr)?.[0] ?? ''}`;
  const differences: string[] = [];
  for (const { args, formats = ['simple', 'json'], input } of [
    ...keyValueSteps,
    ...more,
    ...compactionSteps,
    ...supported,
  ])
    for (const format of formats.filter((name) => name !== 'protobuf')) {
      const argv = [...(format === 'simple' ? [] : ['-w', format]), ...args];
      // The status includes the file size, so both clients query the same server.
      const other = args[1] === 'status' ? server : reference;
      const expected = shown(await runEtcdctl(tools35, other, argv, input), other);
      const actual = shown(await run(['--endpoints', server.endpoint, ...argv], { input }), server);
      if (expected !== actual) differences.push(`${argv.join(' ')}\n--- upstream\n${expected}\n--- ours\n${actual}`);
    }
  expect(differences.join('\n\n')).toBe('');
});

test('watches from a revision', async () => {
  const { stdout } = await ours('put w/1 a -w json');
  await ours('del w/1');
  const revision = /"revision":(\d+)/.exec(stdout.toString())?.[1] ?? '';
  const watched = await ours(`watch w/ --prefix --prev-kv --rev=${revision}`, { until: /DELETE/ });
  expect(watched.stdout.toString()).toBe('PUT\nw/1\na\nDELETE\nw/1\na\nw/1\n\n');
});

test('keeps binary values, and skips an endpoint that is down', async () => {
  const value = Buffer.from([0, 0xff, 0xc3, 10]);
  await ours('put binary', { input: value });
  const env = { ETCDCTL_ENDPOINTS: `127.0.0.1:${await freePort()},http://${server.endpoint}` };
  expect((await run(['get', 'binary', '--print-value-only'], { env })).stdout.subarray(0, -1)).toEqual(value);
  expect(await run(['get', 'a', '--endpoints=b'], { env })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('conflicting') as string,
  });
});

test('names the cause when no endpoint responds', async () => {
  const flags = [`--endpoints=127.0.0.1:${await freePort()}`, '--command-timeout=1s', '--dial-timeout=1s'];
  const { code, stderr } = await run([...flags, 'get', 'a']);
  expect([code, stderr]).toEqual([1, expect.stringMatching(/^Error: context deadline exceeded: .*ECONNREFUSED/)]);
});

test("saves a snapshot that upstream's etcdutl restores, and rejects a truncated one", async () => {
  const [file, restored] = ['backup.db', 'restored'].map((name) => path.join(server.directory, name)) as [
    string,
    string,
  ];
  expect((await ours(`snapshot save ${file}`)).stdout.toString()).toBe(`Snapshot saved at ${file}\n`);
  expect(statSync(file).mode & 0o777).toBe(0o600);
  execFileSync(tools35.etcdutl ?? '', ['snapshot', 'restore', file, `--data-dir=${restored}`], { stdio: 'ignore' });
  expect(existsSync(path.join(restored, 'member/snap/db'))).toBe(true);
  const truncated = Readable.from(verifySnapshot(Readable.from([{ blob: Buffer.alloc(4096) }])));
  await expect(truncated.toArray()).rejects.toThrow('incomplete');
});

test('adds, updates and removes a learner', async () => {
  const added = (await ours('member add e2 --learner --peer-urls=http://127.0.0.1:1')).stdout.toString();
  expect(added).toMatch(/ETCD_INITIAL_CLUSTER=".*e2=http:\/\/127.0.0.1:1/);
  const id = /Member +(\w+) added/.exec(added)?.[1] ?? '';
  expect((await ours('member list')).stdout.toString()).toContain(`${id}, unstarted, , http://127.0.0.1:1, , true`);
  expect((await ours(`member remove ${id}`)).stdout.toString()).toContain(`${id} removed from cluster`);
  const own = (await ours('member list')).stdout.toString().split(',')[0] ?? '';
  expect((await ours(`member update ${own} --peer-urls=http://127.0.0.1:2`)).stdout.toString()).toContain('updated');
});

test.each(['txn', 'lease list', 'get a -w protobuf', 'get a --insecure-skip-tls-verify', 'watch --interactive'])(
  'rejects %s',
  async (line) => {
    const { code, stderr } = await ours(line);
    expect([code, stderr]).toEqual([4, expect.stringContaining('supported')]);
  },
);

test('works from the bundle, including the commands that call etcdutl', () => {
  const bundle = path.resolve(__dirname, '../../../dist/coxswain.cjs');
  const etcdctl = (line: string): string =>
    execFileSync(process.execPath, [bundle, 'etcdctl', `--endpoints=${server.endpoint}`, ...line.split(' ')], {
      cwd: server.directory,
      encoding: 'utf8',
      stdio: 'pipe',
    });
  etcdctl('snapshot save bundle.db');
  expect(etcdctl('snapshot status bundle.db -w table')).toContain('TOTAL KEYS');
  etcdctl('snapshot restore bundle.db');
  expect(existsSync(path.join(server.directory, 'default.etcd'))).toBe(true);
});
