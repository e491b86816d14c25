import {
  findKubernetesVersion,
  unrecordedVersion,
  versionRangeText,
  type KubernetesVersion,
} from '../kubernetes-version.ts';

/** The values of --emulated-version, for help text. */
export const emulatedVersionsText: string = `${versionRangeText}. Defaults to ${unrecordedVersion}.`;

/** Returns the flags that make a component run as this version. */
export function emulatedVersionFlags(version: KubernetesVersion): readonly string[] {
  return [`--emulated-version=${version}`];
}

/** Returns the version that a command line or a static pod manifest selects. */
export function emulatedVersionIn(text: string): KubernetesVersion {
  const flag = /--emulated-version=(?:kube=)?v?([\d.]+)/.exec(text)?.[1];
  return findKubernetesVersion(flag ?? '') ?? unrecordedVersion;
}
