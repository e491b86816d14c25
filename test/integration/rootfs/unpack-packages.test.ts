import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Channel } from '../../../pkg/base/collections/channel.ts';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { findExecutable } from '../../../pkg/cluster/host/find-executable.ts';
import { readXz, unpackPackages } from '../../../pkg/cluster/rootfs/unpack-packages.ts';

const test = testWith(installed('dpkg-deb'), installed('xz'));

jest.mock('../../../pkg/cluster/host/find-executable.ts');

const names = ['a', 'b', 'c'];
let directory = '';
const at = (name: string): string => path.join(directory, name);
const unpack = (): Promise<void> =>
  unpackPackages(
    names.map((name) => at(`it's [debs]/${name}.deb`)),
    at('root'),
  );
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'unpack-'));
  for (const name of ["it's [debs]", 'root']) mkdirSync(at(name));
  for (const name of names) {
    for (const part of ['DEBIAN', 'usr/bin']) mkdirSync(at(`${name}/${part}`), { recursive: true, mode: 0o755 });
    const control = `Package: p${name}\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\n`;
    writeFileSync(at(`${name}/DEBIAN/control`), control);
    writeFileSync(at(`${name}/usr/bin/${name}`), name);
    execFileSync('dpkg-deb', ['-Zxz', '-z0', '--build', at(name), at(`it's [debs]/${name}.deb`)]);
  }
});
afterEach(() => rmSync(directory, { recursive: true }));

describe.each(['xz', 'dpkg-deb'])('with %s', (tool) => {
  beforeEach(() => jest.mocked(findExecutable).mockImplementation((name) => (name === tool ? name : undefined)));

  test('all packages of a batch are unpacked', async () => {
    await unpack();
    expect(readdirSync(at('root/usr/bin')).toSorted()).toEqual(names);
  });

  test('a full batch is unpacked before the next package arrives', async () => {
    writeFileSync(at('a/usr/bin/a'), randomBytes(2 * 1024 * 1024));
    execFileSync('dpkg-deb', ['-Zxz', '-z0', '--build', at('a'), at("it's [debs]/a.deb")]);
    const arrived = new Channel<string>(2);
    const seen: string[][] = [];
    arrived.push(at("it's [debs]/a.deb"));
    await unpackPackages(arrived, at('root'), [], () => {
      seen.push(readdirSync(at('root/usr/bin')).toSorted());
      arrived.push(at("it's [debs]/b.deb"));
      arrived.close();
    });
    expect(seen).toEqual([['a'], ['a', 'b']]);
  });

  test('an index is decompressed', async () => {
    const input = 'Package: a\n'.repeat(100_000);
    writeFileSync(at('Packages.xz'), execFileSync('xz', { input }));
    expect(await readXz(at('Packages.xz'))).toBe(input);
  });

  test.each([
    ['truncated', (file: string) => truncateSync(file, statSync(file).size - 40)],
    ['not a package', (file: string) => writeFileSync(file, 'text')],
  ])('a file that is %s fails its batch', async (_, damage) => {
    damage(at("it's [debs]/b.deb"));
    await expect(unpack()).rejects.toThrow(/b\.deb/);
  });
});
