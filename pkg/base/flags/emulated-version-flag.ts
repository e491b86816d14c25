import { defaultKubernetesVersion, findKubernetesVersion, type KubernetesVersion } from '../kubernetes-version.ts';

/** Returns the flags that make a component run as this version. The default version needs none. */
export function emulatedVersionFlags(version: KubernetesVersion): readonly string[] {
  return version === defaultKubernetesVersion ? [] : [`--emulated-version=${version}`];
}

/** Returns the version that a command line or a static pod manifest selects. */
export function emulatedVersionIn(text: string): KubernetesVersion {
  const flag = /--emulated-version=(?:kube=)?([\d.]+)/.exec(text)?.[1];
  return findKubernetesVersion(flag ?? '') ?? defaultKubernetesVersion;
}
