import { minorOf, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { KindRow } from '../../generated/schema-types.ts';
import { groupVersion } from '../contracts/stored-resources.ts';

/** An API that a later release may remove. */
export interface Deprecation {
  /** The warning that every request gets. */
  readonly warning: string;
  /** The first Kubernetes release without it, "1.38"; '' if none has been named. */
  readonly removedRelease: string;
}

/** Returns undefined for a built-in API that is not deprecated in this version. */
export function deprecationOf(
  { group, version, kind, deprecation }: KindRow,
  kubernetesVersion: KubernetesVersion,
): Deprecation | undefined {
  if (deprecation === undefined || minorOf(deprecation.since) > minorOf(kubernetesVersion)) return undefined;
  const { since, removed, replacement } = deprecation;
  const until = removed === undefined ? '' : `, unavailable in v${removed}+`;
  const instead =
    replacement === undefined ? '' : `; use ${groupVersion(replacement[0], replacement[1])} ${replacement[2]}`;
  return {
    warning: `${groupVersion(group, version)} ${kind} is deprecated in v${since}+${until}${instead}`,
    removedRelease: removed ?? '',
  };
}
