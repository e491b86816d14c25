import { findKubernetesVersion, unrecordedVersion, type KubernetesVersion } from '../kubernetes-version.ts';

/**
 * Upstream's kubelet and kube-proxy reject --emulated-version. So that they can replace Coxswain's, kubeadm passes the
 * version in this file, next to the kubelet's configuration file, and in this variable of kube-proxy.
 */
export const emulatedVersionFile = 'emulated-version';
export const emulatedVersionVariable = 'COXSWAIN_EMULATED_VERSION';

/** Has the version of a node whose kubelet has no such file: after `kubeadm reset`, and in a quick cluster. */
export const nodeVersionFile = '/var/lib/coxswain/kubernetes-version';

/** Returns the flags that make a component run as this version. */
export function emulatedVersionFlags(version: KubernetesVersion): readonly string[] {
  return [`--emulated-version=${version}`];
}

/** Returns the version that a command line or a static pod manifest selects. */
export function emulatedVersionIn(text: string): KubernetesVersion {
  const flag = /--emulated-version=(?:kube=)?v?([\d.]+)/.exec(text)?.[1];
  return findKubernetesVersion(flag ?? '') ?? unrecordedVersion;
}
