import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { TraceEvent } from '../../../base/tracing/step.ts';
import { History, type NewChange } from '../../history/history.ts';
import { Steps } from '../../history/steps.ts';
import { changedFields } from './changed-fields.ts';
import { traceRoots, traceChange, type Trace } from './trace.ts';
import { spansOf } from './trace-spans.ts';

/** A recording of a Deployment that was created, exposed, scaled, updated and deleted. */
const recorded = JSON.parse(readFileSync(path.join(import.meta.dirname, 'testdata/rollout.json'), 'utf8')) as {
  readonly changes: readonly NewChange[];
  readonly news: readonly TraceEvent[];
};

interface Loaded {
  readonly history: History;
  readonly steps: Steps;
}

function load({ hasSteps }: { readonly hasSteps: boolean }): Loaded {
  const history = new History();
  const steps = new Steps();
  for (const change of recorded.changes) history.add(change);
  if (hasSteps)
    for (const one of recorded.news) {
      if ('write' in one) history.addWriter(one.write);
      else steps.add(one.step);
    }
  return { history, steps };
}

const legsOf = ({ writes }: Trace): readonly string[] =>
  writes.map(
    ({ change }) => `${change.author.name || change.author.role} ${change.verb} ${change.id.split('/')[0] ?? ''}`,
  );

const changeAt = ({ history }: Loaded, revision: number) => {
  const change = history.changes.find((one) => one.revision === revision);
  if (change === undefined) throw new Error(`no change ${revision}`);
  return change;
};

const made = [
  'Deployment controller update replicasets.apps',
  'ReplicaSet controller create pods',
  'Scheduler update pods',
  'node-3 update pods',
  'EndpointSlice controller update endpointslices.discovery.k8s.io',
];

describe.each([{ hasSteps: true }, { hasSteps: false }])(
  'a recorded cluster, with steps: $hasSteps',
  ({ hasSteps }) => {
    const loaded = load({ hasSteps });
    const journeyOf = (revision: number, pod?: string): Trace =>
      traceChange(loaded.history.changes, changeAt(loaded, revision), loaded.steps, pod);

    test('traces a scale-up to a pod that receives traffic', () => {
      const { pods, pod, writes } = journeyOf(247);
      expect(
        legsOf({ pods, writes })
          .slice(1)
          .map((write) => write.replace(/node-\d/, 'node-3')),
      ).toEqual(made);
      expect(pods).toHaveLength(2);
      expect(pod).toBe(pods[0]);
      expect(journeyOf(247, pods[1]).pod).toBe(pods[1]);
    });

    test('every write follows its cause', () => {
      const { writes } = journeyOf(274);
      expect(
        writes.slice(1).every(({ change, cause: cause }) => cause !== undefined && cause.revision < change.revision),
      ).toBe(true);
    });

    test('traces a Service to its EndpointSlice', () => {
      expect(legsOf(journeyOf(243)).slice(1)).toEqual([
        'EndpointSlice controller create endpointslices.discovery.k8s.io',
      ]);
    });

    test('traces a deletion to the removal of a pod', () => {
      const { writes } = journeyOf(361);
      expect(writes.map(({ change }) => change.id.split('/')[0])).toEqual([
        'deployments.apps',
        'replicasets.apps',
        'pods',
        'endpointslices.discovery.k8s.io',
        'pods',
      ]);
      expect(writes.at(-1)?.change.verb).toBe('delete');
    });
  },
);

test('user changes are trace roots, including deletions whose writer the server reports', () => {
  const { history } = load({ hasSteps: true });
  expect(traceRoots(history.changes).map(({ revision, author }) => `${revision} ${author.name}`)).toEqual(
    [224, 243, 247, 274, 361].map((revision) => `${revision} kubernetes-admin`),
  );
});

test('a span has a duration only if its component reports one', () => {
  const withSteps = load({ hasSteps: true });
  const spans = (loaded: Loaded, isExact = () => true) =>
    spansOf(traceChange(loaded.history.changes, changeAt(loaded, 247), loaded.steps), loaded.steps, isExact).map(
      ({ kind, isMeasured, ms }) => `${kind} ${isMeasured ? 'measured' : ms === undefined ? 'unknown' : 'between'}`,
    );
  expect(spans(withSteps).slice(0, 6)).toEqual([
    'actor unknown',
    'server measured',
    'store measured',
    'actor measured',
    'server measured',
    'store measured',
  ]);
  expect(new Set(spans(load({ hasSteps: false })))).toEqual(
    new Set(['actor unknown', 'server unknown', 'store unknown', 'actor between']),
  );
  expect(new Set(spans(load({ hasSteps: false }), () => false))).toEqual(
    new Set(['actor unknown', 'server unknown', 'store unknown']),
  );
});

test('changed fields have readable paths, and Secret data is hidden', () => {
  const loaded = load({ hasSteps: true });
  const { before, after } = changeAt(loaded, 274);
  expect(changedFields(before, after).filter(({ path }) => path.startsWith('spec'))).toEqual([
    { path: 'spec.template.spec.containers[nginx].image', before: 'nginx:1.27', after: 'nginx:1.28' },
  ]);
  const secret = (text: string) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'a' },
    data: { password: Buffer.from(text).toString('base64') },
  });
  expect(changedFields(secret('abc'), secret('abcdef'))).toEqual([
    { path: 'data', before: '3 bytes', after: '6 bytes' },
  ]);
});
