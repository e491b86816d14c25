/** Selects the current packages of a group from the signed indexes, for when its pinned files are unavailable. */
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { DebianArchives, SuitePackage } from './debian-archives.ts';
import { compareVersions, packageVersion } from './debian-version.ts';
import { isLibrary, neededLibraries, packageName, securitySuite, testingSuite } from './package-list.ts';
import type { DebianFile, PinnedGroup } from './package-list.ts';
import type { PackageSources } from './package-sources.ts';

/** Reports that `older` is the newest available version of a pinned package. Throws if that is not acceptable. */
function reportDowngrade(pinned: DebianFile, older: DebianFile, sources: PackageSources): void {
  const name = packageName(pinned);
  if (pinned.suite === testingSuite)
    return sources.onWarning?.(
      `the nodes get ${name} ${packageVersion(older)} instead of ${packageVersion(pinned)}, ` +
        `because ${sources.mirror} has no usable version in Debian ${testingSuite}`,
    );
  const fix = "set DEBIAN_SECURITY_MIRROR to a mirror of Debian's security archive";
  // Otherwise a network that hides the security archive could bring back vulnerable packages.
  if (!sources.isSecurityGuessed)
    throw new ClusterError('command-failed', `${sources.security ?? ''} lacks the security update of ${name}`, fix);
  sources.onWarning?.(`the nodes lack security updates, because ${sources.mirror} has no ${securitySuite}; ${fix}`);
}

function missingPackageError(file: DebianFile, archives: DebianArchives): ClusterError {
  const problem = `${archives.urlOf(file)} no longer exists, and Debian has no usable successor of ${packageName(file)}`;
  const fix = 'set DEBIAN_SNAPSHOT to a snapshot archive that this host can reach, or install a newer Coxswain';
  return new ClusterError('command-failed', problem, fix);
}

/** Adds the libraries that the packages need, apart from `presentNames`. Returns the names that no index has. */
async function addLibraries(
  packages: Map<string, SuitePackage>,
  presentNames: ReadonlySet<string>,
  archives: DebianArchives,
): Promise<ReadonlySet<string>> {
  const missingNames = new Set<string>();
  for (const file of packages.values()) {
    for (const name of neededLibraries(file)) {
      if (packages.has(name) || presentNames.has(name)) continue;
      const library = await archives.successor(name, { fromTesting: false });
      if (library === undefined) missingNames.add(name);
      else if (!presentNames.has(packageName(library))) packages.set(packageName(library), library);
    }
  }
  return missingNames;
}

/**
 * Takes a group from Debian's next release, with each library that the nodes lack or have in too old a version. The
 * nodes' release is no substitute, because its dockerd cannot use the cluster's images.
 */
async function resolveWithOwnLibraries(
  { pinned, installed = [] }: PinnedGroup,
  vanished: readonly DebianFile[],
  archives: DebianArchives,
): Promise<readonly DebianFile[]> {
  const packages = new Map<string, SuitePackage>();
  const keptPins: DebianFile[] = [];
  for (const file of pinned.filter((pin) => !isLibrary(packageName(pin)))) {
    const successor = await archives.inTesting(packageName(file));
    if (successor !== undefined) packages.set(packageName(successor), successor);
    else if (vanished.includes(file)) throw missingPackageError(file, archives);
    else keptPins.push(file);
  }

  const installedVersions = new Map(installed.map((file) => [packageName(file), packageVersion(file)]));
  for (const file of packages.values()) {
    for (const name of neededLibraries(file)) {
      const installedVersion = installedVersions.get(name);
      const minimumVersion = file.minimumVersions.get(name) ?? '0';
      if (installedVersion !== undefined && compareVersions(installedVersion, minimumVersion) >= 0) continue;
      const library = (await archives.inTesting(name)) ?? (await archives.successor(name, { fromTesting: false }));
      if (library !== undefined) packages.set(packageName(library), library);
    }
  }
  return [...keptPins, ...packages.values()];
}

/**
 * Returns the files that take the place of a group's pins, of which `vanished` cannot be downloaded. The other pins are
 * replaced too, because a new program can need a newer version of a library.
 */
export async function resolveGroup(
  group: PinnedGroup,
  vanished: readonly DebianFile[],
  archives: DebianArchives,
  sources: PackageSources,
): Promise<readonly DebianFile[]> {
  if (group.hasOwnLibraries === true) return resolveWithOwnLibraries(group, vanished, archives);

  const { pinned, installed } = group;
  // The successors in Debian's next release are new upstream versions, so they are taken only if necessary.
  // No other package has to match kubectl.
  const replacesTesting = vanished.some((file) => file.suite === testingSuite && packageName(file) !== 'kubectl');
  const successors = new Map<string, SuitePackage>();
  const keptPins: DebianFile[] = [];
  const unlistedPins: DebianFile[] = [];
  for (const file of pinned) {
    const fromTesting = file.suite === testingSuite;
    if (fromTesting && !replacesTesting && !vanished.includes(file)) {
      keptPins.push(file);
      continue;
    }
    const successor = await archives.successor(packageName(file), { fromTesting });
    const isOlder = successor !== undefined && compareVersions(packageVersion(successor), packageVersion(file)) < 0;
    if (successor === undefined) {
      unlistedPins.push(file);
    } else if (isOlder && !vanished.includes(file)) {
      keptPins.push(file);
    } else {
      if (isOlder && file.suite !== undefined) reportDowngrade(file, successor, sources);
      successors.set(packageName(successor), successor);
    }
  }

  // The root filesystem is its own base, and its pins are not installed yet.
  const pinnedNames = new Set(pinned.map(packageName));
  const base = installed?.filter((file) => !pinnedNames.has(packageName(file)));
  const missingNames =
    base && (await addLibraries(successors, new Set([...base, ...keptPins].map(packageName)), archives));
  for (const file of unlistedPins) {
    const name = packageName(file);
    const isObsolete = isLibrary(name) && missingNames?.has(name) === false;
    if (isObsolete) continue;
    if (vanished.includes(file)) throw missingPackageError(file, archives);
    keptPins.push(file);
  }
  return [...keptPins, ...successors.values()];
}
