import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

test("the container's processes may open as many files as the engine's hard limit allows", () => {
  const directory = temporaryDirectory('cluster-container-');
  writeFileSync(path.join(directory, 'node'), '#!/bin/sh\nulimit -S -n\n', { mode: 0o755 });
  const script = 'ulimit -S -n 512; ulimit -H -n 1024; PATH=$1:$PATH exec "$0" version';
  const args = ['-ec', script, path.join(__dirname, '../../../deploy/node/docker/cluster-container.sh'), directory];
  expect(execFileSync('sh', args, { encoding: 'utf8' })).toBe('1024\n');
});
