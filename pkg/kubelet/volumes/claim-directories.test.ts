import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { removalAnnotation } from '../../api/claim-directories.ts';
import { copiesOf, copyAnnotation, type DirectoryCopy } from '../../api/directory-copies.ts';
import { sharingAnnotation } from '../../api/shared-directories.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { VirtualClock } from '../../base/clock.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { nodes } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { ClaimDirectories } from './claim-directories.ts';

let root: string;
let sharedRoot: string;
let mounts: readonly string[];
beforeEach(() => {
  mounts = [];
  root = temporaryDirectory('folders-');
  sharedRoot = path.join(root, 'shared');
});

/**
 * Returns the Node's annotations once the kubelet has responded to each request. `first` is requested slightly earlier.
 */
async function answersTo(
  requested: Readonly<Record<string, string>>,
  { first }: { readonly first?: Readonly<Record<string, string>> } = {},
): Promise<Readonly<Record<string, string>>> {
  const deps = { clock: new VirtualClock(0), random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const node = server.seed(nodes, {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'w1', annotations: requested },
    spec: {},
    status: {},
  } as unknown as Node);
  const directories = new ClaimDirectories(silentLogger, root, async () => Promise.resolve([...mounts]), sharedRoot);
  const client = new MemoryTransport(server).client(deps);
  if (first !== undefined) directories.observe(client, { ...node, metadata: { ...node.metadata, annotations: first } });
  directories.observe(client, node);
  const annotations = (): Readonly<Record<string, string>> => server.get(nodes, 'w1')?.metadata.annotations ?? {};
  while (Object.values(annotations()).some((text) => text.endsWith('requested')))
    await new Promise((resolve) => {
      setTimeout(resolve, 5);
    });
  return annotations();
}

/** Returns the node's responses to these removal requests. */
async function request(...names: readonly string[]): Promise<readonly (string | undefined)[]> {
  const responses = await answersTo(Object.fromEntries(names.map((name) => [removalAnnotation(name), 'requested'])));
  return names.map((name) => responses[removalAnnotation(name)]);
}

async function copy(source: string, target: string): Promise<DirectoryCopy | undefined> {
  return copiesOf(await answersTo({ [copyAnnotation(target)]: `${source} requested` })).get(target);
}

test('removes the directory of a deleted claim and nothing else', async () => {
  await mkdir(path.join(root, 'pvc-1/deep'), { recursive: true });
  await writeFile(path.join(root, 'pvc-1/deep/file'), 'x');
  await mkdir(path.join(root, 'pvc-2'));
  expect(await request('pvc-1', 'pvc-3')).toEqual(['done', 'done']);
  expect([existsSync(path.join(root, 'pvc-1')), existsSync(path.join(root, 'pvc-2'))]).toEqual([false, true]);
});

test('a node that has the shared volumes says so, copies into them, and removes such a copy', async () => {
  await mkdir(sharedRoot);
  await mkdir(path.join(root, 'pvc-1'));
  await writeFile(path.join(root, 'pvc-1/file'), 'x');
  const annotations = await answersTo({ [copyAnnotation('pvc-2')]: 'pvc-1:shared requested' });
  expect(annotations[sharingAnnotation]).toBe('guest');
  expect(await readFile(path.join(sharedRoot, 'pvc-2/file'), 'utf8')).toBe('x');
  expect(await request('pvc-2')).toEqual(['done']);
  expect(await readdir(sharedRoot)).toEqual([]);
});

test('rejects a name that escapes the claims directory', async () => {
  await mkdir(path.join(root, 'kept'));
  expect(await request('..', 'kept')).toEqual([
    'failed: ".." is not a valid claim directory name',
    'failed: "kept" is not a valid claim directory name',
  ]);
  expect(existsSync(path.join(root, 'kept'))).toBe(true);
});

test('a snapshot preserves modes and links, and is unaffected by later changes to the claim', async () => {
  const file = (directory: string): string => path.join(root, directory, 'deep/file');
  await mkdir(path.join(root, 'pvc-1/deep'), { recursive: true });
  await writeFile(file('pvc-1'), 'first');
  await chmod(file('pvc-1'), 0o640);
  await symlink('deep/file', path.join(root, 'pvc-1/link'));
  expect(await copy('pvc-1', 'snapshot-1')).toMatchObject({ source: 'pvc-1', state: { kind: 'done' } });
  await writeFile(file('pvc-1'), 'second');
  expect([
    await readFile(path.join(root, 'snapshot-1/link'), 'utf8'),
    (await stat(file('snapshot-1'))).mode & 0o777,
  ]).toEqual(['first', 0o640]);
  // Repeat the request, as after a restart before the response arrived.
  await copy('pvc-1', 'snapshot-1');
  expect(await readFile(file('snapshot-1'), 'utf8')).toBe('first');
  await copy('snapshot-1', 'pvc-2');
  expect(await readFile(file('pvc-2'), 'utf8')).toBe('first');
  expect(await request('snapshot-1')).toEqual(['done']);
  expect((await readdir(root)).sort()).toEqual(['pvc-1', 'pvc-2']);
});

test('the volume of a claim that no pod has used yet is empty, and so is its copy', async () => {
  expect(await copy('pvc-1', 'snapshot-1')).toMatchObject({ state: { kind: 'done' } });
  expect([
    await readdir(path.join(root, 'snapshot-1')),
    (await stat(path.join(root, 'snapshot-1'))).mode & 0o777,
  ]).toEqual([[], 0o777]);
});

test('a failed copy leaves nothing behind and reports the reason', async () => {
  expect(await copy('snapshot-gone', 'pvc-1')).toMatchObject({
    state: { kind: 'failed', message: expect.stringMatching(/snapshot-gone.*No such file or directory/) },
  });
  expect(await copy('pvc-1', '../outside')).toMatchObject({
    state: { kind: 'failed', message: '"../outside" is not a valid claim directory name' },
  });
  expect(await readdir(root)).toEqual([]);
});

test('a removal cancels a copy in progress', async () => {
  await mkdir(path.join(root, 'pvc-1'));
  const responses = await answersTo(
    { [removalAnnotation('snapshot-1')]: 'requested' },
    { first: { [copyAnnotation('snapshot-1')]: 'pvc-1 requested' } },
  );
  expect(responses).toEqual({ [removalAnnotation('snapshot-1')]: 'done' });
  expect(await readdir(root)).toEqual(['pvc-1']);
});

test('does not delete through a mount in the directory of a claim', async () => {
  mounts = [path.join(root, 'pvc-1/mounted')];
  await mkdir(path.join(root, 'pvc-1/mounted/canary'), { recursive: true });
  expect(await request('pvc-1')).toEqual([expect.stringContaining('pvc-1/mounted is a mount point')]);
  expect(existsSync(path.join(root, 'pvc-1/mounted/canary'))).toBe(true);
});
