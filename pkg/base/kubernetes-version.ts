/** The Kubernetes versions that this build can run as. All other code takes its version numbers from here. */

/** Oldest first. */
export const kubernetesVersions = ['1.34', '1.35', '1.36', '1.37', '1.38'] as const;

export type KubernetesVersion = (typeof kubernetesVersions)[number];

/**
 * The version of a new cluster or control plane for which none is requested. Only programs and the libraries' entry
 * points use it, and never for a cluster that exists.
 */
export const defaultKubernetesVersion: KubernetesVersion = '1.38';

export const oldestKubernetesVersion: KubernetesVersion = kubernetesVersions[0];

export const newestKubernetesVersion: KubernetesVersion = kubernetesVersions.at(-1) ?? oldestKubernetesVersion;

/**
 * The version of saved files, stored data and components' command lines that name none. Releases up to 2.2.0 omitted
 * this version, so it never changes.
 */
export const unrecordedVersion: KubernetesVersion = '1.36';

const patchReleases: Readonly<Record<KubernetesVersion, number>> = {
  '1.34': 3,
  '1.35': 6,
  '1.36': 2,
  '1.37': 0,
  '1.38': 0,
};

/** Returns the upstream release that a version follows, as /version reports it: `vMAJOR.MINOR.PATCH`. */
export function gitVersionOf(version: KubernetesVersion): string {
  return `v${version}.${patchReleases[version]}`;
}

export const defaultGitVersion: string = gitVersionOf(defaultKubernetesVersion);

/** The tag of Coxswain's own images for what does not depend on the Kubernetes version, such as the VPA add-on. */
export const unversionedImageTag = 'current';

/** Releases up to 2.3.0 gave this tag to their images for every version, and existing manifests name it. */
export const formerImageTag = '1.36.0';

/** Returns the minor number of any `MAJOR.MINOR` version. */
export function minorOf(version: string): number {
  return Number(version.slice(version.indexOf('.') + 1));
}

/** Returns the oldest version whose components a version works with, as `MAJOR.MINOR`. */
export function minCompatibilityVersionOf(version: KubernetesVersion): string {
  return `1.${minorOf(version) - 1}`;
}

export function isAtLeast(version: KubernetesVersion, minimum: KubernetesVersion): boolean {
  return minorOf(version) >= minorOf(minimum);
}

/** Returns the versions that lead from one version to another, one minor version at a time, ending with `to`. */
export function versionSteps(from: KubernetesVersion, to: KubernetesVersion): readonly KubernetesVersion[] {
  const ordered = isAtLeast(to, from) ? kubernetesVersions : kubernetesVersions.toReversed();
  return from === to ? [to] : ordered.slice(ordered.indexOf(from) + 1, ordered.indexOf(to) + 1);
}

/** The supported versions, for help text and errors. */
export const versionRangeText = `${oldestKubernetesVersion} to ${newestKubernetesVersion}`;

/** Returns `MAJOR.MINOR` of a text such as 1.35, v1.35.4, 1.35.x, v1.35.0-rc.1 or v1.35.1+k3s1. */
export function majorMinorOf(text: string): string | undefined {
  return /^v?(\d+\.\d+)(?:\.(?:[x*]|\d+(?:[-+][\w.+-]+)?))?$/.exec(text)?.[1];
}

/** Accepts what `majorMinorOf` does. Returns undefined for an unsupported version. */
export function findKubernetesVersion(text: string): KubernetesVersion | undefined {
  const majorMinor = majorMinorOf(text);
  return kubernetesVersions.find((version) => version === majorMinor);
}

/** Returns the supported version that is closest to any `MAJOR.MINOR` version. */
export function nearestKubernetesVersion(majorMinor: string): KubernetesVersion {
  const major = Number.parseInt(majorMinor, 10);
  if (major !== 1) return major < 1 ? oldestKubernetesVersion : newestKubernetesVersion;
  return kubernetesVersions.findLast((version) => minorOf(version) <= minorOf(majorMinor)) ?? oldestKubernetesVersion;
}
