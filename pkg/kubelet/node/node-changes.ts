import type { NodeStatus } from '../../generated/types/core-v1.ts';

/** The event reasons for when each condition is True, and for when it is not. */
const pressures: Readonly<Record<string, readonly [under: string, free: string]>> = {
  MemoryPressure: ['NodeHasInsufficientMemory', 'NodeHasSufficientMemory'],
  DiskPressure: ['NodeHasDiskPressure', 'NodeHasNoDiskPressure'],
  PIDPressure: ['NodeHasInsufficientPID', 'NodeHasSufficientPID'],
};

/**
 * Returns event reasons for changes in node conditions. Readiness does not count as changed if it was unknown before.
 */
export function nodeChanges(before: NodeStatus | undefined, now: NodeStatus): readonly string[] {
  return (now.conditions ?? []).flatMap(({ type, status }) => {
    const last = before?.conditions?.find((condition) => condition.type === type)?.status;
    if (last === status) return [];
    if (type === 'Ready') return last === undefined ? [] : [status === 'True' ? 'NodeReady' : 'NodeNotReady'];
    const reasons = Object.hasOwn(pressures, type) ? pressures[type] : undefined;
    return reasons === undefined ? [] : [reasons[status === 'True' ? 0 : 1]];
  });
}
