import { execFileSync } from 'node:child_process';
import { linkSync, mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { inspectNpmArchive, packFiles } from '../../../deploy/package/npm-archive.ts';

/** Returns a directory whose `package` has a subdirectory and a hard link. */
function stagedPackage(manifest: object = {}): string {
  const directory = temporaryDirectory('npm-archive-');
  const at = (name: string): string => path.join(directory, 'package', name);
  mkdirSync(at('tools'), { recursive: true });
  writeFileSync(at('package.json'), JSON.stringify({ name: 'nodes', version: '1.0.0', ...manifest }));
  writeFileSync(at('tools/first'), 'text');
  linkSync(at('tools/first'), at('tools/second'));
  return directory;
}

async function packedArchive(manifest?: object): Promise<string> {
  const directory = stagedPackage(manifest);
  const file = path.join(directory, 'archive.tgz');
  await packFiles(directory, file, 1);
  return file;
}

test('a packed archive has only regular files', async () => {
  const file = await packedArchive();
  const entries = execFileSync('tar', ['-tvf', file], { encoding: 'utf8' }).trim().split('\n');
  expect(entries.map((entry) => entry[0])).toEqual(['-', '-', '-']);
  expect(await inspectNpmArchive(file)).toEqual({ file, name: 'nodes', version: '1.0.0', problems: [] });
});

test('the directories and links that GNU tar packs are problems', async () => {
  const directory = stagedPackage();
  execFileSync('sh', ['-ec', 'ln -s first package/tools/third; touch other; tar --sort=name -cf a.tar package other'], {
    cwd: directory,
  });
  expect((await inspectNpmArchive(path.join(directory, 'a.tar'))).problems).toEqual([
    'package/ is not a regular file',
    'package/tools/ is not a regular file',
    'package/tools/second is not a regular file',
    'package/tools/third is not a regular file',
    'other is outside package/',
  ]);
});

test('an archive above 200 MB is a problem', async () => {
  const directory = stagedPackage();
  const file = path.join(directory, 'a.tar');
  execFileSync('tar', ['-cf', file, 'package/package.json'], { cwd: directory });
  truncateSync(file, 200_000_512);
  expect((await inspectNpmArchive(file)).problems).toEqual(['it has 200000512 bytes, and the limit is 200000000']);
});

test.each([
  [{ name: 'Nodes' }, '"Nodes" is not a valid package name'],
  [{ version: '1.0' }, '"1.0" is not a valid version'],
  [{ private: true }, 'the package is private'],
  [{ bin: { nodes: 'tools/missing' } }, 'the command nodes lacks tools/missing'],
])('the manifest %j is a problem', async (manifest, problem) => {
  expect((await inspectNpmArchive(await packedArchive(manifest))).problems).toEqual([problem]);
});
