/** Gives the nodes an official build of Node.js: the host's if it is one, and otherwise the pinned download. */
import { existsSync, readFileSync } from 'node:fs';
import { chmod, copyFile, mkdir, open, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import { makeReadableDirectory } from '../../base/files/readable-directory.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { hostArchitecture } from '../host/architecture.ts';
import { mustRun } from '../host/run-command.ts';
import { download } from './download.ts';
import type { PackageSources } from './package-sources.ts';

/** The version of Node.js in a root filesystem or a layer, such as v26.15.1. */
export const nodejsVersionFile = 'usr/lib/coxswain/nodejs-version';
export const nodejsLicenseFile = 'usr/share/doc/nodejs/LICENSE';

/** An archive of nodejs.org. */
export interface PinnedNodejs {
  readonly version: string;
  readonly sha256: string;
  /** Relative to the directory with all releases. */
  readonly path: string;
}

/** What an installed Node.js reports about itself. */
export interface InstalledNodejs {
  readonly version: string;
  readonly execPath: string;
  readonly config: { readonly variables: object };
}

/** Reads this architecture's line of nodejs.sha256, which is taken from a release's SHASUMS256.txt. */
export function pinnedNodejs(deployDirectory: string): PinnedNodejs {
  const file = path.join(deployDirectory, 'images/nodejs.sha256');
  const line = new RegExp(`^(\\w{64})  (node-(v[\\d.]+)-linux-${process.arch}\\.tar\\.gz)$`, 'm');
  const [, sha256, name, version] = line.exec(readFileSync(file, 'utf8')) ?? [];
  if (sha256 === undefined || version === undefined) {
    throw new ClusterError('bad-file', `${file} has no Node.js for ${process.arch}`, 'install Coxswain again');
  }
  return { version, sha256, path: `${version}/${name}` };
}

function majorVersion(version: string | undefined): string | undefined {
  return version?.split('.')[0];
}

/** nodejs.org also has a build for musl. An executable names its loader on its first page. */
async function usesDebianLoader(executable: string): Promise<boolean> {
  const { loader, loaderDirectory } = hostArchitecture();
  await using file = await open(executable);
  const { buffer } = await file.read(Buffer.alloc(4096), { position: 0 });
  return buffer.includes(`/${path.basename(loaderDirectory)}/${loader}\0`);
}

/**
 * Whether the nodes can run a copy of an installed Node.js. It must have the pinned major version, and be built as a
 * release of nodejs.org, with its libraries inside. The builds of distributions, Homebrew and conda-forge are not.
 */
export async function suitsNodes(nodejs: InstalledNodejs, pinned: PinnedNodejs): Promise<boolean> {
  const settings = new Map<string, unknown>(Object.entries(nodejs.config.variables));
  const isRelease = settings.get('node_release_urlbase') === 'https://nodejs.org/download/release/';
  const isShared = settings.entries().some(([name, value]) => name.startsWith('node_shared') && value === true);
  const hasMajorVersion = majorVersion(nodejs.version) === majorVersion(pinned.version);
  return isRelease && !isShared && hasMajorVersion && (await usesDebianLoader(nodejs.execPath));
}

/** Whether this release's programs run on the Node.js of a root filesystem. */
export function hasSupportedNodejs(rootfs: string, pinned: PinnedNodejs): boolean {
  const version = attempt(() => readFileSync(path.join(rootfs, nodejsVersionFile), 'utf8'));
  return majorVersion(version) === majorVersion(pinned.version);
}

/** Provides the verified archive in `directory`, and returns its path. */
export async function fetchNodejs(pinned: PinnedNodejs, directory: string, sources: PackageSources): Promise<string> {
  const fix =
    'check the network and run the command again, or set https_proxy, or set NODEJS_ORG_MIRROR to a mirror of ' +
    `https://nodejs.org/dist, or run Coxswain with the Node.js ${majorVersion(pinned.version)?.slice(1)} of nodejs.org`;
  await mkdir(directory, { recursive: true });
  if (!(await download(sources.nodejsMirror, pinned, directory, { ...sources, fix }))) {
    throw new ClusterError('command-failed', `${sources.nodejsMirror} does not have ${pinned.path}`, fix);
  }
  return path.join(directory, path.basename(pinned.path));
}

/** Adds an installed Node.js to a new root filesystem. */
export async function copyNodejs(
  { version, execPath }: Pick<InstalledNodejs, 'version' | 'execPath'>,
  rootfs: string,
): Promise<void> {
  const inside = (name: string): string => path.join(rootfs, name);
  await copyFile(execPath, inside('usr/bin/node'));
  await chmod(inside('usr/bin/node'), 0o755);
  await symlink('../../bin/node', inside('usr/local/bin/node'));
  await symlink('../../bin/node', inside('usr/lib/coxswain/node'));
  await writeFile(inside(nodejsVersionFile), version);
  await chmod(inside(nodejsVersionFile), 0o644);

  // Some installers leave the license out. Only a root filesystem that is redistributed needs it.
  const license = ['../../LICENSE', '../../share/doc/nodejs/LICENSE']
    .map((name) => path.join(execPath, name))
    .find((file) => attempt(() => readFileSync(file, 'utf8'))?.startsWith('Node.js is licensed'));
  if (license === undefined) return;
  makeReadableDirectory(path.dirname(inside(nodejsLicenseFile)));
  await copyFile(license, inside(nodejsLicenseFile));
  await chmod(inside(nodejsLicenseFile), 0o644);
}

/** Adds the Node.js in an archive of nodejs.org to a new root filesystem. */
export async function unpackNodejs(archive: string, version: string, rootfs: string): Promise<void> {
  const name = path.basename(archive, '.tar.gz');
  const directory = path.join(rootfs, 'tmp');
  const members = [`${name}/bin/node`, `${name}/LICENSE`];
  await mustRun('tar', ['-xzf', path.resolve(archive), '-C', directory, '--no-same-owner', ...members], {
    fix: 'check that the disk has 2 GB free',
  });
  await copyNodejs({ version, execPath: path.join(directory, name, 'bin/node') }, rootfs);
  await rm(path.join(directory, name), { recursive: true });
}

/** Lists the files that come with Node.js in a root filesystem. */
export function nodejsDataFiles(rootfs: string): readonly string[] {
  return [nodejsVersionFile, nodejsLicenseFile].filter((name) => existsSync(path.join(rootfs, name)));
}
