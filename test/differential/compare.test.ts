import { compare } from './compare.ts';
import { knownDifference } from './known-differences.ts';
import { minimize } from './minimize.ts';
import { post, type Answer, type Step } from './step.ts';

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
  [invalid, answer(403), []],
  [answer(500), pod('a'), []],
])('the signatures of comparison %#', (upstream, coxswain, signatures) => {
  expect(compare(step, { upstream, coxswain }).map(({ signature }) => signature)).toEqual(signatures);
});

test('a known difference needs its steps', () => {
  const difference = { signature: 'returns Lease with no spec.renewTime', detail: '' };
  expect(knownDifference(difference, [step])).toBeUndefined();
  expect(knownDifference(difference, [post('/', { renewTime: '0001-01-01T00:00:00Z' })])).toBeDefined();
});

test('minimizing keeps only the steps and fields that cause the difference', async () => {
  const steps = [post('/a', { spec: { other: 1 } }), post('/b', { spec: { list: [1, 2, { cause: 1, other: 2 }] } })];
  const differs = (some: readonly Step[]): Promise<boolean> => Promise.resolve(JSON.stringify(some).includes('cause'));
  expect(await minimize(steps, 20, differs)).toEqual([post('/b', { spec: { list: [{ cause: 1 }] } })]);
});
