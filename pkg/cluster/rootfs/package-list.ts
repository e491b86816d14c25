import { readFileSync } from 'node:fs';
import path from 'node:path';
import { hostArchitecture } from '../host/architecture.ts';

/** One file of a Debian archive. */
export interface DebianFile {
  readonly sha256: string;
  /** Relative to the archive's root, such as pool/main/b/bash/bash_5.2.37-2_amd64.deb. */
  readonly path: string;
  /** The suite that has the file, if that is not the release itself. */
  readonly suite?: string;
}

/** The groups of deploy/images/packages.list, each with the Debian release that it comes from. */
export const groupSuites = {
  rootfs: 'trixie',
  docker: 'trixie',
  trixie: 'trixie',
  bookworm: 'bookworm',
  bullseye: 'bullseye',
  buildkit: 'trixie',
} as const;
export type PackageGroup = keyof typeof groupSuites;

/** The security updates of the nodes' release. Older Debian releases only provide old versions of nginx. */
export const securitySuite = 'trixie-security';
/** Debian's next release, from which nodes take containerd 2, the CNI plugins and kubectl. */
export const testingSuite = 'forky';

export interface PinnedGroup {
  readonly suite: string;
  /** For each suite, when Debian published the index from which the packages were pinned. */
  readonly publishedMs: Readonly<Record<string, number>>;
  readonly pinned: readonly DebianFile[];
  /** If set, the successor of a pinned package gets the libraries that it needs, unless they are among these. */
  readonly installed?: readonly DebianFile[];
  /** The group is unpacked apart from the root filesystem, so it can have libraries of Debian's next release. */
  readonly hasOwnLibraries?: boolean;
}

/** Reads a group from the list, whose lines are "GROUP ARCHITECTURE SHA256 PATH [SUITE]" or "published SUITE DATE". */
export function pinnedGroup(deployDirectory: string, group: PackageGroup): PinnedGroup {
  const { debian } = hostArchitecture();
  const rows = readFileSync(path.join(deployDirectory, 'images/packages.list'), 'utf8')
    .split('\n')
    .map((line) => line.split(' '));
  const published = rows.filter(([name]) => name === 'published');
  return {
    suite: groupSuites[group],
    ...(group === 'buildkit' && { hasOwnLibraries: true }),
    publishedMs: Object.fromEntries(published.map(([, suite = '', date = '']) => [suite, Date.parse(date)])),
    pinned: rows
      .filter(([name, architecture]) => name === group && architecture === debian)
      .map(([, , sha256 = '', file = '', suite]) => ({ sha256, path: file, ...(suite !== undefined && { suite }) })),
  };
}

export function packageName(file: DebianFile): string {
  return path.basename(file.path).split('_')[0] ?? '';
}

export interface IndexedPackage extends DebianFile {
  /** Only the first of each group of alternatives. */
  readonly depends: readonly string[];
  /** The other names under which it satisfies a dependency, such as the one that it had before. */
  readonly provides: readonly string[];
  /** For those of `depends` that have one. They lack the epoch, like the version in the name of a file. */
  readonly minimumVersions: ReadonlyMap<string, string>;
}

/** The programs that nodes keep of these packages need only libraries that other packages bring. */
const withoutLibraries = new Set(['nfs-common', 'kmod']);

export function isLibrary(name: string): boolean {
  return /^lib|^zlib/.test(name) && !/-(dev|common|base|config|runtime|modules-extra)$/.test(name);
}

/** Returns the dependencies that nodes need. These are only shared libraries, because no maintainer script runs. */
export function neededLibraries(file: IndexedPackage): readonly string[] {
  if (withoutLibraries.has(packageName(file))) return [];
  return file.depends.filter(isLibrary);
}

function minimumVersions(relations: readonly string[]): ReadonlyMap<string, string> {
  const versions = new Map<string, string>();
  for (const relation of relations) {
    const [, name, version] = /^([^\s:]+)\S* \((?:>=|>>|=) (?:\d+:)?(.*?)\)/.exec(relation) ?? [];
    if (name !== undefined && version !== undefined) {
      versions.set(name, version);
    }
  }
  return versions;
}

/** Parses an archive's Packages index. */
export function parseIndex(text: string): ReadonlyMap<string, IndexedPackage> {
  const packages = new Map<string, IndexedPackage>();
  for (const stanza of text.split('\n\n')) {
    const name = /^Package: (.*)$/m.exec(stanza)?.[1];
    if (name === undefined) continue;
    const depends = [...stanza.matchAll(/^(?:Pre-)?Depends: (.*)$/gm)].flatMap(([, list = '']) => list.split(', '));
    packages.set(name, {
      path: /^Filename: (.*)$/m.exec(stanza)?.[1] ?? '',
      sha256: /^SHA256: (.*)$/m.exec(stanza)?.[1] ?? '',
      depends: depends.map((entry) => entry.split(/[ :]/)[0] ?? ''),
      provides: /^Provides: (.*)$/m.exec(stanza)?.[1]?.match(/(?<=^|, )[^ ,]+/g) ?? [],
      minimumVersions: minimumVersions(depends),
    });
  }
  return packages;
}
