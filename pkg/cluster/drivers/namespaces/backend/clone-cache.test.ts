import { execFileSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, readdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../../base/testing/temporary-directory.ts';
import { removeClusterFiles } from '../../../host/removal.ts';
import { discardBuildEngine } from '../../../migrations/0004-build-engine.ts';
import { migrationContext } from '../../../testing/migration-context.ts';
import { cloneCache } from './clone-cache.ts';

const engineFiles = ['builder/engine.log', 'builder/engine/meta.db', 'builder/sockets/docker.sock'];
let source: string;
let fork: string;

beforeEach(() => {
  source = temporaryDirectory('source-');
  fork = temporaryDirectory('fork-');
  for (const name of [...engineFiles, 'layout/index.json', 'image-change-1/change.json', 'notes.txt', 'state']) {
    mkdirSync(path.dirname(`${source}/cache/${name}`), { recursive: true });
    writeFileSync(`${source}/cache/${name}`, name);
  }
});

function moveCacheBehindLink(): void {
  const elsewhere = `${temporaryDirectory('disk-')}/cache`;
  renameSync(`${source}/cache`, elsewhere);
  symlinkSync(elsewhere, `${source}/cache`);
}

const engineFilesIn = (cluster: string): readonly string[] =>
  engineFiles.filter((name) => existsSync(`${cluster}/cache/${name}`));

test('a fork gets only the build outputs', async () => {
  await cloneCache(source, `${fork}/cache`);
  expect(readdirSync(`${fork}/cache`)).toEqual(['layout', 'state']);
  expect(lstatSync(`${fork}/cache/layout/index.json`).nlink).toBe(2);
});

test('a fork gets its own directory if the cache of its source is a symbolic link', async () => {
  moveCacheBehindLink();
  await cloneCache(source, `${fork}/cache`);
  expect(lstatSync(`${fork}/cache`).isDirectory()).toBe(true);
});

describe('a fork of release 2.4.0', () => {
  const linkWholeCache = (): void => void execFileSync('cp', ['-al', `${source}/cache`, `${fork}/cache`]);

  test('and its source each discard their build engine', async () => {
    linkWholeCache();
    for (const cluster of [fork, source]) {
      expect(engineFilesIn(cluster)).toEqual(engineFiles);
      await discardBuildEngine.migrate?.(migrationContext(cluster));
      expect(engineFilesIn(cluster)).toEqual([]);
    }
  });

  test('leaves a cache behind a symbolic link to the last cluster that has the link', async () => {
    moveCacheBehindLink();
    linkWholeCache();
    await removeClusterFiles(fork, 'everything');
    expect(existsSync(`${source}/cache/layout/index.json`)).toBe(true);
    await removeClusterFiles(source, 'everything');
    expect(readdirSync(`${source}/cache`)).toEqual(['notes.txt']);
  });
});
