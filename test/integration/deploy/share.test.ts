import { spawn, spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const script = path.join(__dirname, '../../../deploy/build/share.sh');
let folder = '';
beforeEach(() => {
  folder = temporaryDirectory('share-');
});

const environment = (): NodeJS.ProcessEnv => ({
  PATH: process.env['PATH'],
  XDG_CACHE_HOME: path.join(folder, 'cache'),
});
const share = (args: readonly string[], env = environment()): number | null =>
  spawnSync(script, args, { env, cwd: folder }).status;

/** Creates a directory in which every file has the same content. */
function build(name: string, words: string, files = 3): string {
  const built = path.join(folder, name);
  mkdirSync(path.join(built, 'deep'), { recursive: true });
  for (let i = 0; i < files; i++) writeFileSync(path.join(built, 'deep', String(i)), words);
  return built;
}
const wordsIn = (name: string): readonly string[] => {
  const deep = path.join(folder, name, 'deep');
  return [...new Set(readdirSync(deep).map((file) => readFileSync(path.join(deep, file), 'utf8')))];
};

test('a clone gets a copy of the last stored entry until it is removed', () => {
  expect(share(['take', 'images', 'second'])).toBe(1);
  build('first', 'old');
  expect(share(['keep', 'images', 'first'])).toBe(0);
  build('first.2', 'new');
  expect(share(['keep', 'images', 'first.2', 'deep/0'])).toBe(0);
  expect(share(['take', 'images', 'second'])).toBe(0);
  expect(wordsIn('second')).toEqual(['new']);
  expect(share(['forget', 'images'])).toBe(0);
  expect(share(['take', 'images', 'third'])).toBe(1);
  expect(wordsIn('second')).toEqual(['new']);
});

test('a write in one clone changes neither another clone nor the cache', () => {
  build('first', 'original');
  expect(share(['keep', 'images', 'first'])).toBe(0);
  expect(share(['take', 'images', 'second'])).toBe(0);
  appendFileSync(path.join(folder, 'first/deep/0'), ' changed');
  expect(wordsIn('second')).toEqual(['original']);
  appendFileSync(path.join(folder, 'second/deep/0'), ' changed');
  expect(share(['take', 'images', 'third'])).toBe(0);
  expect(wordsIn('third')).toEqual(['original']);
});

test.each(['777', '770', '702', '1777'])('a cache with mode %s is not used, with a warning', (mode) => {
  build('first', 'words');
  expect(share(['keep', 'images', 'first'])).toBe(0);
  chmodSync(path.join(folder, 'cache/coxswain'), mode);
  expect(share(['take', 'images', 'second'])).toBe(1);
  expect(share(['keep', 'images', 'first'])).toBe(1);
  const { stderr } = spawnSync(script, ['take', 'images', 'second'], { env: environment(), cwd: folder });
  expect(String(stderr)).toContain('other users can write to it');
  expect(existsSync(path.join(folder, 'second'))).toBe(false);
});

test('concurrent and killed writers leave a complete directory', async () => {
  for (const name of ['a', 'b', 'c', 'd']) build(name, name, 400);
  const keep = (name: string, killedMs?: number): Promise<unknown> => {
    const child = spawn(script, ['keep', 'images', name], { env: environment(), cwd: folder, stdio: 'ignore' });
    if (killedMs !== undefined) setTimeout(() => child.kill('SIGKILL'), killedMs);
    return new Promise((resolve) => {
      child.once('close', resolve);
    });
  };
  await Promise.all([keep('a', 10), keep('b', 30)]);
  await Promise.all([keep('c'), keep('d')]);
  expect(share(['take', 'images', 'later'])).toBe(0);
  expect(wordsIn('later')).toHaveLength(1);
  expect(readdirSync(path.join(folder, 'later/deep'))).toHaveLength(400);
});

test('an unusable cache only disables sharing', () => {
  build('first', 'words');
  writeFileSync(path.join(folder, 'file'), '');
  const env = { PATH: process.env['PATH'], XDG_CACHE_HOME: path.join(folder, 'file') };
  expect(share(['keep', 'images', 'first'], env)).toBe(1);
  expect(share(['take', 'images', 'second'], env)).toBe(1);
  expect(existsSync(path.join(folder, 'second'))).toBe(false);
  expect(wordsIn('first')).toEqual(['words']);
});
