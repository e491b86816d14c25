// run-sample.ts POOL [JEST-FLAG...]   Runs the files of a pool that SAMPLE selects, by default the commit's.
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { freePort } from '../../../pkg/cluster/host/free-port.ts';
import { pools, selectSample } from './sample.ts';

/** The hash of the commit's tree, which stays the same when only the history or the message changes. */
function commitSeed(): string {
  const { status, stdout } = spawnSync('git', ['rev-parse', 'HEAD^{tree}'], { encoding: 'utf8' });
  return status === 0 ? stdout.slice(0, 8) : '0';
}

async function main([name = '', ...jestFlags]: readonly string[]): Promise<void> {
  const pool = must(pools[name], 'the first argument names a pool');
  const seed = process.env['SAMPLE'] || commitSeed();
  const files = selectSample(pool.files, seed, pool.filesPerRun);
  process.stdout.write(`Selected ${files.join(', ')}\nTo repeat: make test STAGE=${name}-sample SAMPLE=${seed}\n`);
  const env = {
    ...process.env,
    TEST_FILE_SECONDS: String(pool.secondsPerFile),
    // The cluster in .coxswain belongs to the user.
    TEST_CLUSTER_DIR: path.resolve('.cache/sample'),
    TEST_CLUSTER_PORT: String(await freePort()),
  };
  const args = ['node_modules/jest/bin/jest.js', ...jestFlags, '--runTestsByPath', ...files];
  process.exitCode = spawnSync(process.execPath, args, { env, stdio: 'inherit' }).status ?? 1;
}

void main(process.argv.slice(2));
