import type { CheckOptions } from './check-options.ts';
import { type Plan, selectPlans } from './plans.ts';

const write = { write: 'create services/a', occurrence: 1, status: 504 } as const;
const plans: readonly Plan[] = [
  ...(['crash', 'lose', 'refuse'] as const).map((kind) => ({
    id: `${kind} 01 ${write.write}`,
    fault: { kind, ...write },
  })),
  { id: 'skip 01', fault: { kind: 'skip' } as const },
].map((plan) => ({ ...plan, step: 1, description: '' }));

const selected = (only: readonly string[], faults?: CheckOptions['faults']): string =>
  selectPlans(plans, { only, faults })
    .map(({ fault }) => fault.kind)
    .join(' ');

test('--only selects among the plans of --faults', () => {
  expect(selected(['create services'], ['crash', 'lose'])).toBe('crash lose');
  expect(() => selected(['refuse 01'], ['crash'])).toThrow('matches only faults that --faults does not select: refuse');
  expect(() => selected(['01'], [])).toThrow('does not select');
});

test('without --faults, an optional fault runs only if --only names it', () => {
  expect(selected([])).toBe('crash lose refuse');
  expect(selected(['01'])).toBe('crash lose refuse');
  expect(selected(['skip 01'])).toBe('skip');
});
