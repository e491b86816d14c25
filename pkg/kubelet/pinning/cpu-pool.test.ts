import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { cpus } from '../testing/cpus.ts';
import { formatCpuList, parseCpuList } from './cpu-list.ts';
import { cpuOptions } from './cpu-options.ts';
import { CpuPool, reservedCpuSet } from './cpu-pool.ts';

const container = (name: string, cpu: string, more: Partial<Container> = {}): Container => {
  const amounts = { cpu, memory: '64Mi' };
  return { name, image: 'busybox:1', resources: { limits: amounts, requests: amounts }, ...more };
};
const podOf = (uid: string, containers: readonly Container[], initContainers: readonly Container[] = []): Pod =>
  ({ metadata: { name: uid, uid }, spec: { containers, initContainers } }) as unknown as Pod;

function poolOf({ options = {}, reserved = '0', topology = cpus({ cores: 8 }) } = {}): CpuPool {
  return new CpuPool({ topology, reserved: parseCpuList(reserved), options: cpuOptions(options) });
}
function give(pool: CpuPool, pod: Pod, numaNodes?: readonly number[]): Readonly<Record<string, string>> {
  const all = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
  return Object.fromEntries(
    all.map((each) => {
      pool.give(pod, each, numaNodes);
      return [each.name, formatCpuList(pool.of(pod.metadata.uid ?? '', each.name))];
    }),
  );
}

test('exclusive CPUs belong to a container until its pod terminates; other containers share the rest', () => {
  const pool = poolOf();
  expect(give(pool, podOf('a', [container('db', '2'), container('log', '500m')]))).toEqual({ db: '1-2', log: '0,3-7' });
  expect(give(pool, podOf('b', [container('web', '3')]))).toEqual({ web: '3-5' });
  expect(pool.release((uid) => uid === 'a')).toBe(true);
  expect(pool.release((uid) => uid === 'a')).toBe(false);
  expect(formatCpuList(pool.of('other', 'c'))).toBe('0-2,6-7');
});

test('only Guaranteed pods without pod-level resources get exclusive CPUs', () => {
  const pool = poolOf();
  const burstable = container('c', '2', { resources: { requests: { cpu: '2' } } });
  const own = podOf('b', [container('c', '2')]);
  const withPodResources = { ...own, spec: { ...own.spec, resources: { limits: { cpu: '2', memory: '64Mi' } } } };
  for (const pod of [podOf('a', [burstable]), withPodResources as Pod]) expect(give(pool, pod)).toEqual({ c: '0-7' });
});

test('init container CPUs are reused, but sidecars keep theirs', () => {
  const init = [
    container('first', '4'),
    container('sidecar', '1', { restartPolicy: 'Always' }),
    container('second', '2'),
  ];
  expect(give(poolOf(), podOf('a', [container('main', '4')], init))).toEqual({
    first: '1-4',
    sidecar: '1',
    second: '2-3',
    main: '2-5',
  });
});

test('never assigns reserved CPUs, and changes nothing when too few are free', () => {
  const pool = poolOf({ reserved: '0-1' });
  const before = pool.assignments;
  expect(() => give(pool, podOf('a', [container('c', '7')]))).toThrow(
    'not enough cpus available to satisfy request: requested=7, available=6',
  );
  expect(pool.assignments).toBe(before);
  expect(give(pool, podOf('a', [container('c', '6')]))).toEqual({ c: '2-7' });
  expect(formatCpuList(pool.of('b', 'c'))).toBe('0-1');
});

test('strict-cpu-reservation: nothing runs on the reserved CPUs', () => {
  const pool = poolOf({ options: { 'strict-cpu-reservation': 'true' } });
  expect(formatCpuList(pool.of('b', 'c'))).toBe('1-7');
});

test('prefers CPUs on the requested NUMA nodes', () => {
  const pool = poolOf({ topology: cpus({ nodes: 2, cores: 4 }) });
  expect(give(pool, podOf('a', [container('c', '2')]), [1])).toEqual({ c: '4-5' });
  expect(give(pool, podOf('b', [container('c', '3')]), [1])).toEqual({ c: '1,6-7' });
});

test('full-pcpus-only: assigns whole cores, excluding those with a reserved thread', () => {
  const pool = poolOf({ options: { 'full-pcpus-only': 'true' }, topology: cpus({ cores: 4, threads: 2 }) });
  expect(() => give(pool, podOf('a', [container('c', '3')]))).toThrow(
    'SMT Alignment Error: requested 3 cpus not multiple cpus per core = 2',
  );
  expect(() => give(pool, podOf('a', [container('c', '8')]))).toThrow(
    'SMT Alignment Error: not enough free physical CPUs: available physical CPUs = 6, requested CPUs = 8, CPUs per core = 2',
  );
  expect(give(pool, podOf('a', [container('c', '4')]))).toEqual({ c: '1-2,5-6' });
});

test('reserves enough CPUs to cover the reserved amount', () => {
  const rules = { topology: cpus({ cores: 4, threads: 2 }), options: cpuOptions({}) };
  expect(reservedCpuSet(rules, [], 1200)).toEqual([0, 4]);
  expect(reservedCpuSet(rules, [3], 1000)).toEqual([3]);
  const spread = {
    topology: cpus({ nodes: 2, cores: 4 }),
    options: cpuOptions({ 'distribute-cpus-across-numa': 'true' }),
  };
  expect(reservedCpuSet(spread, [], 6000)).toEqual([0, 1, 2, 4, 5, 6]);
  expect(() => reservedCpuSet(rules, [], 0)).toThrow(
    '[cpumanager] the static policy requires systemreserved.cpu + kubereserved.cpu to be greater than zero',
  );
});

const stored = (shared: string, own: string): ConstructorParameters<typeof CpuPool>[1] => ({
  shared: parseCpuList(shared),
  exclusive: { a: { c: parseCpuList(own) } },
});
test.each([
  [
    'a reserved processor in use',
    stored('1-6', '0,7'),
    'not all reserved cpus: "0" are present in defaultCpuSet: "1-6"',
  ],
  ['a processor twice', stored('0-7', '7'), 'pod: a, container: c cpuset: "7" overlaps with default cpuset "0-7"'],
  ['another machine', stored('0-8', '9'), `current set of available CPUs "0-7" doesn't match with CPUs in state "0-9"`],
])('rejects checkpointed assignments with %s', (_, former, message) => {
  const rules = { topology: cpus({ cores: 8 }), reserved: [0], options: cpuOptions({}) };
  expect(() => new CpuPool(rules, former)).toThrow(message);
  expect(new CpuPool(rules, stored('0-4', '5-7')).of('a', 'c')).toEqual([5, 6, 7]);
});

test.each([
  [
    { 'align-by-socket': 'true' },
    'CPU Manager Policy Alpha-level Options not enabled, but option "align-by-socket" provided',
  ],
  [{ fast: 'true' }, 'unknown CPU Manager Policy option: "fast"'],
  [{ 'full-pcpus-only': 'yes' }, 'bad value for option "full-pcpus-only"'],
  [
    { 'distribute-cpus-across-numa': 'true', 'prefer-align-cpus-by-uncorecache': 'true' },
    'can not be used at the same time',
  ],
])('rejects options %j', (options, message) => {
  expect(() => cpuOptions(options)).toThrow(message);
});
