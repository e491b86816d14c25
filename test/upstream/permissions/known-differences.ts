import { findKnown, type KnownDifference } from '../known-difference.ts';
import { forms, type Form, type FormName, type Place } from './requests.ts';

/** A request, and the letters of upstream's and of Coxswain's verdict. */
export interface Verdicts {
  readonly path: string;
  readonly isUpgrade: boolean;
  readonly real: string;
  readonly own: string;
}

/** `real` and `own` list the letters that match. */
interface Patterns {
  readonly path?: RegExp;
  readonly upgrades?: true;
  readonly real: string;
  readonly own: string;
}

function matches(patterns: Patterns): (verdicts: Verdicts) => boolean {
  return ({ path, isUpgrade, real, own }) =>
    patterns.real.includes(real) &&
    patterns.own.includes(own) &&
    (patterns.path?.test(path) ?? true) &&
    (patterns.upgrades !== true || isUpgrade);
}

/** The intentional differences from kube-apiserver 1.34.3. */
export const knownDifferences: readonly KnownDifference<Verdicts>[] = [
  {
    reason: 'since 1.35 the streams of a pod need the verb create, also as a WebSocket',
    applies: matches({ path: /\/pods\/x\/(?:exec|attach|portforward)$/, real: 'a', own: 'd' }),
  },
  {
    reason: 'since 1.35 nodes may write events of events.k8s.io',
    applies: matches({ path: /^\/apis\/events\.k8s\.io\//, real: 'd', own: 'amn' }),
  },
  {
    reason: 'an upgrade request for a path without a stream is rejected; upstream ignores the upgrade',
    applies: matches({ upgrades: true, real: 'a', own: 'm' }),
  },
  {
    reason: 'watches of custom objects are opened by GET only',
    applies: matches({ path: /^\/apis\/rights\.example\.com\/v1\/watch\//, real: 'a', own: 'm' }),
  },
  {
    reason: 'nothing is below a subresource of a custom object; upstream ignores the rest of the path',
    applies: matches({ path: /^\/apis\/rights\.example\.com\/.*\/more$/, real: 'am', own: 'n' }),
  },
];

/** Returns the reason for a known difference from upstream. */
export function knownDifference({ path }: Place, name: FormName, real: string, own: string): string | undefined {
  const form: Form = forms[name];
  return findKnown(knownDifferences, { path, isUpgrade: form.upgrade !== undefined, real, own })?.reason;
}
