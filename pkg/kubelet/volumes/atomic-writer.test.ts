import { closeSync, openSync, readdirSync, readFileSync, readlinkSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { holdsInMemory, type Payload, writeAtomically } from './atomic-writer.ts';
import { type BindMounter, bindSubPath } from './sub-path.ts';
import { symlinkSync, mkdirSync } from 'node:fs';
import { cleanPath } from './clean-path.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory('volume-');
});

const payload = (files: Record<string, string>, mode = 0o644): Payload =>
  new Map(Object.entries(files).map(([name, text]) => [name, { content: Buffer.from(text), mode }]));
let count = 0;
const write = async (files: Payload): Promise<boolean> =>
  writeAtomically(directory, files, { nowMs: 0, suffix: String(count++) });

test('files are visible through one link, which is switched atomically', async () => {
  expect(await write(payload({ a: '1', 'x/y': '2' }))).toBe(true);
  expect(readlinkSync(path.join(directory, 'a'))).toBe('..data/a');
  expect(readFileSync(path.join(directory, 'x/y'), 'utf8')).toBe('2');
  const first = readlinkSync(path.join(directory, '..data'));
  expect(await write(payload({ a: '1', 'x/y': '2' }))).toBe(false);
  expect(readlinkSync(path.join(directory, '..data'))).toBe(first);
  expect(await write(payload({ a: '3' }))).toBe(true);
  expect(readFileSync(path.join(directory, 'a'), 'utf8')).toBe('3');
  expect(readdirSync(directory).sort()).toEqual([readlinkSync(path.join(directory, '..data')), '..data', 'a'].sort());
});

test('a change of the mode alone is written', async () => {
  await write(payload({ a: '1' }));
  expect(await write(payload({ a: '1' }, 0o400))).toBe(true);
  expect(statSync(path.join(directory, 'a')).mode & 0o777).toBe(0o400);
});

test.each([
  ['../a', "must not contain '..'"],
  ['a/../../b', "must not contain '..'"],
  ['/a', 'must be relative path'],
  ['..data', "must not start with '..'"],
  ['', 'must not be empty'],
  [`a/${'é'.repeat(128)}`, 'filenames must be less than or equal to 255 characters'],
  ['a/'.repeat(2049), 'must be less than or equal to 4096 characters'],
])('invalid path %# is rejected', (name, problem) => {
  expect(() => cleanPath(name)).toThrow(`invalid path: ${problem}`);
});

test('a write that fails leaves nothing behind', async () => {
  await expect(write(payload({ a: '1', 'a/b': '2' }))).rejects.toThrow();
  expect(readdirSync(directory)).toEqual([]);
});

testWith(linux)('a subPath that leaves its volume through a link is rejected', async () => {
  const mounted: string[] = [];
  const mounter: BindMounter = {
    below: async () => [],
    bind: async (_, target) => {
      mounted.push(target);
    },
    unmount: async () => undefined,
  };
  mkdirSync(path.join(directory, 'volume'));
  symlinkSync('/etc', path.join(directory, 'volume', 'out'));
  for (const [subPath, problem] of [
    ['out', 'it is outside of its volume'],
    ['../x', 'it must be relative'],
  ] as const) {
    const bound = bindSubPath(path.join(directory, 'volume'), subPath, path.join(directory, 't'), mounter);
    expect(await bound.catch(errorMessage)).toContain(`failed to prepare subPath "${subPath}": ${problem}`);
  }
  await bindSubPath(path.join(directory, 'volume'), 'made/here', path.join(directory, 't'), mounter);
  expect(mounted).toEqual([path.join(directory, 't')]);
  expect(statSync(path.join(directory, 'volume', 'made/here')).isDirectory()).toBe(true);
});

test('completes a write that was interrupted after the switch', async () => {
  await write(payload({ a: '1' }));
  const complete = readdirSync(directory);
  rmSync(`${directory}/a`);
  mkdirSync(`${directory}/..2020_01_01_00_00_00.1`);
  expect(await write(payload({ a: '1' }))).toBe(true);
  expect(readdirSync(directory)).toEqual(complete);
});

testWith(linux)('a small volume in memory is written without the thread pool, and updated like any other', async () => {
  const descriptor = openSync(directory, 'r');
  const mountPoint = `/proc/self/fd/${descriptor}`;
  const writeInMemory = (files: Payload): Promise<boolean> =>
    writeAtomically(mountPoint, files, { nowMs: 0, suffix: String(count++), isInMemory: true });
  const onNextTurn = jest.fn();
  setImmediate(onNextTurn);
  await writeInMemory(payload({ a: '1', 'x/y': '2' }, 0o666));
  expect(onNextTurn).not.toHaveBeenCalled();
  expect(holdsInMemory(mountPoint, payload({ a: '1', 'x/y': '2' }, 0o666))).toBe(true);
  await writeInMemory(payload({ b: '3' }));
  expect(holdsInMemory(mountPoint, payload({ b: '3' }))).toBe(true);
  expect(readdirSync(directory).filter((name) => !name.startsWith('..'))).toEqual(['b']);
  closeSync(descriptor);
});

testWith(linux)('a volume with its own file system is current only if names, contents and modes match', async () => {
  const files = { a: '1', 'x/y': '2' };
  await write(payload(files));
  expect(holdsInMemory(directory, payload(files))).toBe(false);
  // Like a mount point, this path is on another device than its parent.
  const descriptor = openSync(directory, 'r');
  const mountPoint = `/proc/self/fd/${descriptor}`;
  expect(holdsInMemory(mountPoint, payload(files))).toBe(true);
  expect(holdsInMemory(mountPoint, payload(files, 0o400))).toBe(false);
  for (const changed of [{ a: '1' }, { ...files, a: '3' }, { ...files, 'x/z': '3' }]) {
    expect(holdsInMemory(mountPoint, payload(changed))).toBe(false);
  }
  closeSync(descriptor);
});
