import { minorOf } from '../../pkg/base/kubernetes-version.ts';
import type { Deprecation, TypeRow } from '../../pkg/generated/schema-types.ts';

/** The deprecation policy gives a beta API this many minor versions before its deprecation, and after it. */
const betaVersions = 3;

const later = (release: string): string => `1.${minorOf(release) + betaVersions}`;

/** Returns undefined for an API whose deprecation is neither declared nor implied by its being beta. */
export function deprecationOfLifecycle(lifecycle: TypeRow['lifecycle'], apiVersion: string): Deprecation | undefined {
  const { introduced, deprecated, removed, replacement } = lifecycle ?? {};
  const isBeta = apiVersion.includes('beta');
  const since = deprecated ?? (isBeta && introduced !== undefined ? later(introduced) : undefined);
  if (since === undefined) return undefined;
  const removal = removed ?? (isBeta ? later(since) : undefined);
  return { since, ...(removal !== undefined && { removed: removal }), ...(replacement && { replacement }) };
}
