import type { ApiObject } from '../../../../pkg/client/resource.ts';
import { compareStates, type State } from './compare-states.ts';
import { knownCause } from './known-differences.ts';
import { generateHistories } from './run-histories.ts';
import { View } from './view.ts';

function stateOf(...objects: readonly object[]): State {
  const view = new View('aobbbbbb', {});
  for (const object of objects) view.apply(object as ApiObject, false);
  return view.state();
}

function signatures(upstream: State, coxswain: State): readonly string[] {
  return compareStates(upstream, coxswain).map(({ signature }) => signature);
}

const pod = (name: string, fields: object = {}): object => ({ kind: 'Pod', metadata: { name }, ...fields });
const event = (message: string): object => ({
  kind: 'Event',
  metadata: { name: 'e' },
  involvedObject: { kind: 'Pod', name: 'p' },
  reason: 'Scheduled',
  message,
});

test('generated names do not differ', () => {
  expect(signatures(stateOf(pod('web-bcdfg')), stateOf(pod('web-x2z45')))).toEqual([]);
});

test.each([
  ['metadata.labels.app', (app: string) => ({ metadata: { name: 'p', labels: { app } } })],
  ['spec.hostname', (hostname: string) => ({ spec: { hostname } })],
  ['status.conditions.Ready.message', (message: string) => ({ status: { conditions: [{ type: 'Ready', message }] } })],
])('%s is compared', (path, fieldsWith) => {
  expect(signatures(stateOf(pod('p', fieldsWith('a'))), stateOf(pod('p', fieldsWith('b'))))).toEqual([
    `Pod other ${path}`,
  ]);
});

test('events are compared', () => {
  expect(signatures(stateOf(event('a')), stateOf(event('b')))).toEqual(['event other Pod Scheduled']);
  expect(signatures(stateOf(event('a')), stateOf())).toEqual(['event missing Pod Scheduled']);
});

test('no history excuses a missing pod', () => {
  const differences = compareStates(stateOf(pod('web-bcdfg'), pod('web-x2z45')), stateOf(pod('web-bcdfg')));
  expect(differences).toMatchObject([{ signature: 'Pod missing', isFinal: true }]);
  for (const { steps } of generateHistories(1, 180)) {
    expect(differences.map((difference) => knownCause(difference, steps))).toEqual([undefined]);
  }
});

test('a seed determines its history', () => {
  expect(generateHistories(7, 18)).toEqual(generateHistories(7, 18));
  expect(generateHistories(7, 18)).not.toEqual(generateHistories(8, 18));
});
