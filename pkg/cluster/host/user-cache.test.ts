import { chmodSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { writeScripts } from '../../libraries/embedded/envtest/asset-directory.ts';
import { userName } from './user-namespace.ts';

const accounts = new Map<string, string>();
jest.doMock('./proc.ts', () => ({
  ...jest.requireActual<object>('./proc.ts'),
  readRows: (file: string) => (accounts.get(file) ?? '').split('\n').map((line) => line.split(':')),
}));

let env: { readonly XDG_CACHE_HOME: string };
let cache: string;
beforeEach(() => {
  accounts.clear();
  env = { XDG_CACHE_HOME: temporaryDirectory('user-cache-') };
  cache = path.join(env.XDG_CACHE_HOME, 'coxswain');
});
afterEach(() => {
  jest.restoreAllMocks();
});

async function warning(): Promise<string | undefined> {
  return (await import('./user-cache.ts')).userCacheWarning(env)?.detail;
}

function createCache(mode: number): number {
  mkdirSync(cache);
  chmodSync(cache, mode);
  return statSync(cache).gid;
}

test('a missing cache is usable', async () => {
  expect(await warning()).toBeUndefined();
});

test("envtest's scripts create a usable cache under any umask", async () => {
  const umask = process.umask(0);
  writeScripts(path.join(cache, 'envtest'), { etcd: '' });
  process.umask(umask);
  expect(await warning()).toBeUndefined();
});

test.each([0o775, 0o720])(
  "a cache that only the user's own group can write to is closed and used: %d",
  async (mode) => {
    accounts.set('/etc/group', `${userName()}:x:${createCache(mode)}:`);
    (await import('./private-state.ts')).protectUserCache(env);
    expect(statSync(cache).mode & 0o777).toBe(0o700);
    expect(await warning()).toBeUndefined();
  },
);

test.each([
  ['a shared group', 'users:x:GID:', ''],
  ['a group of a directory service', '', ''],
  ['a group with another member', `${userName()}:x:GID:guest`, ''],
  ["another user's primary group", `${userName()}:x:GID:`, 'guest:x:5000:GID::/:/bin/sh'],
])('a cache to which %s can write is rejected', async (_, groups, users) => {
  const gid = String(createCache(0o775));
  accounts.set('/etc/group', groups.replace('GID', gid)).set('/etc/passwd', users.replace('GID', gid));
  expect(await warning()).toContain(`${cache} is not used, because other users may have written to it`);
});

test("another user's cache is rejected", async () => {
  createCache(0o700);
  jest.spyOn(process, 'getuid').mockReturnValue(statSync(cache).uid + 1);
  expect(await warning()).toContain('it belongs to another user');
});

test('a cache that cannot be created is reported', async () => {
  writeFileSync(cache, '');
  env = { XDG_CACHE_HOME: cache };
  expect(await warning()).toContain('you cannot write to it');
});
