import { createHash } from 'node:crypto';
import { constants, existsSync, statSync } from 'node:fs';
import { chmod, copyFile, lstat, mkdir, readdir, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '../../base/files/replace-file.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { fetchPackages, missingRelease } from './fetch-packages.ts';
import { pinnedGroup, type PackageGroup } from './package-list.ts';
import { packageSources, type PackageSources } from './package-sources.ts';
import { linkedLibraries } from './rootfs-files.ts';
import { currentRootfs, installRootfs } from '../host/rootfs.ts';
import { singleIdFilter } from './single-id-filter.ts';
import { excludedFiles, missingUnpackTools, unpackPackages } from './unpack-packages.ts';

export interface RootfsBuild {
  readonly cache: string;
  readonly deployDirectory: string;
  readonly progress: (detail: string) => void;
  /** Defaults to the sources that the environment selects, with `caFiles`. */
  readonly sources?: PackageSources;
  readonly caFiles?: readonly string[] | undefined;
}

/** Files that Debian's installer and maintainer scripts would write. Those scripts need root, so they are not run. */
const files: Readonly<Record<string, string>> = {
  'etc/passwd': 'root:x:0:0:root:/var/lib/root:/bin/bash\nnobody:x:65534:65534:nobody:/:/usr/sbin/nologin\n',
  'etc/group': 'root:x:0:\ntty:x:5:\nnogroup:x:65534:\n',
  'etc/hosts': '127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n',
  'etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\nprotocols: files\nservices: files\n',
  'etc/resolv.conf': 'nameserver 10.0.2.3\n',
};

const iptablesNames = ['iptables', 'ip6tables'].flatMap((name) => [name, `${name}-save`, `${name}-restore`]);
const busyboxNames = 'killall less nc netstat nslookup ping traceroute unzip wget which xxd'.split(' ');
const links: Readonly<Record<string, string>> = {
  'usr/bin/awk': 'mawk',
  'usr/bin/vi': 'vim.tiny',
  'usr/bin/vim': 'vim.tiny',
  'var/run': '../run',
  'var/lock': '../run/lock',
  'etc/mtab': '../proc/self/mounts',
  ...Object.fromEntries(iptablesNames.map((name) => [`usr/sbin/${name}`, 'xtables-nft-multi'])),
  ...Object.fromEntries(busyboxNames.map((name) => [`usr/bin/${name}`, 'busybox'])),
};
const directories = 'dev proc sys run mnt srv opt/cni/bin home usr/local/bin usr/lib/coxswain etc/ssl/certs'.split(' ');

/** Downloads a group of packages into the cache, and extracts them into `target`. */
export async function addPackages(group: PackageGroup, target: string, build: RootfsBuild): Promise<void> {
  const missing = missingUnpackTools();
  if (missing.length > 0)
    throw new ClusterError(
      'missing-program',
      `unpacking Debian packages for the nodes needs ${missing.join(' and ')}`,
      `install ${missing.join(' and ')}, or install the package coxswain-node-linux-${process.arch} next to coxswain`,
    );
  const debs = path.join(build.cache, 'debs', group);
  const wanted = pinnedGroup(build.deployDirectory, group);
  const sources = build.sources ?? packageSources(process.env, build);
  if (!(await fetchPackages(debs, wanted, sources, build.progress))) throw missingRelease(wanted.suite, sources);
  await mkdir(target, { recursive: true });
  await unpackPackages(debs, target, build.progress);
}

/** Whether the running Node.js needs only libraries that the root filesystem has. The builds of nodejs.org do. */
async function canUseHostNode(rootfs: string): Promise<boolean> {
  const { files: libraries, errors } = await linkedLibraries(rootfs, process.execPath);
  return errors === '' && libraries.every((file) => file.startsWith('./usr/lib/'));
}

async function addNode(rootfs: string, build: RootfsBuild): Promise<void> {
  const node = path.join(rootfs, 'usr/local/bin/node');
  if (await canUseHostNode(rootfs)) await copyFile(process.execPath, node, constants.COPYFILE_FICLONE);
  else {
    await addPackages('nodejs', rootfs, build);
    await symlink('../../bin/node', node);
  }
  await chmod(node, 0o755);
  await symlink('../../local/bin/node', path.join(rootfs, 'usr/lib/coxswain/node'));
}

async function configure(rootfs: string): Promise<void> {
  const inside = (name: string): string => path.join(rootfs, name);
  const write = async (name: string, content: string | Buffer): Promise<void> => {
    await writeFile(inside(name), content);
    await chmod(inside(name), 0o644);
  };
  for (const name of ['.', ...directories]) {
    await mkdir(inside(name), { recursive: true });
    for (let part = name; part !== '.'; part = path.dirname(part)) await chmod(inside(part), 0o755);
  }
  await chmod(rootfs, 0o755);
  for (const name of ['tmp', 'var/tmp']) await chmod(inside(name), 0o1777);
  for (const [name, text] of Object.entries(files)) await write(name, text);
  for (const [name, target] of Object.entries(links)) {
    if (await lstat(inside(name)).catch(() => false)) await rm(inside(name), { recursive: true });
    await symlink(target, inside(name));
  }
  const authorities = inside('usr/share/ca-certificates/mozilla');
  const pems = await Promise.all((await readdir(authorities)).map((name) => readFile(path.join(authorities, name))));
  await write('etc/ssl/certs/ca-certificates.crt', Buffer.concat(pems));
  await write('usr/lib/coxswain/single-id.bpf', singleIdFilter(process.arch));
}

/** In a root filesystem: the hash of all its inputs except Node.js. */
const recipeFile = 'usr/lib/coxswain/recipe';

/** Whether the root filesystem differs from a new one at most by its version of Node.js. */
async function isReusable(rootfs: string, recipe: string): Promise<boolean> {
  const file = path.join(rootfs, recipeFile);
  if (!existsSync(file) || (await readFile(file, 'utf8')) !== recipe) return false;
  // Debian's Node.js is only a fallback: the Debian package of the vagrant driver cannot use it.
  const hasDebianNode = (await lstat(path.join(rootfs, 'usr/local/bin/node'))).isSymbolicLink();
  return !hasDebianNode || !(await canUseHostNode(await realpath(rootfs)));
}

/**
 * Builds the nodes' root filesystem from Debian packages and the running Node.js, unless the cache has one. That one is
 * kept when the host's Node.js changes, because version managers switch it with the working directory.
 */
export async function buildRootfs(build: RootfsBuild): Promise<void> {
  const packages = (['rootfs', 'nodejs'] as const).map((group) => pinnedGroup(build.deployDirectory, group).pinned);
  const hashWith = (...more: readonly unknown[]): string =>
    createHash('sha256')
      .update(JSON.stringify([packages, excludedFiles, files, links, directories, ...more]))
      .update(singleIdFilter(process.arch))
      .digest('hex');
  const [recipe, id] = [hashWith(), hashWith(process.version, statSync(process.execPath).size).slice(0, 12)];
  if (await isReusable(currentRootfs(build.cache), recipe)) return;
  await installRootfs(build.cache, id, async (rootfs) => {
    await addPackages('rootfs', rootfs, build);
    await configure(rootfs);
    await addNode(rootfs, build);
  });
  await replaceFile(path.join(currentRootfs(build.cache), recipeFile), recipe, { mode: 0o644 });
}
