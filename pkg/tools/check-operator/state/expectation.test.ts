import { randomUUID } from 'node:crypto';
import type { JsonObject } from '../../../base/json.ts';
import { stateOf } from '../testing/state-of.ts';
import type { State } from './capture.ts';
import { Expectation } from './expectation.ts';
import { Naming } from './naming.ts';

const app = (name: string, fields: JsonObject = {}, uid = randomUUID()): JsonObject => ({
  apiVersion: 'example.com/v1',
  kind: 'App',
  metadata: { namespace: 'default', name, uid, generation: 2 },
  ...fields,
});

/** Returns the objects after each step. Each call must produce new random values. */
type Run = () => readonly (readonly JsonObject[])[];

/** Compares the last step of `faulty` with three runs of `reference`. */
function differences(reference: Run, faulty: Run, ...ignore: readonly string[]): readonly string[] {
  const statesOf = (run: Run): readonly State[] => run().map((objects) => stateOf(objects, ignore));
  const runs = [reference, reference, reference].map(statesOf);
  const naming = new Naming(runs.map((states) => states.flatMap(({ objects }) => objects.map(({ id }) => id))));
  const states = statesOf(faulty);
  const last = states.at(-1) ?? { objects: [], commands: [] };
  return new Expectation(runs, naming).compare(states.length - 1, last, states.at(-2)).map(({ message }) => message);
}

test('random values, names and map keys, times and the order of lists are not differences', () => {
  let calls = 0;
  const run: Run = () => {
    const isLast = ++calls === 4;
    const status = {
      at: isLast ? '2026-01-02T00:00:00Z' : '2026-01-01T00:00:00Z',
      members: isLast ? ['b', 'a'] : ['a', 'b'],
    };
    return [[app(`backup-${randomUUID()}`, { spec: { key: randomUUID(), jobs: { [randomUUID()]: 1 } }, status })]];
  };
  expect(differences(run, run)).toEqual([]);
});

test('finds a changed field, unless it is ignored', () => {
  const sized =
    (size: number): Run =>
    () => [[app('a', { spec: { size } })]];
  expect(differences(sized(1), sized(2))).toEqual(['App default/a: spec.size is "2", expected "1"']);
  for (const rule of ['App:spec', 'app/a:.spec.size', '*:*.size', 'App'])
    expect(differences(sized(1), sized(2), rule)).toEqual([]);
  expect(differences(sized(1), sized(2), 'App/b', 'App:spec.si')).toHaveLength(1);
});

test('finds an object that was recreated, or that should have been', () => {
  const kept: Run = () => Array(2).fill([app('a')]);
  const recreated: Run = () => [[app('a')], [app('a')]];
  expect(differences(kept, recreated)).toEqual(['App default/a was deleted and recreated']);
  expect(differences(recreated, kept)).toEqual(['App default/a was not replaced']);
});

test('finds two copies of a random value that no longer match', () => {
  const pair = (key: string, copy = key): ReturnType<Run> => [
    [app('a', { spec: { key } }), app('b', { spec: { key: copy } })],
  ];
  expect(
    differences(
      () => pair(randomUUID()),
      () => pair(randomUUID(), randomUUID()),
    ),
  ).toEqual(['App default/b: spec.key does not match App default/a spec.key']);
});

test('finds a status that is out of date', () => {
  const observed =
    (observedGeneration: number): Run =>
    () => [[app('a', { status: { observedGeneration } })]];
  expect(differences(observed(2), observed(1))).toEqual([
    'App default/a: status.observedGeneration is "outdated", expected "current"',
  ]);
});

const annotated =
  (annotations: JsonObject, fields: JsonObject = {}): Run =>
  () => [[app('a', { metadata: { namespace: 'default', name: 'a', annotations }, ...fields })]];

test('a long value is shown at its difference', () => {
  const configured =
    (value: string): Run =>
    () => [[app('a', { spec: { config: `${'a=1;'.repeat(50)}size=${value};${'b=2;'.repeat(50)}` } })]];
  expect(differences(configured('small'), configured('large'))).toEqual([
    expect.stringMatching(/ is \.\.\..{20,}size=large;.*\.\.\., expected \.\.\..{20,}size=small;.*\.\.\.$/),
  ]);
});

test('an annotation that holds JSON is compared as JSON', () => {
  const reference = annotated({ config: '{"a":1,"b":{"c":2}}' });
  expect(differences(reference, annotated({ config: '{ "b": {"c": 2}, "a": 1 }' }))).toEqual([]);
  expect(differences(reference, annotated({ config: '{"a":1,"b":{"c":3}}' }))).toEqual([
    'App default/a: metadata.annotations.config.b.c is "3", expected "2"',
  ]);
  expect(differences(annotated({ config: '{a' }), annotated({ config: '{b' }))).toHaveLength(1);
});

test.each([
  ['deploy.razee.io/last-applied-configuration', 0],
  ['banzaicloud.com/last-applied', 0],
  ['kopf.zalando.org/create_fn', 0],
  ['example.com/last-handled-configuration', 0],
  ['marked.example.com/create_fn', 0],
  ['example.com/create_fn', 1],
  ['example.com/last-applied-password-version', 1],
])('a change of the annotation %s makes %i differences', (key, count) => {
  const run = (retries: number): Run =>
    annotated(
      { [key]: JSON.stringify({ retries }), 'marked.example.com/kopf-managed': 'yes' },
      { status: { kopf: { progress: { retries } } } },
    );
  expect(differences(run(1), run(2))).toHaveLength(count);
});
