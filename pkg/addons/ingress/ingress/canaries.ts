import type { Backend, Match, Target } from '../model.ts';
import type { Canary } from './annotations.ts';

export interface Split {
  readonly conditions: Omit<Match, 'path'>;
  readonly targets: readonly Target[];
}

/** Makes a backend tell the client which side of the split it is on. */
function withSideCookie(backend: Backend, name: string, value: string): Backend {
  const cookie = `${name}=${value}; Path=/; HttpOnly`;
  const actions = backend.actions ?? [];
  return {
    ...backend,
    actions: [...actions, { kind: 'add-header', on: 'response', name: 'Set-Cookie', value: cookie }],
  };
}

/** Returns how requests are divided, in order of precedence: by session, by header, by cookie, and by weight. */
export function canarySplits(settings: Canary, stableBackend: Backend, canaryBackend: Backend): readonly Split[] {
  const { weight, totalWeight, header, headerValue, cookie, isSticky } = settings;
  const session = isSticky && stableBackend.stickyCookie ? `${stableBackend.stickyCookie.name}-canary` : undefined;
  const stable = session === undefined ? stableBackend : withSideCookie(stableBackend, session, 'never');
  const canary = session === undefined ? canaryBackend : withSideCookie(canaryBackend, session, 'always');
  const bySwitch = (field: 'headers' | 'cookies', name: string | undefined): readonly Split[] =>
    Object.entries(name === undefined ? {} : { always: canary, never: stable }).map(([value, backend]) => ({
      conditions: { [field]: [{ kind: 'exact', name, value }] },
      targets: [{ weight: 1, backend }],
    }));
  const byHeader: readonly Split[] =
    header === undefined || headerValue === undefined
      ? bySwitch('headers', header)
      : [{ conditions: { headers: [{ ...headerValue, name: header }] }, targets: [{ weight: 1, backend: canary }] }];
  const weighted = [
    { weight, backend: canary },
    { weight: totalWeight - weight, backend: stable },
  ];
  return [
    ...bySwitch('cookies', session),
    ...byHeader,
    ...bySwitch('cookies', cookie),
    { conditions: {}, targets: weighted },
  ];
}
