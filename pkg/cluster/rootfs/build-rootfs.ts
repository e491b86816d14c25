import { createHash } from 'node:crypto';
import { chmod, mkdir, readdir, readFile, readlink, rm, stat, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { Channel } from '../../base/collections/channel.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { fetchedNames, fetchPackages, missingRelease } from './fetch-packages.ts';
import { pinnedGroup, type PackageGroup, packageName } from './package-list.ts';
import { packageSources, withoutRetries, type PackageSources, type SourceOptions } from './package-sources.ts';
import { copyNodejs, fetchNodejs, hasSupportedNodejs, pinnedNodejs, suitsNodes, unpackNodejs } from './nodejs.ts';
import { finishAll } from '../host/in-parallel.ts';
import { currentRootfs, hasRootfs, installRootfs, hasUsableRootfs, selectRootfs } from '../host/rootfs.ts';
import { shellFiles } from './shell-files.ts';
import { singleIdFilter } from '../../base/single-id-filters.ts';
import { excludedFiles, missingUnpackTools, unpackPackages } from './unpack-packages.ts';
import { cacheFiles } from '../model/state/layout.ts';

export interface RootfsBuild extends SourceOptions {
  readonly cache: string;
  readonly progress: (detail: string) => void;
  /** Defaults to the sources that the environment selects, with `caFiles`. */
  readonly sources?: PackageSources;
  /** Provides the packages even if the root filesystem exists. */
  readonly keepsPackages?: boolean | undefined;
}

/** Files that Debian's installer and maintainer scripts would write. Those scripts need root, so they are not run. */
const files: Readonly<Record<string, string>> = {
  'etc/passwd': `root:x:0:0:root:/var/lib/root:/bin/bash
_rpc:x:100:65534::/run/rpcbind:/usr/sbin/nologin
nobody:x:65534:65534:nobody:/:/usr/sbin/nologin
`,
  'etc/group': 'root:x:0:\ntty:x:5:\nnogroup:x:65534:\n',
  'etc/hosts': '127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n',
  'etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\nprotocols: files\nservices: files\n',
  'etc/resolv.conf': 'nameserver 10.0.2.3\n',
  // mount.nfs runs this for the file locks of NFS 3. Debian's version relies on systemd to start rpcbind.
  'usr/sbin/start-statd': `#!/bin/sh
export PATH=/usr/sbin:/usr/bin
exec < /dev/null >> /var/log/statd.log 2>&1 9> /run/rpc.statd.lock
flock 9
mkdir -p /var/lib/nfs/sm /var/lib/nfs/sm.bak
rpcinfo -p 127.0.0.1 > /dev/null 2>&1 || rpcbind 9>&-
rpcinfo -T udp 127.0.0.1 status > /dev/null 2>&1 || rpc.statd 9>&-
`,
  ...shellFiles,
};

const iptablesNames = ['iptables', 'ip6tables'].flatMap((name) => [name, `${name}-save`, `${name}-restore`]);
const busyboxNames = 'killall less nc nslookup ping run-parts strings telnet traceroute unzip wget which xxd'.split(
  ' ',
);
const links: Readonly<Record<string, string>> = {
  'usr/bin/awk': 'mawk',
  'usr/bin/editor': 'vim.tiny',
  'usr/bin/vi': 'vim.tiny',
  'usr/bin/view': 'vim.tiny',
  'usr/bin/vim': 'vim.tiny',
  'var/run': '../run',
  'var/lock': '../run/lock',
  'etc/localtime': '../usr/share/zoneinfo/Etc/UTC',
  'etc/mtab': '../proc/self/mounts',
  ...Object.fromEntries(iptablesNames.map((name) => [`usr/sbin/${name}`, 'xtables-nft-multi'])),
  ...Object.fromEntries(busyboxNames.map((name) => [`usr/bin/${name}`, 'busybox'])),
};
const directories = `dev proc sys run mnt srv opt/cni/bin home usr/local/bin usr/local/sbin
  usr/local/share/ca-certificates usr/lib/coxswain etc/ssl/certs`.split(/\s+/);

function requireUnpackTools(): void {
  const missing = missingUnpackTools();
  if (missing.length > 0)
    throw new ClusterError(
      'missing-program',
      `unpacking Debian packages for the nodes needs ${missing.join(' and ')}`,
      `install ${missing.join(' and ')}, or install the package coxswain-node-linux-${process.arch} next to coxswain`,
    );
}

function packagesDirectory({ cache }: RootfsBuild, name: string): string {
  return path.join(cacheFiles.debs.pathIn(cache), name);
}

/** Downloads a group of packages into the cache, or `only` one of them. */
export async function fetchGroup(
  group: PackageGroup,
  build: RootfsBuild,
  only?: string,
  onPackage?: (file: string) => void,
): Promise<void> {
  const debs = packagesDirectory(build, only ?? group);
  const all = pinnedGroup(build.deployDirectory, group);
  const base = pinnedGroup(build.deployDirectory, 'rootfs');
  // A group of another Debian release cannot use the libraries of the root filesystem.
  const wanted =
    only === undefined
      ? { ...all, installed: all.suite === base.suite ? base.pinned : [] }
      : { ...all, pinned: all.pinned.filter((file) => packageName(file) === only) };
  const sources = build.sources ?? packageSources(process.env, build);
  if (!(await fetchPackages(debs, wanted, sources, build.progress, onPackage)))
    throw missingRelease(wanted.suite, sources);
}

/** Extracts a group of packages into the new directory `target`, or `only` one of them with the files that nodes usually lack. */
export async function addPackages(
  group: PackageGroup,
  target: string,
  build: RootfsBuild,
  only?: string,
): Promise<void> {
  requireUnpackTools();
  await mkdir(target, { recursive: true });
  const arrived = new Channel<string>(Infinity);
  const report = (count: number): void => {
    // Until then, the download reports its own progress.
    if (arrived.closed) build.progress(`unpacked ${count} packages`);
  };
  const announced = new Set<string>();
  const announce = (file: string): void => {
    announced.add(file);
    arrived.push(file);
  };
  const excluded = only === undefined ? excludedFiles : [];
  const fetching = fetchGroup(group, build, only, announce).finally(() => arrived.close());
  const unpacking = unpackPackages(arrived, target, excluded, report);
  await Promise.allSettled([fetching, unpacking]);
  await fetching;

  const debs = packagesDirectory(build, only ?? group);
  const fetched = fetchedNames(debs).map((name) => path.join(debs, name));
  if (fetched.length === announced.size && fetched.every((file) => announced.has(file))) return unpacking;
  // The group was replaced after some of its pins had been unpacked.
  await rm(target, { recursive: true });
  await mkdir(target);
  await unpackPackages(fetched, target, excluded, report);
}

async function configure(rootfs: string): Promise<void> {
  const inside = (name: string): string => path.join(rootfs, name);
  const write = async (name: string, content: string | Buffer): Promise<void> => {
    await writeFile(inside(name), content);
    await chmod(inside(name), /^usr\/s?bin\//.test(name) ? 0o755 : 0o644);
  };
  for (const name of ['.', ...directories]) {
    await mkdir(inside(name), { recursive: true });
    for (let part = name; part !== '.'; part = path.dirname(part)) await chmod(inside(part), 0o755);
  }
  await chmod(rootfs, 0o755);
  for (const name of ['tmp', 'var/tmp']) await chmod(inside(name), 0o1777);
  for (const [name, text] of Object.entries(files)) await write(name, text);
  for (const [name, target] of Object.entries(links)) {
    await rm(inside(name), { recursive: true, force: true });
    await symlink(target, inside(name));
  }
  const authorities = inside('usr/share/ca-certificates/mozilla');
  const names = await readdir(authorities);
  // update-ca-certificates keeps only the authorities that this file lists.
  await write('etc/ca-certificates.conf', names.map((name) => `mozilla/${name}\n`).join(''));
  const pems = await Promise.all(names.map((name) => readFile(path.join(authorities, name))));
  await write('etc/ssl/certs/ca-certificates.crt', Buffer.concat(pems));
  await write('usr/lib/coxswain/single-id.bpf', singleIdFilter(process.arch));
}

const shortHash = (value: unknown, length: number): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, length);

/**
 * The ID is a hash of the recipe, followed by a hash of the Node.js. An intact root filesystem of the same recipe keeps
 * its Node.js, so that a user who updates or switches the host's does not wait for another build.
 */
async function rootfsId({ cache, deployDirectory }: RootfsBuild, usesHostNodejs: boolean): Promise<string> {
  const { pinned } = pinnedGroup(deployDirectory, 'rootfs');
  const filter = singleIdFilter(process.arch);
  const recipe = shortHash(
    [pinned, pinnedNodejs(deployDirectory), excludedFiles, files, links, directories, filter],
    12,
  );
  const currentId = (await readlink(currentRootfs(cache)).catch(() => '')).replace(/^rootfs-/, '');
  if (currentId.startsWith(recipe) && (await hasRootfs(cache, currentId))) return currentId;
  return recipe + shortHash(usesHostNodejs && [process.version, (await stat(process.execPath)).size], 6);
}

/**
 * Builds the nodes' root filesystem from the pinned Debian packages and Node.js, unless the cache has it. If they cannot
 * be downloaded, an earlier root filesystem that can run this release stays in use, and the result is a warning.
 */
export async function buildRootfs(build: RootfsBuild): Promise<string | undefined> {
  const { cache } = build;
  const sources = build.sources ?? packageSources(process.env, build);
  const nodejs = pinnedNodejs(build.deployDirectory);
  const usesHostNodejs = await suitsNodes(process, nodejs);
  const fetchArchive = async (from: PackageSources): Promise<string | undefined> =>
    usesHostNodejs ? undefined : fetchNodejs(nodejs, packagesDirectory(build, 'nodejs'), from);
  const id = await rootfsId(build, usesHostNodejs);
  const isBuilt = await hasRootfs(cache, id);
  const hasFallback = !isBuilt && (await hasUsableRootfs(cache)) && hasSupportedNodejs(currentRootfs(cache), nodejs);
  if (hasFallback || (isBuilt && build.keepsPackages === true)) {
    try {
      requireUnpackTools();
      await fetchGroup('rootfs', { ...build, sources: withoutRetries(sources) });
      await fetchArchive(withoutRetries(sources));
    } catch (err) {
      if (!(err instanceof ClusterError)) throw err;
      if (!isBuilt) return `the nodes keep their earlier packages and Node.js: ${err.message}`;
    }
  }
  const fill = async (rootfs: string): Promise<void> => {
    const fetching = fetchArchive(sources);
    await finishAll([fetching, addPackages('rootfs', rootfs, build)]);
    await configure(rootfs);
    const archive = await fetching;
    await (archive === undefined ? copyNodejs(process, rootfs) : unpackNodejs(archive, nodejs.version, rootfs));
  };
  await (isBuilt ? selectRootfs(cache, id) : installRootfs(cache, id, fill));
  return undefined;
}
