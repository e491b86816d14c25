import { commonCpus, type CpuList, cpuList, formatCpuList } from './cpu-list.ts';

/** CPU assignments. `exclusive` is keyed by pod UID and container name. All other containers use the shared pool. */
export interface Assignments {
  readonly shared: CpuList;
  readonly exclusive: Readonly<Record<string, Readonly<Record<string, CpuList>>>>;
}

/** Throws if checkpointed assignments are invalid because the host or the reservation has changed. */
export function assertFits(
  { shared, exclusive }: Assignments,
  { usable, reserved, strict }: { readonly usable: CpuList; readonly reserved: CpuList; readonly strict: boolean },
): void {
  const text = (list: CpuList): string => `"${formatCpuList(list)}"`;
  const sharedReserved = commonCpus(reserved, shared);
  if (shared.length === 0) throw new Error('default cpuset cannot be empty');
  if (strict && sharedReserved.length > 0)
    throw new Error(
      `some of strictly reserved cpus: ${text(sharedReserved)} are present in defaultCpuSet: ${text(shared)}`,
    );
  if (!strict && sharedReserved.length < reserved.length)
    throw new Error(`not all reserved cpus: ${text(reserved)} are present in defaultCpuSet: ${text(shared)}`);
  const known = [...shared];
  for (const [uid, containers] of Object.entries(exclusive))
    for (const [name, own] of Object.entries(containers)) {
      if (commonCpus(own, shared).length > 0)
        throw new Error(
          `pod: ${uid}, container: ${name} cpuset: ${text(own)} overlaps with default cpuset ${text(shared)}`,
        );
      known.push(...own);
    }
  if (text(cpuList(known)) !== text(usable))
    throw new Error(
      `current set of available CPUs ${text(usable)} doesn't match with CPUs in state ${text(cpuList(known))}`,
    );
}
