import { cpSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { installed, namespacesDriver, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { selectRootfs } from '../../../pkg/cluster/host/rootfs.ts';
import { buildRootfs } from '../../../pkg/cluster/rootfs/build-rootfs.ts';
import { packageSources } from '../../../pkg/cluster/rootfs/package-sources.ts';
import { linkTestRootfs } from '../../../pkg/cluster/rootfs/rootfs.fixture.ts';

const test = testWith(namespacesDriver, installed('xz'));

const directory = temporaryDirectory('build-rootfs-');
const [cache, deployDirectory] = [path.join(directory, 'cache'), path.join(directory, 'deploy')];
const { version } = process;
afterAll(() => {
  Object.defineProperty(process, 'version', { value: version });
});

test('the root filesystem is kept when the host has another Node.js, or cannot download newer packages', async () => {
  await linkTestRootfs(directory);
  const rootfs = realpathSync(path.join(cache, 'rootfs'));
  symlinkSync(rootfs, path.join(cache, path.basename(rootfs)));
  await selectRootfs(cache, path.basename(rootfs).replace('rootfs-', ''));
  const list = path.join(deployDirectory, 'images/packages.list');
  for (const name of ['packages.list', 'nodejs.sha256']) {
    cpSync(path.resolve(__dirname, '../../../deploy/images', name), path.join(deployDirectory, 'images', name));
  }
  const defaults = packageSources({ XDG_CACHE_HOME: directory }, { deployDirectory });
  const get = (): Promise<never> => Promise.reject(new Error('a build has started'));
  const sources = { ...defaults, get, retry: { ...defaults.retry, attempts: 1 } };
  const build = (): Promise<string | undefined> =>
    buildRootfs({ cache, deployDirectory, sources, progress: () => undefined });

  Object.defineProperty(process, 'version', { value: 'v99.0.0' });
  expect(await build()).toBeUndefined();
  writeFileSync(list, readFileSync(list, 'utf8').replaceAll('/bash_', '/bash_1'));
  expect(await build()).toMatch(/^the nodes keep their earlier packages.*a build has started/);
  expect(realpathSync(path.join(cache, 'rootfs'))).toBe(rootfs);
  rmSync(path.join(cache, 'rootfs'));
  await expect(build()).rejects.toThrow('a build has started');
}, 300_000);
