import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { fnv1a32 } from '../../api/hash.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { MemoryPool } from './memory-pool.ts';
import { allocatableMemory, memoryReservation } from './memory-reservation.ts';
import { continues, machineState, memoryChecksum, readMemoryState, writeMemoryState } from './memory-state.ts';

const container = (name: string, bytes: number, more: Partial<Container> = {}): Container => {
  const amounts = { cpu: '100m', memory: String(bytes) };
  return { name, image: 'busybox:1', resources: { limits: amounts, requests: amounts }, ...more };
};
const podOf = (uid: string, containers: readonly Container[], initContainers: readonly Container[] = []): Pod =>
  ({ metadata: { name: uid, uid }, spec: { containers, initContainers } }) as unknown as Pod;

/** Three nodes with 100 bytes each. */
const poolOf = (): MemoryPool => new MemoryPool(new Map([0, 1, 2].map((id) => [id, 100])));
function give(pool: MemoryPool, uid: string, bytes: number, nodes?: readonly number[]): readonly number[] | undefined {
  pool.give(podOf(uid, [container('c', bytes)]), container('c', bytes), nodes);
  return pool.blocks(uid, 'c')[0]?.numaAffinity;
}
const free = (pool: MemoryPool): readonly number[] => pool.nodes().map((node) => node.free);

test('assigns memory from the fewest nodes possible, and releases it when the pod terminates', () => {
  const pool = poolOf();
  expect(give(pool, 'a', 70)).toEqual([0]);
  expect(give(pool, 'b', 50)).toEqual([1]);
  expect(give(pool, 'c', 30, [1])).toEqual([1]);
  expect(free(pool)).toEqual([30, 20, 100]);
  expect(pool.release((uid) => uid === 'a')).toBe(true);
  expect(free(pool)).toEqual([100, 20, 100]);
});

test('nodes that form a group stay grouped for all their containers', () => {
  const pool = poolOf();
  expect(give(pool, 'a', 150)).toEqual([0, 1]);
  expect(give(pool, 'b', 40)).toEqual([2]);
  expect(give(pool, 'c', 40)).toEqual([2]);
  // Node 2 is used on its own and has too little left. The pair has 50 bytes free.
  expect(give(pool, 'd', 40)).toEqual([0, 1]);
  expect(() => give(pool, 'e', 40)).toThrow('[memorymanager] failed to get the default NUMA affinity');
  expect(() => give(pool, 'e', 40, [2])).toThrow('failed to find NUMA nodes to extend the current topology hint');
});

test('init container memory is reused', () => {
  const pool = poolOf();
  const init = [container('first', 80), container('sidecar', 20, { restartPolicy: 'Always' })];
  const pod = podOf('a', [container('main', 70)], init);
  for (const each of [...init, ...pod.spec.containers]) pool.give(pod, each);
  expect(free(pool)).toEqual([10, 100, 100]);
});

test('other pods use memory from all nodes', () => {
  const pool = poolOf();
  const burstable = container('c', 10, { resources: { requests: { memory: '10' } } });
  pool.give(podOf('a', [burstable]), burstable);
  expect(pool.assignments).toEqual({});
  expect(pool.hints(podOf('a', [burstable]), burstable)).toBeUndefined();
});

const nodes = [0, 1].map((id) => ({ id, memoryBytes: 1000, hugePages: new Map([[2 ** 21, 100]]), distances: [] }));
test('per-node reservations must add up to the total reservation', () => {
  const reserved = memoryReservation([{ numaNode: 1, limits: { memory: '200' } }]);
  expect([...allocatableMemory(nodes, reserved, 200)]).toEqual([
    [0, 900],
    [1, 700],
  ]);
  expect(() => allocatableMemory(nodes, reserved, 300)).toThrow(
    'the total amount "200" of type "memory" is not equal to',
  );
  expect(() => allocatableMemory(nodes, new Map([[7, 1]]), 1)).toThrow('references a NUMA node 7 that does not exist');
  expect(() => allocatableMemory(nodes, new Map(), 0)).toThrow('you should specify the system reserved memory');
  for (const bad of [
    { numaNode: 0, limits: { 'hugepages-2Mi': '2Mi' } },
    { numaNode: 0, limits: { memory: '0' } },
    { node: 0 },
  ])
    expect(() => memoryReservation([bad])).toThrow();
});

