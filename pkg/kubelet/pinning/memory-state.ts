import { isDeepStrictEqual } from 'node:util';
import { fnv1a32 } from '../../api/hash.ts';
import { hugePagesName } from '../pod/resources.ts';
import { readStateFile, writeStateFile } from '../contracts/state-file.ts';
import type { NumaNode } from './numa-nodes.ts';
import { mapText } from './map-text.ts';
import type { MemoryAssignments, MemoryBlock, NodeMemory } from './memory-pool.ts';
import { restoreError } from './restore-error.ts';

export type MemoryPolicy = 'None' | 'Static';

/** The memory of one kind on one NUMA node, in bytes. */
interface MemoryTable {
  readonly total: number;
  readonly systemReserved: number;
  readonly allocatable: number;
  readonly reserved: number;
  readonly free: number;
}
export type MachineState = Readonly<
  Record<
    string,
    {
      readonly numberOfAssignments: number;
      readonly memoryMap: Readonly<Record<string, MemoryTable>>;
      readonly cells: readonly number[];
    }
  >
>;

/** Upstream's checkpoint format. */
interface StoredMemory {
  readonly policyName: string;
  readonly machineState: MachineState;
  readonly entries?: MemoryAssignments;
  readonly checksum: number;
}

/** Returns upstream's checksum: FNV over the data as Go prints it, with a checksum of 0. */
export function memoryChecksum(stored: Omit<StoredMemory, 'checksum'>): number {
  const table = ({ total, systemReserved, allocatable, reserved, free }: MemoryTable): string =>
    `<*>{TotalMemSize:(uint64)${total} SystemReserved:(uint64)${systemReserved} Allocatable:(uint64)${allocatable}` +
    ` Reserved:(uint64)${reserved} Free:(uint64)${free}}`;
  const block = ({ numaAffinity, type, size }: MemoryBlock): string =>
    `{NUMAAffinity:([]int)[${numaAffinity.join(' ')}] Type:(v1.ResourceName)${type} Size:(uint64)${size}}`;
  const topology = mapText(
    stored.machineState,
    ({ numberOfAssignments, memoryMap, cells }) =>
      `<*>{NumberOfAssignments:(int)${numberOfAssignments}` +
      ` MemoryMap:(map[v1.ResourceName]*state.MemoryTable)${mapText(memoryMap, table)} Cells:([]int)[${cells.join(' ')}]}`,
    (a, b) => Number(a) - Number(b),
  );
  const entries = mapText(stored.entries ?? {}, (containers) =>
    mapText(containers, (blocks) => `[${blocks.map(block).join(' ')}]`),
  );
  return fnv1a32(
    `(*state.MemoryManagerCheckpoint){PolicyName:(string)${stored.policyName} MachineState:(state.NUMANodeMap)${topology}` +
      ` Entries:(state.ContainerMemoryAssignments)${entries} Checksum:(checksum.Checksum)0}`,
  );
}

/** Returns the machine state in upstream's checkpoint format. */
export function machineState(nodes: readonly NumaNode[], pool: readonly NodeMemory[]): MachineState {
  return Object.fromEntries(
    pool.map(({ id, allocatable, free, blocks, group }) => {
      const { memoryBytes: total = 0, hugePages = new Map<number, number>() } =
        nodes.find((node) => node.id === id) ?? {};
      const huge = [...hugePages].map(([pageBytes, bytes]) => [
        hugePagesName(pageBytes),
        { total: bytes, systemReserved: 0, allocatable: bytes, reserved: 0, free: bytes },
      ]);
      const hugeBytes = [...hugePages.values()].reduce((sum, bytes) => sum + bytes, 0);
      const systemReserved = total - hugeBytes - allocatable;
      const memory = { total, systemReserved, allocatable, reserved: allocatable - free, free };
      const memoryMap = Object.fromEntries([...huge, ['memory', memory]]) as Record<string, MemoryTable>;
      return [String(id), { numberOfAssignments: blocks, memoryMap, cells: group }];
    }),
  );
}

/**
 * Whether a checkpoint matches this host and its current reservations. For a group of nodes only the sum is compared,
 * because the split depends on the order of earlier pods.
 */
export function continues({ machineState: stored, entries = {} }: StoredMemory, now: MachineState): boolean {
  if (Object.keys(stored).length === 0) return Object.keys(entries).length === 0;
  const comparable = (state: MachineState): unknown =>
    Object.fromEntries(
      Object.entries(state).map(([id, { numberOfAssignments, memoryMap, cells }]) => {
        const group = [...cells].sort((a, b) => a - b);
        const sum = (kind: string, part: 'reserved' | 'free'): number =>
          group.reduce((total, cell) => total + (state[cell]?.memoryMap[kind]?.[part] ?? 0), 0);
        const tables = Object.entries(memoryMap).map(([kind, table]) => [
          kind,
          { ...table, reserved: sum(kind, 'reserved'), free: sum(kind, 'free') },
        ]);
        return [id, { numberOfAssignments, group, tables: Object.fromEntries(tables) as object }];
      }),
    );
  return isDeepStrictEqual(comparable(stored), comparable(now));
}

/** Returns the checkpoint, or undefined if there is no file. Throws if it is corrupt or from another policy. */
export async function readMemoryState(file: string, policy: MemoryPolicy): Promise<StoredMemory | undefined> {
  try {
    const stored = (await readStateFile(file)) as StoredMemory | undefined;
    if (stored === undefined) return undefined;
    if (stored.checksum !== 0 && memoryChecksum(stored) !== stored.checksum) throw new Error('checkpoint is corrupted');
    if (stored.policyName !== policy)
      throw new Error(
        `[memorymanager] configured policy "${policy}" differs from state checkpoint policy "${stored.policyName}"`,
      );
    return stored;
  } catch (err) {
    throw restoreError('memory', file, err);
  }
}

export async function writeMemoryState(
  file: string,
  policyName: MemoryPolicy,
  topology: MachineState,
  entries: MemoryAssignments,
): Promise<void> {
  const data = { policyName, machineState: topology, ...(Object.keys(entries).length === 0 ? {} : { entries }) };
  await writeStateFile(file, { ...data, checksum: memoryChecksum(data) });
}
