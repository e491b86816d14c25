import { ClusterError } from '../model/contracts/cluster-error.ts';
import { compareVersions, packageVersion } from './debian-version.ts';
import { download } from './download.ts';
import { HttpError } from './http-get.ts';
import { fetchIndex, type ArchiveRequest, type PackageIndex } from './package-index.ts';
import { isLibrary, securitySuite, testingSuite, type DebianFile, type IndexedPackage } from './package-list.ts';
import type { PackageSources } from './package-sources.ts';

/** A package, with the suite that lists it. */
export type SuitePackage = IndexedPackage & { readonly suite: string };

const isRefusal = (err: unknown): boolean =>
  err instanceof ClusterError && err.cause instanceof HttpError && !err.cause.isTransient;

/** containerd keeps its API, its configuration and its directories compatible only within a major version. */
function isSupported(name: string, file: DebianFile): boolean {
  return name !== 'containerd' || compareVersions(packageVersion(file), '3~') < 0;
}

/** Finds and downloads the packages of one Debian release and architecture. Each index is fetched at most once. */
export class DebianArchives {
  readonly #request: ArchiveRequest;
  readonly #sources: PackageSources;
  readonly #indexes = new Map<string, Promise<PackageIndex | undefined>>();
  constructor(request: ArchiveRequest, sources: PackageSources) {
    this.#request = request;
    this.#sources = sources;
  }

  /** Returns undefined if the server of a suite does not have what `action` asks for. */
  async #ask<T>(suite: string, action: (base: string) => Promise<T>): Promise<T | undefined> {
    const { mirror, security, isSecurityGuessed } = this.#sources;
    if (suite !== securitySuite) return action(mirror);
    if (security === undefined) return undefined;
    return action(security).catch((err: unknown) => {
      // Some servers respond to an unknown path with 400 or 403.
      if (isSecurityGuessed && isRefusal(err)) return undefined;
      throw err;
    });
  }

  /** Returns undefined if the server does not have the suite. */
  index(suite: string): Promise<PackageIndex | undefined> {
    const fetchFrom = (base: string) => fetchIndex(base, suite, this.#request, this.#sources);
    return this.#indexes.getOrInsertComputed(suite, () => this.#ask(suite, fetchFrom));
  }

  /** Returns false if the server does not have the file. */
  async download(file: DebianFile, directory: string): Promise<boolean> {
    const suite = file.suite ?? this.#request.release;
    return (await this.#ask(suite, (base) => download(base, file, directory, this.#sources))) === true;
  }

  urlOf({ path, suite }: DebianFile): string {
    return `${suite === securitySuite ? (this.#sources.security ?? '') : this.#sources.mirror}/${path}`;
  }

  async #find(name: string, suite: string): Promise<SuitePackage | undefined> {
    const found = (await this.index(suite))?.packages.get(name);
    return found && { ...found, suite };
  }

  /** A package of a later release runs if this release has each library that it needs, in a sufficient version. */
  async #runs({ depends, minimumVersions }: IndexedPackage): Promise<boolean> {
    for (const name of depends.filter(isLibrary)) {
      const library = await this.#find(name, this.#request.release);
      if (library === undefined || compareVersions(minimumVersions.get(name) ?? '0', packageVersion(library)) > 0) {
        return false;
      }
    }
    return true;
  }

  /** Returns the newest version in the release and its security updates, and optionally in Debian's next release. */
  async newest(name: string, { fromTesting }: { readonly fromTesting: boolean }): Promise<SuitePackage | undefined> {
    const { release } = this.#request;
    const suites = securitySuite === `${release}-security` ? [release, securitySuite] : [release];
    const versions = await Promise.all(suites.map((suite) => this.#find(name, suite)));
    const next = fromTesting ? await this.#find(name, testingSuite) : undefined;
    if (next !== undefined && isSupported(name, next) && (await this.#runs(next))) versions.push(next);
    return versions
      .filter((version) => version !== undefined)
      .sort((a, b) => compareVersions(packageVersion(b), packageVersion(a)))[0];
  }

  /** Returns the package of Debian's next release that has or provides this name, whatever libraries it needs. */
  async inTesting(name: string): Promise<SuitePackage | undefined> {
    const namesake = await this.#find(name, testingSuite);
    if (namesake !== undefined) return namesake;
    const providerName = await this.#providerName(name, testingSuite);
    return providerName === undefined ? undefined : this.#find(providerName, testingSuite);
  }

  async #providerName(name: string, suite: string): Promise<string | undefined> {
    const index = await this.index(suite);
    return index?.packages.entries().find(([, { provides }]) => provides.includes(name))?.[0];
  }

  /** Like `newest`. If no package has the name any more, it returns one that provides the name. */
  async successor(name: string, options: { readonly fromTesting: boolean }): Promise<SuitePackage | undefined> {
    const namesake = await this.newest(name, options);
    if (namesake !== undefined) return namesake;
    const providerName = await this.#providerName(name, options.fromTesting ? testingSuite : this.#request.release);
    return providerName === undefined ? undefined : this.newest(providerName, options);
  }
}
