import { chmodSync, chownSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { FaultyRun } from '../../base/testing/faulty-run.ts';
import { rootUser, testWith } from '../../base/testing/host-features.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { protectStateDirectory, protectUserCache } from './private-state.ts';

const clusterFiles = ['coxswain-cluster.json', 'kubeconfig', 'sandbox/host-port', 'bin/coxswain.cjs', 'cache/layout'];

/** Returns a directory with the modes that release 2.4.0 gave it. */
function openDirectory(files: readonly string[]): string {
  const directory = temporaryDirectory('private-');
  for (const file of files.map((name) => path.join(directory, name))) {
    mkdirSync(path.dirname(file), { recursive: true });
    chmodSync(path.dirname(file), 0o755);
    writeFileSync(file, '', { mode: 0o600 });
  }
  return directory;
}

const mode = (entry: string): string => (statSync(entry).mode & 0o777).toString(8);

function modesAfterProtection(directory: string): Readonly<Record<string, string>> {
  protectStateDirectory(directory);
  return Object.fromEntries(['.', 'sandbox', 'cache', 'bin'].map((name) => [name, mode(path.join(directory, name))]));
}

test('a state directory is closed at its root', () => {
  expect(modesAfterProtection(openDirectory(clusterFiles))).toEqual({
    '.': '700',
    sandbox: '700',
    cache: '700',
    bin: '755',
  });
});

test("a directory with the user's files keeps its mode", () => {
  const withNotes = openDirectory([...clusterFiles, 'notes.txt']);
  expect(modesAfterProtection(withNotes)).toMatchObject({ '.': '755', sandbox: '700', cache: '700' });
  const withOwnCache = openDirectory([...clusterFiles.slice(0, -1), 'cache/page.html']);
  expect(modesAfterProtection(withOwnCache)).toMatchObject({ '.': '755', sandbox: '700', cache: '755' });
});

test("any failed I/O call is reported, and leaves the mode of a directory with the user's files", async () => {
  let failedCall = 0;
  for (; ; failedCall++) {
    const directory = openDirectory([...clusterFiles, 'notes.txt']);
    const run = new FaultyRun(directory, { failedCall });
    const error = await run.live(async () => protectStateDirectory(directory)).catch((thrown) => thrown);
    if (run.failure === undefined) break;
    expect([run.failure, error?.code, mode(directory)]).toEqual([run.failure, 'EIO', '755']);
  }
  expect(failedCall).toBeGreaterThan(0);
});

testWith(rootUser)('the user who ran sudo reaches the kubeconfig, but not the disks', () => {
  const directory = openDirectory(clusterFiles);
  protectStateDirectory(directory);
  chownSync(`${directory}/kubeconfig`, 4321, 4321);
  expect(modesAfterProtection(directory)).toMatchObject({ '.': '711', sandbox: '700', cache: '700' });
});

test.each([
  [0o755, '700'],
  [0o777, '722'],
])('closing a cache does not hide that others could write to it: %#', (before, after) => {
  const base = openDirectory(['coxswain/lock']);
  chmodSync(`${base}/coxswain`, before);
  protectUserCache({ XDG_CACHE_HOME: base });
  expect(mode(`${base}/coxswain`)).toBe(after);
});
