import { readFileSync } from 'node:fs';
import { attempt } from './errors.ts';
import { emulatedVersionFile, emulatedVersionVariable, nodeVersionFile } from './flags/emulated-version-flag.ts';
import {
  defaultKubernetesVersion,
  findKubernetesVersion,
  gitVersionOf,
  type KubernetesVersion,
} from './kubernetes-version.ts';

function versionInFile(file: string): KubernetesVersion | undefined {
  return attempt(() => findKubernetesVersion(readFileSync(file, 'utf8').trim()));
}

/**
 * Returns the version that a program reports as its own. One program runs every supported version, so this is the
 * version of the image or the node that it is on.
 */
export function installedVersion(): KubernetesVersion {
  return (
    findKubernetesVersion(process.env[emulatedVersionVariable] ?? '') ??
    versionInFile(`/var/lib/kubelet/${emulatedVersionFile}`) ??
    versionInFile(nodeVersionFile) ??
    defaultKubernetesVersion
  );
}

export function installedGitVersion(): string {
  return gitVersionOf(installedVersion());
}
