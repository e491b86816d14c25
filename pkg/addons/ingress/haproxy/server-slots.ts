import type { Server } from '../model.ts';

/** A `server` line of a backend. The running proxy can change a slot's address, but cannot add slots. */
export interface Slot {
  readonly name: string;
  readonly server: Server | undefined;
}

const slotsMin = 4;
/** Spare slots, so that a rollout or a small scale-up needs no reload. */
const spareShare = 1.5;

const same = (a: Server | undefined, b: Server): boolean => a?.address === b.address && a.port === b.port;

/**
 * Assigns servers to slots. A server that has a slot keeps it. Adds slots if there are not enough.
 *
 *   [a b - -] with [b c]  ->  [- b c -]   the slot of a is reused last
 */
export function assignSlots(previous: readonly Slot[], servers: readonly Server[]): readonly Slot[] {
  const kept = previous.map((slot) =>
    slot.server !== undefined && servers.some((server) => same(slot.server, server))
      ? slot
      : { name: slot.name, server: undefined },
  );
  const coming = servers.filter((server) => !kept.some((slot) => same(slot.server, server)));
  const free = kept
    .map((slot, index) => ({ slot, index, fresh: previous[index]?.server === undefined }))
    .filter(({ slot }) => slot.server === undefined)
    .sort((a, b) => Number(b.fresh) - Number(a.fresh) || a.index - b.index);
  const result: Slot[] = [...kept];
  if (coming.length > free.length) {
    const size = Math.max(slotsMin, Math.ceil(servers.length * spareShare));
    for (let index = result.length; index < size; index++) {
      result.push({ name: `s${index + 1}`, server: undefined });
      free.push({ slot: result[index] as Slot, index, fresh: true });
    }
  }
  for (const [at, server] of coming.entries()) {
    const place = free[at];
    if (place !== undefined) result[place.index] = { name: place.slot.name, server };
  }
  return result;
}

/** Returns the commands that move a running proxy from one state to the other: additions first, then removals. */
export function slotCommands(backend: string, before: readonly Slot[], after: readonly Slot[]): readonly string[] {
  const coming: string[] = [];
  const going: string[] = [];
  for (const [index, { name, server }] of after.entries()) {
    const previous = before[index]?.server;
    const target = `${backend}/${name}`;
    if (server === undefined) {
      if (previous !== undefined) going.push(`set server ${target} state maint`);
    } else if (!same(previous, server)) {
      coming.push(
        `set server ${target} addr ${server.address} port ${server.port}`,
        `set server ${target} state ready`,
      );
    }
  }
  return [...coming, ...going];
}
