import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { goOutput } from '../../upstream/oracles/go-output.ts';
import { differenceOf } from '../../upstream/oracles/oracle.ts';

test('a Go program that hangs is stopped, and the error names its seed', async () => {
  const directory = temporaryDirectory('oracle-');
  writeFileSync(path.join(directory, 'go'), '#!/bin/sh\nexec sleep 600\n', { mode: 0o755 });
  const program = {
    directory,
    args: ['./cel'],
    env: { PATH: `${directory}:${process.env['PATH']}` },
  };
  await expect(goOutput([program], ['-seed=7'], 100).next()).rejects.toThrow('"go run ./cel -seed=7" took more than');
});

test('an answer that loops is interrupted, and the error names its input', async () => {
  const loop = (): never => {
    for (;;);
  };
  const looping = { kind: 'loop', label: '', input: 'endless', want: null };
  await expect(differenceOf(looping, { answers: { loop } }, 50)).rejects.toThrow('no answer to "endless"');
});
