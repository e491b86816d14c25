import { timeOffsets } from './chosen-values.ts';
import { compare } from './compare.ts';
import { Findings } from './findings.ts';
import { knownDifference } from './known-differences.ts';
import { minimize } from './minimize.ts';
import { post, type Answer, type Step } from './step.ts';

const version = '1.34';

const step = post('/api/v1/namespaces/plain/pods', { metadata: { name: 'a' } });
const answer = (status: number, body: object = {}): Answer => ({ status, text: JSON.stringify(body) });
const invalid = answer(422, { details: { causes: [{ field: 'spec.initContainers[1].name', message: 'Bad: "x"' }] } });
const pod = (image: string): Answer => answer(201, { kind: 'Pod', spec: { containers: [{ image }] } });

test.each([
  [invalid, pod('a'), ['accepts 422 spec.containers.name: Bad: ""']],
  [pod('a'), invalid, ['rejects 422 spec.containers.name: Bad: ""']],
  [invalid, answer(500, { message: 'oops' }), ['fails 500 : oops']],
  [pod('a'), pod('b'), ['returns Pod with other spec.containers.image']],
  [pod('a'), pod('a'), []],
  [invalid, answer(422), []],
  [invalid, answer(403, { message: 'no' }), ['responds instead of 422 with 403 : no']],
  [answer(500), pod('a'), []],
])('the signatures of comparison %#', (upstream, coxswain, signatures) => {
  expect(compare(step, { upstream, coxswain }).map(({ signature }) => signature)).toEqual(signatures);
});

test('a known difference needs its steps', () => {
  const difference = {
    signature: 'returns Lease with no spec.renewTime',
    detail: '.body.spec.renewTime: nothing, but upstream has null',
  };
  expect(knownDifference(difference, { version, steps: [step] })).toBeUndefined();
  expect(
    knownDifference(difference, { version, steps: [post('/', { renewTime: '0001-01-01T00:00:00Z' })] }),
  ).toBeDefined();
});

test('a zero time explains no other field', () => {
  const steps = [post('/', { renewTime: '0001-01-01T00:00:00Z' }), step];
  for (const field of ['metadata.generation', 'spec.taints', 'metadata.deletionTimestamp']) {
    expect(
      knownDifference(
        { signature: `returns Node with other ${field}`, detail: `${field}: 1, but upstream has 2` },
        { version, steps },
      ),
    ).toBeUndefined();
  }
});

test.each([true, false])('a missing write is known only if it changes nothing: %s', (isUnchanged) => {
  const upstream = { ...pod('a'), isWritten: true, isUnchanged };
  const differences = compare(step, { upstream, coxswain: { ...pod('a'), isWritten: false } });
  expect(differences.map((each) => knownDifference(each, { version, steps: [step] }) !== undefined)).toEqual([
    isUnchanged,
  ]);
});

test("a time in the future must be as far away as upstream's", () => {
  const nowMs = Date.parse('2030-01-01T00:01:00Z');
  const deletedAt = (time: string): Answer => ({
    ...pod('a'),
    offsetsSeconds: timeOffsets(JSON.stringify({ deletionTimestamp: `2030-01-01T${time}Z` }), nowMs - 60_000, nowMs),
  });
  const upstream = deletedAt('00:01:30');
  expect(compare(step, { upstream, coxswain: deletedAt('00:01:31') })).toEqual([]);
  expect(compare(step, { upstream, coxswain: deletedAt('00:01:00') })).toMatchObject([
    { signature: 'returns another time in deletionTimestamp' },
  ]);
});

test('a stored CRD is compared without its status', () => {
  const definition = (scope: string, status: object): Answer =>
    answer(201, { kind: 'CustomResourceDefinition', metadata: {}, spec: { scope }, status });
  const upstream = definition('Cluster', { storedVersions: ['v1'] });
  expect(compare(step, { upstream, coxswain: definition('Cluster', {}) })).toEqual([]);
  expect(compare(step, { upstream, coxswain: definition('Namespaced', {}) })).toHaveLength(1);
});

test.each([
  [{ requests: 100, accepted: 60, failed: 1, histories: 10 }, 0],
  [{ requests: 100, accepted: 60, failed: 30, histories: 10 }, 1],
  [{ requests: 100, accepted: 5, failed: 0, histories: 10 }, 1],
  [{ requests: 100, accepted: 60, failed: 0, histories: 0 }, 1],
  [{ requests: 100, accepted: 60, failed: 0, histories: 10, unrepeatable: ['a', 'b', 'c'] }, 1],
])('a run with %j has %i blind spots', (counts, spots) => {
  expect(Object.assign(new Findings(version, () => undefined), counts).blindSpots(true)).toHaveLength(spots);
});

test('minimizing keeps only the steps and fields that cause the difference', async () => {
  const steps = [post('/a', { spec: { other: 1 } }), post('/b', { spec: { list: [1, 2, { cause: 1, other: 2 }] } })];
  const differs = (some: readonly Step[]): Promise<boolean> => Promise.resolve(JSON.stringify(some).includes('cause'));
  expect(await minimize(steps, 20, differs)).toEqual([post('/b', { spec: { list: [{ cause: 1 }] } })]);
});

test('a difference that only 1.34 has is new in a later version', () => {
  const difference = { signature: 'rejects 422 spec.property: Invalid value', detail: 'must be with format int32' };
  expect(knownDifference(difference, { version: '1.34', steps: [] })).toBeDefined();
  expect(knownDifference(difference, { version: '1.38', steps: [] })).toBeUndefined();
});
