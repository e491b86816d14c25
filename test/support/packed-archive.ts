import { existsSync, statSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { sha256 } from '../../pkg/base/digest.ts';
import { mustRun } from '../../pkg/cluster/host/run-command.ts';
import { withClusterLock } from '../../pkg/cluster/model/state/cluster-lock.ts';
import { treeHash } from './runner/tree-hash.ts';

const repository = path.resolve(import.meta.dirname, '../..');
const cache = path.join(repository, '.cache/packed');

/** Identifies the sources and their build. Without Git, it identifies this test run. */
function inputsHash(): string {
  const buildTimes = ['coxswain.cjs', 'index.cjs', 'site'].map(
    (name) => statSync(path.join(repository, 'dist', name), { throwIfNoEntry: false })?.mtimeMs,
  );
  return sha256([treeHash(repository) ?? process.env['COXSWAIN_TEST_HOME'], ...buildTimes].join()).toString('hex');
}

/** Returns the path of this checkout's npm archive. Packing compresses 90 MB, so the tests share the last archive. */
export async function packedArchive(): Promise<string> {
  const directory = path.join(cache, 'archive');
  const archive = path.join(directory, `${inputsHash()}.tgz`);
  const pack = async (): Promise<void> => {
    if (existsSync(archive)) return;
    await rm(directory, { recursive: true, force: true });
    const packed = await mustRun(process.execPath, [
      path.join(repository, 'deploy/package/pack-archive.mjs'),
      directory,
    ]);
    await rename(packed.trim(), archive);
  };
  await mkdir(cache, { recursive: true });
  await withClusterLock(cache, () => undefined, pack);
  return archive;
}
