import { forms, type Form, type FormName, type Place } from './requests.ts';

interface Difference {
  readonly reason: string;
  readonly path?: RegExp;
  readonly upgrades?: boolean;
  readonly real: string;
  readonly own: string;
}

/** The intentional differences from kube-apiserver 1.34.3. */
const differences: readonly Difference[] = [
  {
    reason: 'since 1.35 the streams of a pod need the verb create, also as a WebSocket',
    path: /\/pods\/x\/(?:exec|attach|portforward)$/,
    real: 'a',
    own: 'd',
  },
  {
    reason: 'since 1.35 nodes may write events of events.k8s.io',
    path: /^\/apis\/events\.k8s\.io\//,
    real: 'd',
    own: 'amn',
  },
  {
    reason: 'an upgrade request for a path without a stream is rejected; upstream ignores the upgrade',
    upgrades: true,
    real: 'a',
    own: 'm',
  },
  {
    reason: 'watches of custom objects are opened by GET only',
    path: /^\/apis\/rights\.example\.com\/v1\/watch\//,
    real: 'a',
    own: 'm',
  },
  {
    reason: 'nothing is below a subresource of a custom object; upstream ignores the rest of the path',
    path: /^\/apis\/rights\.example\.com\/.*\/more$/,
    real: 'am',
    own: 'n',
  },
];

/** Returns the reason for a known difference from upstream. */
export function knownDifference({ path }: Place, name: FormName, real: string, own: string): string | undefined {
  const form: Form = forms[name];
  return differences.find(
    (one) =>
      one.real.includes(real) &&
      one.own.includes(own) &&
      (one.path === undefined || one.path.test(path)) &&
      (one.upgrades !== true || form.upgrade !== undefined),
  )?.reason;
}
