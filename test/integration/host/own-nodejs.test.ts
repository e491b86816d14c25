import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const source = path.resolve(__dirname, '../../../pkg/cluster/host/own-nodejs.ts');

test('scripts and commands get only those directories of LD_LIBRARY_PATH that Node.js uses', () => {
  const library = must(
    /\/\S+\/libgcc_s\S*$/m.exec(readFileSync('/proc/self/maps', 'utf8'))?.[0],
    'Node.js needs libgcc',
  );
  const used = realpathSync(temporaryDirectory('used-'));
  copyFileSync(library, path.join(used, 'libgcc_s.so.1'));
  const searchPath = `${temporaryDirectory('unused-')}:${used}`;
  // The preload also works for a build that finds its own libraries first.
  const evaluate = (expression: string): string =>
    execFileSync(process.execPath, ['--print', `require(process.argv[1]).${expression}`, source], {
      env: { LD_LIBRARY_PATH: searchPath, LD_PRELOAD: path.join(used, 'libgcc_s.so.1') },
      encoding: 'utf8',
    });

  expect(evaluate('nodejsCommand().join()')).toBe(`/usr/bin/env,LD_LIBRARY_PATH=${used},${process.execPath}\n`);
  const script = `${evaluate('nodejsSetupLines().join("\\n")')}echo "$LD_LIBRARY_PATH"`;
  expect(execFileSync('/bin/sh', ['-c', script], { env: {}, encoding: 'utf8' })).toBe(`${used}\n`);
});
