import { cpus } from '../testing/cpus.ts';
import { formatCpuList, parseCpuList } from './cpu-list.ts';
import { spreadCpus } from './spread-cpus.ts';
import { takeCpus } from './take-cpus.ts';

/** Two sockets of 4 cores with 2 threads: 0-3,8-11 and 4-7,12-15. */
const server = cpus({ nodes: 2, cores: 4, threads: 2 });

test.each([
  ['the threads of one core', '0-15', 2, '0,8'],
  ['a whole socket', '0-15', 8, '0-3,8-11'],
  ['a socket and a core of the other one', '0-15', 10, '0-4,8-12'],
  ['a core of the socket that has fewer left', '0-7,9-10,12-15', 2, '1,9'],
  ['a free core, not two halves', '0-1,3,9,11-15', 2, '1,9'],
  ['a core and the half that is left', '0-1,9,4-7,12-15', 3, '0-1,9'],
  ['what is left, on both sockets', '3,7', 2, '3,7'],
  ['nothing', '0-15', 0, ''],
])('takes %s', (_, available, count, expected) => {
  expect(formatCpuList(takeCpus(server, parseCpuList(available), count))).toBe(expected);
});

test('a NUMA node in a large socket is taken as a whole', () => {
  const large = cpus({ nodes: 4, cores: 2, nodesPerSocket: 2 });
  expect(takeCpus(large, parseCpuList('1-7'), 2)).toEqual([2, 3]);
});

test('fails when too few CPUs are available', () => {
  expect(() => takeCpus(server, [1, 2], 3)).toThrow(
    'not enough cpus available to satisfy request: requested=3, available=2',
  );
});

test('a shared cache takes precedence over other locality', () => {
  const cached = cpus({ cores: 8, threads: 2, cachesPerNode: 2 });
  const available = parseCpuList('2-7,10-15');
  expect(formatCpuList(takeCpus(cached, available, 6))).toBe('2-4,10-12');
  expect(formatCpuList(takeCpus(cached, available, 6, { preferCache: true }))).toBe('4-6,12-14');
  expect(formatCpuList(takeCpus(cached, available, 3, { preferCache: true }))).toBe('2-3,10');
});

test.each([
  ['on one node if they fit', '0-15', 6, 1, '0-2,8-10'],
  ['half on each node if not', '0-15', 10, 1, '0-2,4-6,8-9,12-13'],
  ['the odd one from the node that has more left', '0-2,4-15', 9, 1, '0-1,4-6,8-9,12-13'],
  ['whole cores', '0-15', 10, 2, '0-2,4-5,8-10,12-13'],
])('distributes %s', (_, available, count, portion, expected) => {
  expect(formatCpuList(spreadCpus(server, parseCpuList(available), count, portion))).toBe(expected);
});
