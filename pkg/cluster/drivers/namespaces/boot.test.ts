import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { unusableImages } from '../../images/ctr-tables.ts';
import { encodeFstab, readCgroupLayout, readOnlyCgroupLayout, systemMounts } from './mount-table.ts';
import { persistentPaths } from '../../model/state/node-disk.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'boot-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

/** Creates files, and directories for names that end with a slash. */
function create(...names: readonly string[]): void {
  for (const name of names) {
    mkdirSync(path.join(directory, name.endsWith('/') ? name : path.dirname(name)), { recursive: true });
    if (!name.endsWith('/')) writeFileSync(path.join(directory, name), '1');
  }
}

test('an fstab escapes whitespace and backslashes', () => {
  expect(encodeFstab([['/a b\\c\td\n', '/e', 'none', 'bind']])).toBe('/a\\040b\\134c\\011d\\012 /e none bind 0 0\n');
});

test('cgroup v1 hierarchies are mounted as on the host, and links between controllers are kept', () => {
  create('cpu,cpuacct/', 'systemd/', 'unified/');
  symlinkSync('cpu,cpuacct', path.join(directory, 'cpu'));
  const layout = readCgroupLayout(directory);
  expect(layout).toMatchObject({ links: new Map([['cpu', 'cpu,cpuacct']]) });
  expect(systemMounts('m-k8s', layout).slice(4)).toEqual([
    ['cgroup', '/sys/fs/cgroup/cpu,cpuacct', 'cgroup', 'cpu,cpuacct,X-mount.mkdir'],
    ['cgroup', '/sys/fs/cgroup/systemd', 'cgroup', 'none,name=systemd,X-mount.mkdir'],
    ['cgroup2', '/sys/fs/cgroup/unified', 'cgroup2', 'X-mount.mkdir'],
  ]);
  create('cgroup.controllers');
  expect(readCgroupLayout(directory)).toEqual({ version: 'v2' });
});

test('without cgroups of its own, a node gets the v1 hierarchies in which programs look for limits', () => {
  create('cpu,cpuacct/', 'net_cls,net_prio/', 'openrc/');
  symlinkSync('net_cls,net_prio', path.join(directory, 'net_cls'));
  expect(readOnlyCgroupLayout(directory)).toEqual({ version: 'none' });
  create('memory/');
  const layout = readOnlyCgroupLayout(directory);
  expect(layout).toMatchObject({ links: new Map() });
  expect(systemMounts('m-k8s', layout).slice(4)).toEqual([
    ['cgroup', '/sys/fs/cgroup/cpu,cpuacct', 'cgroup', 'cpu,cpuacct,X-mount.mkdir,ro'],
    ['cgroup', '/sys/fs/cgroup/memory', 'cgroup', 'memory,X-mount.mkdir,ro'],
  ]);
});

test("a copy of the disks leaves out containerd's data, IP allocations and overlay work directories", () => {
  const kept = ['etc/upper', 'disk/%/upper', 'srv', 'var-log', 'var-lib/.hidden', 'var-lib/etcd'];
  const skipped = ['etc/work', 'disk/%/work', 'var-lib/containerd', 'var-lib/containerd.images', 'var-lib/cni'];
  create(...[...kept, ...skipped].map((name) => `m-k8s/${name}/`), 'm-k8s/pid');
  mkdirSync(Buffer.concat([Buffer.from(`${directory}/m-k8s/var-lib/`), Buffer.from([0xff])]));
  expect(persistentPaths(directory)).toEqual([...kept, 'var-lib/\xff'].map((name) => `m-k8s/${name}`));
  rmSync(Buffer.concat([Buffer.from(`${directory}/m-k8s/var-lib/`), Buffer.from([0xff])]), { recursive: true });
});

test('images that ctr reports as incomplete or not unpacked are unusable', () => {
  const table = `REF TYPE DIGEST STATUS SIZE UNPACKED
a:1 type sha256:a complete (2/2) 1.0 MiB/1.0 MiB true
b:1 type sha256:b complete (2/2) 1.0 MiB/1.0 MiB false
c:1 type sha256:c incomplete (1/2) 1.0 KiB/1.0 MiB true
`;
  expect(unusableImages(table)).toEqual(['b:1', 'c:1']);
});
