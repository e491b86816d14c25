import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { ClusterError } from '../cluster-error.ts';
import { httpGet } from './http-get.ts';
import { inParallel } from './in-parallel.ts';
import { hostArchitecture, packageName, parseIndex, type DebianFile } from './package-list.ts';

/** Base URLs of Debian archives. */
export interface PackageSources {
  readonly mirror: string;
  /** Holds the releases that mirrors have dropped. */
  readonly archive: string;
  /** Trusted to name the successor of a pinned file that no longer exists, so it must be an HTTPS URL. */
  readonly index: string;
  /** For proxy variables. */
  readonly env: Readonly<Record<string, string | undefined>>;
}

export function packageSources(env: PackageSources['env']): PackageSources {
  const base = (name: string, fallback: string): string => (env[name] || fallback).replace(/\/$/, '');
  const mirror = base('DEBIAN_MIRROR', 'http://deb.debian.org/debian');
  return {
    mirror,
    archive: base('DEBIAN_ARCHIVE', 'http://archive.debian.org/debian'),
    index: mirror.startsWith('https:') ? mirror : 'https://deb.debian.org/debian',
    env,
  };
}

function downloadError(url: string, cause: unknown): ClusterError {
  return new ClusterError(
    'command-failed',
    `cannot download ${url}: ${cause instanceof Error ? cause.message : String(cause)}`,
    'check the network and run the command again, or set DEBIAN_MIRROR to a Debian mirror that this host can reach',
    { cause },
  );
}

async function checksum(file: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  return hash.digest('hex');
}

/** Downloads a file into a directory and verifies it. Returns false when the server does not have it. */
export async function download(
  base: string,
  file: DebianFile,
  directory: string,
  { env }: PackageSources,
): Promise<boolean> {
  const [url, target] = [`${base}/${file.path}`, path.join(directory, path.basename(file.path))];
  if (existsSync(target) && (await checksum(target)) === file.sha256) return true;
  try {
    const body = await httpGet(url, env);
    if (body === undefined) return false;
    await pipeline(body, createWriteStream(`${target}.new`));
    if ((await checksum(`${target}.new`)) !== file.sha256) throw new Error('the file has the wrong SHA-256 checksum');
    await rename(`${target}.new`, target);
    return true;
  } catch (cause) {
    await rm(`${target}.new`, { force: true });
    throw downloadError(url, cause);
  }
}

/** Returns a release's current packages, or undefined when the archive does not have that release. */
export async function currentPackages(
  suite: string,
  architecture: string,
  sources: PackageSources,
): Promise<ReturnType<typeof parseIndex> | undefined> {
  const url = `${sources.index}/dists/${suite}/main/binary-${architecture}/Packages.gz`;
  try {
    const body = await httpGet(url, sources.env);
    return body === undefined ? undefined : parseIndex(await pipeline(body, createGunzip(), text));
  } catch (cause) {
    throw downloadError(url, cause);
  }
}

/** Returns the text of `.complete`: the pinned checksums, and the name and size of each package in the directory. */
async function inventory(directory: string, pinned: readonly DebianFile[]): Promise<string> {
  const names = (await readdir(directory)).filter((name) => name.endsWith('.deb')).sort();
  const rows = await Promise.all(names.map(async (name) => `${name} ${(await stat(path.join(directory, name))).size}`));
  return `${[...pinned.map(({ sha256 }) => sha256), ...rows].join('\n')}\n`;
}

/**
 * Makes `directory` hold exactly the pinned packages, and a file `.complete`. Debian removes a file when it publishes a
 * newer version, which then takes its place. Returns false when no server has the release any more.
 */
export async function fetchPackages(
  directory: string,
  { suite, pinned }: { readonly suite: string; readonly pinned: readonly DebianFile[] },
  sources: PackageSources,
  progress: (detail: string) => void,
): Promise<boolean> {
  const complete = path.join(directory, '.complete');
  await mkdir(directory, { recursive: true });
  if (existsSync(complete) && (await readFile(complete, 'utf8')) === (await inventory(directory, pinned))) return true;
  await rm(complete, { force: true });
  const fetched = new Set<string>();
  let current: ReturnType<typeof currentPackages> | undefined;
  let isPublished = true;
  await inParallel(pinned, 8, async (file) => {
    if (!isPublished) return;
    let wanted = file;
    if (!(await download(sources.mirror, file, directory, sources))) {
      const packages = await (current ??= currentPackages(suite, hostArchitecture().debian, sources));
      wanted = packages?.get(packageName(file)) ?? file;
      const base = packages === undefined ? sources.archive : sources.mirror;
      if (!(await download(base, wanted, directory, sources))) {
        if (packages !== undefined) throw downloadError(`${base}/${wanted.path}`, 'the server responded with 404');
        isPublished = false;
      }
    }
    fetched.add(path.basename(wanted.path));
    progress(`downloaded ${fetched.size} of ${pinned.length} packages`);
  });
  if (!isPublished) return false;
  for (const name of await readdir(directory)) if (!fetched.has(name)) await rm(path.join(directory, name));
  await writeFile(complete, await inventory(directory, pinned));
  return true;
}
