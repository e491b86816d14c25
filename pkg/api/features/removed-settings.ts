/** Explains the failure of a request that names no version, and whose settings the default version no longer has. */
import { errorMessage } from '../../base/errors.ts';
import { isAtLeast, kubernetesVersions, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError } from '../../base/option-error.ts';
import { kinds } from '../../generated/schema.ts';
import { rowsIn } from '../../generated/versioned-schema.ts';
import { readFeatures } from './read-features.ts';
import { type FlagValue, pairsOfFlag } from './supported-gates.ts';

export interface VersionedSettings {
  /** The flags of the components. */
  readonly flags: readonly FlagValue[];
  /** Throws for other settings that a version rejects. */
  readonly check?: (version: KubernetesVersion) => unknown;
  /** Returns the words by which the user selects a version. */
  readonly selection: (version: KubernetesVersion) => string;
}

function servesApi(version: KubernetesVersion, groupVersion: string): boolean {
  return rowsIn(kinds, version).some((row) => `${row.group}/${row.version}` === groupVersion);
}

function versionsBefore(version: KubernetesVersion): readonly KubernetesVersion[] {
  return kubernetesVersions.filter((other) => !isAtLeast(other, version));
}

/** Returns the first API that the flags turn on, and that only earlier versions have. */
export function removedApi(flags: readonly FlagValue[], version: KubernetesVersion): string | undefined {
  for (const [api, value] of pairsOfFlag(flags, 'runtime-config')) {
    const isRemoved = !servesApi(version, api) && versionsBefore(version).some((earlier) => servesApi(earlier, api));
    if (value !== 'false' && isRemoved) return api;
  }
  return undefined;
}

/** Returns why a version rejects the settings, if it does. */
function objection({ flags, check }: VersionedSettings, version: KubernetesVersion): string | undefined {
  const api = removedApi(flags, version);
  if (api !== undefined) return `Kubernetes ${version} no longer has the API ${api}`;
  try {
    readFeatures(pairsOfFlag(flags, 'feature-gates'), version);
    check?.(version);
    return undefined;
  } catch (err) {
    return errorMessage(err);
  }
}

/** Throws if only an earlier version accepts the settings, and names the newest one. Other errors are the caller's. */
export function rejectRemovedSettings(settings: VersionedSettings, version: KubernetesVersion): void {
  const problem = objection(settings, version);
  if (problem === undefined) return;
  const accepting = versionsBefore(version).findLast((earlier) => objection(settings, earlier) === undefined);
  if (accepting === undefined) return;
  const fix = `change the setting, or select Kubernetes ${accepting}, which accepts it, with ${settings.selection(accepting)}`;
  throw new OptionError(`${problem.replace(/\.$/, '')}; ${fix}`);
}
