import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buildRootfs } from './build-rootfs.ts';
import { packageSources } from './package-sources.ts';
import { linkTestRootfs } from './rootfs.fixture.ts';

const directory = mkdtempSync(path.join(tmpdir(), 'build-rootfs-'));
const [cache, deployDirectory] = [path.join(directory, 'cache'), path.join(directory, 'deploy')];
const { version } = process;
afterAll(() => {
  Object.defineProperty(process, 'version', { value: version });
  rmSync(directory, { recursive: true });
});

test('the root filesystem is kept when the version of Node.js changes, but not when its packages do', async () => {
  await linkTestRootfs(directory);
  const list = path.join(deployDirectory, 'images/packages.list');
  cpSync(path.resolve(__dirname, '../../../deploy/images/packages.list'), list);
  const defaults = packageSources({ XDG_CACHE_HOME: directory }, { deployDirectory });
  const get = (): Promise<never> => Promise.reject(new Error('a build has started'));
  const sources = { ...defaults, get, retry: { ...defaults.retry, attempts: 1 } };
  const build = (): Promise<void> => buildRootfs({ cache, deployDirectory, sources, progress: () => undefined });

  Object.defineProperty(process, 'version', { value: 'v99.0.0' });
  await build();
  expect(readdirSync(cache)).toEqual(['rootfs']);
  writeFileSync(list, readFileSync(list, 'utf8').replaceAll('/bash_', '/bash_1'));
  await expect(build()).rejects.toThrow('a build has started');
}, 300_000);
