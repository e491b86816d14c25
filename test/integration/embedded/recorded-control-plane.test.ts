import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { History } from '../../../pkg/tools/history/history.ts';
import { readRecording } from '../../../pkg/tools/history/recording.ts';
import { Steps } from '../../../pkg/tools/history/steps.ts';
import { decompressRecording } from '../../../pkg/tools/recording/compression.ts';
import {
  ClusterError,
  diagnose,
  diagnoseOnFailure,
  recordOnFailure,
  startControlPlane,
  type ControlPlane,
} from '../../../pkg/libraries/embedded/library.ts';

let plane: ControlPlane;
let api: CoreV1Api;
let folder = '';
beforeAll(async () => {
  folder = temporaryDirectory('recorded-plane-');
  plane = await startControlPlane({ nodes: 1 });
  const config = new KubeConfig();
  config.loadFromString(plane.kubeconfig);
  api = config.makeApiClient(CoreV1Api);
});
afterAll(async () => {
  await plane.stop();
});

async function runPod(name: string): Promise<void> {
  const body = { metadata: { name }, spec: { containers: [{ name, image: 'nginx' }] } };
  await api.createNamespacedPod({ namespace: 'default', body });
  while ((await api.readNamespacedPod({ namespace: 'default', name })).status?.phase !== 'Running');
}

async function open(file: string) {
  const history = new History();
  const text = await decompressRecording(new Uint8Array(readFileSync(path.join(folder, file))));
  return { history, text, ...readRecording(text, history, new Steps()) };
}

test('a failed test writes a recording from its start, and the error says how to open it', async () => {
  await runPod('earlier');
  const failing = recordOnFailure(
    async () => {
      await runPod('web');
      await api.deleteNamespacedPod({ namespace: 'default', name: 'web', gracePeriodSeconds: 0 });
      throw new Error('expected 2, got 1');
    },
    { folder, title: 'shop: a pod / gets a node' },
  );
  const error = await failing().catch((err: unknown) => err as Error);
  const file = path.join(folder, 'shop-a-pod-gets-a-node.json.gz');
  const words = `expected 2, got 1\n\nTo inspect the cluster, run: npx coxswain dashboard '${file}'\n`;
  expect(error?.message).toBe(words);
  expect(error?.stack).toContain(words);

  const { history, title } = await open(path.basename(file));
  expect(title).toBe('shop: a pod / gets a node');
  expect(readFileSync(path.join(folder, '.gitignore'), 'utf8')).toContain('\n/shop-a-pod-gets-a-node.json.gz\n');
  const pods = history.changes.filter(({ id }) => id.startsWith('pods/'));
  expect(new Set(pods.map(({ id }) => id))).toEqual(new Set(['pods/default/web']));
  expect([pods[0]?.verb, pods.at(-1)?.verb]).toEqual(['create', 'delete']);
  expect(history.stateAfter(0).has('pods/default/earlier')).toBe(true);
});

test('failed tests whose titles give the same file name each keep their recording', async () => {
  const titles = ['x > 1', 'x < 1', 'x < 1'];
  const fail = () => Promise.reject(new Error('failed'));
  const errors = await Promise.all(titles.map((title) => recordOnFailure(fail, { folder, title })().catch(String)));
  const files = errors.map((error) => /x-1[^/]*\.gz/.exec(String(error))?.[0] ?? '');
  expect(files.toSorted()).toEqual(['x-1-2.json.gz', 'x-1-3.json.gz', 'x-1.json.gz']);
  expect(await Promise.all(files.map(async (file) => (await open(file)).title))).toEqual(titles);
});

test('a passing test writes no recording, and a hanging test is recorded before reset', async () => {
  const before = readdirSync(folder).length;
  await recordOnFailure(() => runPod('fine'), { folder })();
  expect(readdirSync(folder)).toHaveLength(before);
  const written = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  let isThere = (): void => undefined;
  const there = new Promise<void>((resolve) => (isThere = resolve));
  const hangs = async (): Promise<void> => {
    await runPod('slow');
    isThere();
    await new Promise(() => undefined);
  };
  void recordOnFailure(hangs, { folder, title: 'hangs' })();
  await there;
  await plane.reset();
  expect(String(written.mock.calls.at(-1)?.[0])).toMatch(
    /^hangs did not finish\. To inspect .* npx coxswain dashboard '.*hangs/,
  );
  written.mockRestore();
  expect((await open('hangs.json.gz')).text).toContain('pods/default/slow');
});

test('record(file) writes the whole history of a control plane, without Secrets', async () => {
  await api.createNamespacedSecret({
    namespace: 'default',
    body: { metadata: { name: 'key' }, stringData: { a: 'hunter2' } },
  });
  await plane.record(path.join(folder, 'deep', 'life.json.gz'), { title: 'life' });
  expect(existsSync(path.join(folder, 'deep'))).toBe(true);
  const { history, text } = await open('deep/life.json.gz');
  expect(history.changes.length).toBeGreaterThan(10);
  expect(text).not.toContain(Buffer.from('hunter2').toString('base64'));
  expect(statSync(path.join(folder, 'deep/life.json.gz')).mode & 0o777).toBe(0o600);
  // Standard tools must be able to read the file.
  expect(execFileSync('gzip', ['-t', path.join(folder, 'deep/life.json.gz')]).toString()).toBe('');
});

test('a test that starts and stops its own control plane has evidence too', async () => {
  let fork: ControlPlane;
  const failing = async (): Promise<void> => {
    fork = await plane.fork();
    const config = new KubeConfig();
    config.loadFromString(fork.kubeconfig);
    const spec = { nodeSelector: { disk: 'none' }, containers: [{ name: 'web', image: 'nginx' }] };
    const body = { metadata: { name: 'stuck' }, spec };
    await config.makeApiClient(CoreV1Api).createNamespacedPod({ namespace: 'default', body });
    await fork.stop();
    throw new Error('failed');
  };
  const diagnosed = diagnoseOnFailure(() => fork, failing);
  await expect(recordOnFailure(diagnosed, { folder, title: 'fork' })()).rejects.toThrow(/stuck[^]*fork-2\.json\.gz/);
  expect((await open('fork-2.json.gz')).text).toContain('pods/default/stuck');
});

test.each<[string, string, () => Promise<unknown>]>([
  ['an invalid option', 'bad-option', () => startControlPlane({ containers: 'real' as never })],
  ['an unknown version', 'bad-option', () => plane.fork({ kubernetesVersion: '0.1' })],
  ['options that are null', 'bad-option', () => startControlPlane(null as never)],
  ['a port in use', 'port-taken', () => startControlPlane({ port: Number(new URL(plane.url).port) })],
  ['advance without a virtual clock', 'bad-option', () => plane.advance(1)],
  ['a recording in a file as its directory', 'bad-file', () => plane.record(path.join(__filename, 'a.json.gz'))],
  ['a diagnosis of no cluster', 'bad-option', () => diagnose(undefined as never)],
])('%s rejects with a ClusterError', async (_, code, call) => {
  const failure = call();
  await expect(failure).rejects.toBeInstanceOf(ClusterError);
  await expect(failure).rejects.toMatchObject({ code });
});
