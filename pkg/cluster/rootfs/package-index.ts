import { createReadStream } from 'node:fs';
import { mkdtempDisposable, readFile, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { download, downloadError, downloadUrl } from './download.ts';
import { signedText } from './openpgp.ts';
import { parseIndex, securitySuite, type DebianFile, type IndexedPackage } from './package-list.ts';
import type { PackageSources } from './package-sources.ts';
import { readXz } from './unpack-packages.ts';

export interface PackageIndex {
  /** When Debian published the index. */
  readonly dateMs: number;
  readonly packages: ReadonlyMap<string, IndexedPackage>;
}

export interface ArchiveRequest {
  /** The Debian release on which the packages must run. */
  readonly release: string;
  readonly architecture: string;
  /** By suite. An older index is rejected, so that a server cannot bring back packages that Debian has replaced. */
  readonly publishedMs: Readonly<Record<string, number>>;
}

/** Debian's have about 150 kB. */
const maxReleaseBytes = 4 * 2 ** 20;

/** Returns the text of a verified InRelease file, or undefined when the server has none. */
async function signedRelease(url: string, work: string, sources: PackageSources): Promise<string | undefined> {
  const keyring = await readFile(sources.keyring, 'utf8');
  let release: string | undefined;
  const verify = async (file: string): Promise<void> => {
    if ((await stat(file)).size <= maxReleaseBytes) release = signedText(await readFile(file, 'utf8'), keyring);
    if (release === undefined) throw new Error("the file has no valid signature of Debian's archive keys");
  };
  await downloadUrl(url, path.join(work, 'InRelease'), verify, sources);
  return release;
}

/** Prefers gzip, which needs no program on the host. The security archive has its index only as xz. */
function listedIndex(release: string, architecture: string): DebianFile | undefined {
  const rows = [...release.matchAll(/^ ([0-9a-f]{64}) +\d+ (.*)$/gm)];
  for (const extension of ['gz', 'xz']) {
    const name = `main/binary-${architecture}/Packages.${extension}`;
    const sha256 = rows.find((row) => row[2] === name)?.[1];
    if (sha256 !== undefined) return { path: name, sha256 };
  }
  return undefined;
}

/** Returns the downloaded file. While a mirror is updated, only the name with the checksum has the signed content. */
async function downloadIndex(
  directory: string,
  { path: name, sha256 }: DebianFile,
  isPublishedByHash: boolean,
  work: string,
  sources: PackageSources,
): Promise<string> {
  const names = isPublishedByHash ? [`${path.posix.dirname(name)}/by-hash/SHA256/${sha256}`, name] : [name];
  let failure = downloadError(`${directory}/${name}`, 'the server responded with 404');
  for (const candidate of names) {
    try {
      if (await download(directory, { path: candidate, sha256 }, work, sources)) {
        return path.join(work, path.basename(candidate));
      }
    } catch (err) {
      if (!(err instanceof ClusterError)) throw err;
      failure = err;
    }
  }
  throw failure;
}

/** Returns a release's packages as Debian signed them, or undefined when the server does not have that release. */
export async function fetchIndex(
  base: string,
  suite: string,
  { architecture, publishedMs }: ArchiveRequest,
  sources: PackageSources,
): Promise<PackageIndex | undefined> {
  const directory = `${base}/dists/${suite}`;
  const isSecurity = suite === securitySuite;
  const fix = `set ${isSecurity ? 'DEBIAN_SECURITY_MIRROR' : 'DEBIAN_MIRROR'} to an up-to-date mirror`;
  const rejected = (problem: string): ClusterError =>
    new ClusterError('bad-file', `${directory}/InRelease ${problem}`, fix);
  await using work = await mkdtempDisposable(path.join(tmpdir(), 'coxswain-index-'));
  const release = await signedRelease(`${directory}/InRelease`, work.path, sources);
  if (release === undefined) return undefined;
  if (/^Codename: (.*)$/m.exec(release)?.[1] !== suite) throw rejected(`is not the index of Debian ${suite}`);
  const dateMs = Date.parse(/^Date: (.*)$/m.exec(release)?.[1] ?? '');
  if (!(dateMs >= (publishedMs[suite] ?? 0))) throw rejected('is older than the packages that Coxswain needs');
  const listed = listedIndex(release, architecture);
  if (listed === undefined) throw rejected(`does not list the packages for ${architecture}`);
  const file = await downloadIndex(directory, listed, /^Acquire-By-Hash: yes$/m.test(release), work.path, sources);
  const isXz = listed.path.endsWith('.xz');
  const index = await (isXz ? readXz(file) : pipeline(createReadStream(file), createGunzip(), text));
  return { dateMs, packages: parseIndex(index) };
}
