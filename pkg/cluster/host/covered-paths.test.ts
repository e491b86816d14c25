import { mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { coveredPaths } from './covered-paths.ts';

const root = realpathSync(temporaryDirectory('covered-'));
const at = (name: string): string => path.join(root, name);

beforeAll(() => {
  for (const name of ['run/disk/state/sandbox', 'runs/state', 'data/state', 'home']) {
    mkdirSync(at(name), { recursive: true });
  }
  symlinkSync('../run/disk', at('home/disk'));
  symlinkSync(at('data'), at('run/link'));
  symlinkSync(at('run/link'), at('home/chain'));
});

test.each([
  ['a directory elsewhere', ['runs/state'], []],
  ['a missing directory', ['run/missing'], []],
  ['a directory and one inside it', ['run/disk/state/sandbox', 'run/disk/state'], ['run/disk/state']],
  ['a link to a covered directory', ['home/disk/state'], ['run/disk/state']],
  ['a covered link', ['run/link/state'], ['run/link/state']],
  ['a link through a covered link', ['home/chain/state'], ['run/link/state']],
])('what must be mounted again for %s', (_, files, expected) => {
  expect(coveredPaths(at('run'), files.map(at))).toEqual(expected.map(at));
});
