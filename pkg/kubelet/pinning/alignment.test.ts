import { alignedNodes, type AlignmentPolicy, alignmentRules } from './alignment.ts';
import { alignmentOptions } from './alignment-options.ts';
import { type Hint, type Hints, hintsFor } from './hints.ts';

/** Hints as bits of NUMA nodes, the preferred ones first. */
const hints = (preferred: readonly number[], others: readonly number[] = []): readonly Hint[] => [
  ...preferred.map((nodes) => ({ nodes, preferred: true })),
  ...others.map((nodes) => ({ nodes, preferred: false })),
];
const either = hints([0b01, 0b10], [0b11]);
const [first, second, both] = [hints([0b01], [0b11]), hints([0b10], [0b11]), hints([0b11])];

/** Returns the NUMA nodes, `any`, or the reason for rejecting the pod. */
function response(policy: AlignmentPolicy, lists: readonly Hints[]): unknown {
  try {
    return alignedNodes(lists, { policy, topology: [0, 1] }) ?? 'any';
  } catch (err) {
    return (err as { readonly reason?: string }).reason;
  }
}

const rejected = 'TopologyAffinityError';
test.each<[string, readonly Hints[], unknown, unknown, unknown]>([
  ['nothing that has a place', [], 'any', 'any', 'any'],
  ['one resource on either node', [either], [0], [0], [0]],
  ['a second one on one node only', [either, second], [1], [1], [1]],
  ['one that does not care', [undefined, second], [1], [1], [1]],
  ['resources on different nodes', [first, second], [0], rejected, rejected],
  ['one that needs both nodes', [both], 'any', 'any', rejected],
  ['one that needs both nodes beside one that does not', [both, either], 'any', rejected, rejected],
  ['one that is used up', [[], either], [0], rejected, rejected],
  ['one that would fit on one node if nothing was in use', [hints([], [0b11])], 'any', rejected, rejected],
])('%s', (_, lists, bestEffort, restricted, single) => {
  expect(response('best-effort', lists)).toEqual(bestEffort);
  expect(response('restricted', lists)).toEqual(restricted);
  expect(response('single-numa-node', lists)).toEqual(single);
  expect(response('none', lists)).toBe('any');
});

test('prefer-closest-numa-nodes chooses the closer pair of nodes', () => {
  const numaNodes = [
    [10, 30, 20],
    [30, 10, 12],
    [20, 12, 10],
  ].map((distances, index) => ({ id: index * 2, distances }));
  const nodes = (options: Readonly<Record<string, string>>): unknown =>
    alignedNodes(
      [hints([0b011, 0b101, 0b110])],
      alignmentRules('restricted', alignmentOptions(options), () => numaNodes),
    );
  expect(nodes({})).toEqual([0, 2]);
  expect(nodes({ 'prefer-closest-numa-nodes': 'true' })).toEqual([2, 4]);
});

test('hosts with many NUMA nodes require an option', () => {
  const numaNodes = Array.from({ length: 9 }, (_, id) => ({ id, distances: [] }));
  const rules = (options: Readonly<Record<string, string>>): unknown =>
    alignmentRules('restricted', alignmentOptions(options), () => numaNodes);
  expect(() => rules({})).toThrow('unsupported on machines with more than 8 NUMA Nodes');
  expect(rules({ 'max-allowable-numa-nodes': '9' })).toMatchObject({ policy: 'restricted' });
  for (const bad of [{ 'max-allowable-numa-nodes': '7' }, { 'max-allowable-numa-nodes': 'all' }, { closest: 'true' }])
    expect(() => rules(bad)).toThrow(Object.keys(bad)[0]);
});

const on = (...nodes: readonly number[]): readonly (readonly number[])[] => nodes.map((node) => [node]);
const sorted = (list: readonly Hint[]): readonly Hint[] => [...list].sort((a, b) => (a.nodes ?? 0) - (b.nodes ?? 0));
test.each([
  ['enough on each node', { count: 2, all: on(0, 0, 4, 4), free: on(0, 0, 4, 4), reusable: [] }, either],
  ['enough on one node', { count: 2, all: on(0, 0, 4, 4), free: on(0, 4, 4), reusable: [] }, second],
  [
    'one node would be enough, but is in use',
    { count: 2, all: on(0, 0, 4, 4), free: on(0, 4), reusable: [] },
    hints([], [0b11]),
  ],
  ['more than one node has', { count: 3, all: on(0, 0, 4, 4), free: on(0, 0, 4, 4), reusable: [] }, both],
  [
    'what an init container left must be used',
    { count: 2, all: on(0, 0, 4, 4), free: on(0, 4, 4), reusable: on(0) },
    first,
  ],
  ['not enough', { count: 2, all: on(0, 0, 4, 4), free: on(4), reusable: [] }, []],
])('hints: %s', (_, demand, expected) => {
  expect(sorted(hintsFor(demand, [0, 4]))).toEqual(sorted(expected));
});
