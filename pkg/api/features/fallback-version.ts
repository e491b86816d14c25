/** Keeps requests working that were written when the default version was 1.36, and that name no version. */
import { errorMessage } from '../../base/errors.ts';
import { unrecordedVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { kinds } from '../../generated/schema.ts';
import { rowsIn } from '../../generated/versioned-schema.ts';
import { readFeatures } from './read-features.ts';
import { type FlagValue, pairsOfFlag } from './supported-gates.ts';

export interface VersionChoice {
  readonly version: KubernetesVersion;
  /** Says why the version is not the default. */
  readonly notice?: string;
}

function servesApi(version: KubernetesVersion, groupVersion: string): boolean {
  return rowsIn(kinds, version).some((row) => `${row.group}/${row.version}` === groupVersion);
}

/** Throws for a gate that the version rejects, and for a requested API that it no longer has. */
function checkFlags(flags: readonly FlagValue[], version: KubernetesVersion): void {
  readFeatures(pairsOfFlag(flags, 'feature-gates'), version);
  for (const [api, value] of pairsOfFlag(flags, 'runtime-config')) {
    if (value !== 'false' && servesApi(unrecordedVersion, api) && !servesApi(version, api)) {
      throw new Error(`it no longer has the API ${api}`);
    }
  }
}

/**
 * Returns the default version, unless only 1.36 accepts the components' flags and passes `check`. If both reject the
 * request, the result is the default, so that the caller reports that version's error.
 */
export function chooseVersion(
  defaultVersion: KubernetesVersion,
  flags: readonly FlagValue[],
  check: (version: KubernetesVersion) => unknown = () => undefined,
): VersionChoice {
  const objectionOf = (version: KubernetesVersion): string | undefined => {
    try {
      checkFlags(flags, version);
      check(version);
      return undefined;
    } catch (err) {
      return errorMessage(err);
    }
  };
  const objection = objectionOf(defaultVersion);
  if (objection === undefined || objectionOf(unrecordedVersion) !== undefined) return { version: defaultVersion };
  return {
    version: unrecordedVersion,
    notice: `using Kubernetes ${unrecordedVersion}, because the default version, ${defaultVersion}, does not accept these settings: ${objection}`,
  };
}
