import { fnv1a32 } from '../../api/hash.ts';
import { readStateFile, writeStateFile } from '../contracts/state-file.ts';
import type { Assignments } from './assignments.ts';
import { type CpuList, formatCpuList, parseCpuList } from './cpu-list.ts';
import { mapText } from './map-text.ts';
import { restoreError } from './restore-error.ts';

export type CpuPolicy = 'none' | 'static';

type Texts = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Upstream's checkpoint format. */
interface StoredCpus {
  readonly policyName: string;
  readonly defaultCpuSet: string;
  readonly entries?: Texts;
  readonly checksum: number;
}

/** Returns upstream's checksum: FNV over the data as Go prints it, with a checksum of 0. */
export function cpuChecksum({ policyName, defaultCpuSet, entries = {} }: Omit<StoredCpus, 'checksum'>): number {
  return fnv1a32(
    `(*state.CPUManagerCheckpoint){PolicyName:(string)${policyName} DefaultCPUSet:(string)${defaultCpuSet}` +
      ` Entries:(map[string]map[string]string)${mapText(entries, (containers) => mapText(containers, String))}` +
      ` Checksum:(checksum.Checksum)0}`,
  );
}

function mapLists<A, B>(
  lists: Readonly<Record<string, Readonly<Record<string, A>>>>,
  change: (value: A) => B,
): Readonly<Record<string, Readonly<Record<string, B>>>> {
  return Object.fromEntries(
    Object.entries(lists).map(([uid, containers]) => [
      uid,
      Object.fromEntries(Object.entries(containers).map(([name, value]) => [name, change(value)])),
    ]),
  );
}

/**
 * Returns the checkpointed assignments, or undefined if there is no file. Throws if the file is corrupt or from another
 * policy, whose pinning this one would not undo.
 */
export async function readCpuState(file: string, policy: CpuPolicy): Promise<Assignments | undefined> {
  try {
    const stored = (await readStateFile(file)) as StoredCpus | undefined;
    if (stored === undefined) return undefined;
    if (stored.checksum !== 0 && cpuChecksum(stored) !== stored.checksum) throw new Error('checkpoint is corrupted');
    if (stored.policyName !== policy)
      throw new Error(`configured policy "${policy}" differs from state checkpoint policy "${stored.policyName}"`);
    return { shared: parseCpuList(stored.defaultCpuSet), exclusive: mapLists(stored.entries ?? {}, parseCpuList) };
  } catch (err) {
    throw restoreError('CPU', file, err);
  }
}

export async function writeCpuState(
  file: string,
  policyName: CpuPolicy,
  { shared, exclusive }: Assignments,
): Promise<void> {
  const entries = mapLists<CpuList, string>(exclusive, formatCpuList);
  const data = {
    policyName,
    defaultCpuSet: formatCpuList(shared),
    ...(Object.keys(entries).length === 0 ? {} : { entries }),
  };
  await writeStateFile(file, { ...data, checksum: cpuChecksum(data) });
}