test('reads an upstream checkpoint, matches its checksum, and rejects another policy', async () => {
  const directory = temporaryDirectory('memory-state-');
  const file = path.join(directory, 'memory_manager_state');
  const unused = { policyName: 'None', machineState: {}, checksum: 4236770233 };
  await writeFile(file, JSON.stringify(unused));
  expect(await readMemoryState(file, 'None')).toEqual(unused);
  const memory = { total: 2048, systemReserved: 512, allocatable: 1536, reserved: 512, free: 1024 };
  const stored = {
    policyName: 'static',
    machineState: { 0: { numberOfAssignments: 0, memoryMap: { memory }, cells: [] } },
    entries: { pod: { container1: [{ numaAffinity: [0], type: 'memory', size: 512 }] } },
    checksum: 4215593881,
  };
  await writeFile(file, JSON.stringify(stored));
  expect(await readMemoryState(file, 'static' as never)).toEqual(stored);
  await expect(readMemoryState(file, 'Static')).rejects.toThrow(
    'configured policy "Static" differs from state checkpoint policy "static", please drain this node and delete',
  );
  await writeFile(file, JSON.stringify({ ...stored, policyName: 'Static' }));
  await expect(readMemoryState(file, 'Static')).rejects.toThrow('checkpoint is corrupted');
  const pool = new MemoryPool(new Map([[0, 700]]));
  give(pool, 'a', 300);
  await writeMemoryState(file, 'Static', machineState(nodes, pool.nodes()), pool.assignments);
  expect(await readMemoryState(file, 'Static')).toMatchObject({
    machineState: {
      0: {
        numberOfAssignments: 1,
        memoryMap: {
          'hugepages-2Mi': { total: 100, free: 100 },
          memory: { total: 1000, systemReserved: 200, allocatable: 700, reserved: 300, free: 400 },
        },
        cells: [0],
      },
    },
    entries: pool.assignments,
  });
});

test('the checksum sorts containers by name, even numeric names', () => {
  const text =
    '(*state.MemoryManagerCheckpoint){PolicyName:(string)Static MachineState:(state.NUMANodeMap)map[]' +
    ' Entries:(state.ContainerMemoryAssignments)map[pod:map[10:[] 9:[]]] Checksum:(checksum.Checksum)0}';
  const stored = { policyName: 'Static', machineState: {}, entries: { pod: { 9: [], 10: [] } } };
  expect(memoryChecksum(stored)).toBe(fnv1a32(text));
});

test('the next kubelet restores node groups, whichever assignment was released', () => {
  const pool = new MemoryPool(new Map([0, 1].map((id) => [id, 900])));
  give(pool, 'a', 1000);
  give(pool, 'b', 300);
  pool.release((uid) => uid === 'a');
  const now = machineState(nodes, pool.nodes());
  // Upstream's kubelet keeps b on node 1, where it started.
  const swapped = Object.fromEntries(
    ([0, 1] as const).map((id) => {
      const [own, other] = [now[id], now[1 - id]];
      return [id, { ...own, memoryMap: { ...own?.memoryMap, ...other?.memoryMap }, cells: [1, 0] }];
    }),
  ) as typeof now;
  const stored = { policyName: 'Static', machineState: swapped, entries: pool.assignments, checksum: 0 };
  expect(continues(stored, now)).toBe(true);
  expect(continues(stored, machineState(nodes, poolOf().nodes().slice(0, 2)))).toBe(false);
  expect(continues({ ...stored, machineState: {} }, now)).toBe(false);
  expect(continues({ ...stored, machineState: {}, entries: {} }, now)).toBe(true);
});
