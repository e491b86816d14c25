import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { hostArchitecture } from '../../../pkg/cluster/host/architecture.ts';
import { addPackages } from '../../../pkg/cluster/rootfs/build-rootfs.ts';
import { debian, MockMirror, sha256Of } from '../../../pkg/cluster/rootfs/mirror.fixture.ts';

const test = testWith(installed('dpkg-deb'), installed('xz'));
const mirror = new MockMirror();

/** Publishes a package whose only file has the package's name and version. Returns its checksum. */
function publishPackage(name: string): string {
  const tree = path.join(mirror.home, name);
  mkdirSync(path.join(tree, 'DEBIAN'), { recursive: true, mode: 0o755 });
  const control = 'Package: sample\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n';
  writeFileSync(path.join(tree, 'DEBIAN/control'), control);
  writeFileSync(path.join(tree, name), '');
  execFileSync('dpkg-deb', ['-Zxz', '-z0', '--build', tree, `${tree}.deb`]);
  const content = readFileSync(`${tree}.deb`);
  mirror.files.set(`/mirror/${debian(name).path}`, content);
  return sha256Of(content);
}

test('a group that is replaced leaves no file of the pins that were already unpacked', async () => {
  const deployDirectory = path.join(mirror.home, 'deploy');
  const pins = ['a_1', 'b_1'].map(
    (name) => `docker ${hostArchitecture().debian} ${publishPackage(name)} ${debian(name).path}`,
  );
  writeFileSync(path.join(deployDirectory, 'images/packages.list'), pins.join('\n'));
  mirror.files.delete('/mirror/pool/b_1.deb');
  for (const name of ['a_2', 'b_2']) publishPackage(name);
  mirror.publishIndex(['a_2', 'b_2']);

  const target = path.join(mirror.home, 'target');
  const build = { cache: mirror.home, deployDirectory, sources: mirror.sources(), progress: () => undefined };
  await addPackages('docker', target, build);
  expect(readdirSync(target)).toEqual(['a_2', 'b_2']);
});
