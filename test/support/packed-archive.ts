import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rename } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';

const packScript = path.resolve(__dirname, '../../deploy/package/pack-archive.mjs');

/**
 * Returns the path of this checkout's npm archive. Packing compresses 90 MB, so the tests of one run share the archive
 * in their temporary home directory.
 */
export async function packedArchive(): Promise<string> {
  const home = process.env['COXSWAIN_TEST_HOME'];
  if (home === undefined) throw new Error('the archive is only packed in a test run');
  const archive = path.join(home, 'coxswain.tgz');
  if (existsSync(archive)) return archive;
  const directory = await mkdtemp(path.join(home, 'packing-'));
  const { stdout } = await promisify(execFile)(process.execPath, [packScript, directory]);
  await rename(stdout.trim(), archive);
  return archive;
}
