/**
 * HAProxy accepts or rejects a configuration as a whole. Validation cannot foresee each of its limits, so the objects
 * that it rejects are found by trial, and only those are closed.
 */
import type { ApiObject } from '../../client/resource.ts';

/** How much of an object is left out of the configuration. Each extent includes those before it. */
const extents = ['backends', 'matches', 'certificates'] as const;

export interface Closure {
  readonly extent: (typeof extents)[number];
  /** HAProxy's message. */
  readonly cause: string;
}

/** Keyed by the UID of the object. */
export type Closures = ReadonlyMap<string | undefined, Closure>;

export const rejectionText = ({ cause }: Closure): string => `the proxy rejects its configuration (${cause})`;

/** Returns HAProxy's message if it rejects the configuration in which these objects are closed. */
export type Trial = (closures: Closures) => Promise<string | undefined>;

/**
 * Starts with every object closed, and opens them in groups, which are halved until a single object is at fault. The
 * objects of `former` are tried on their own, so a fault that stays costs no search.
 */
export async function findClosures(objects: readonly ApiObject[], former: Closures, trial: Trial): Promise<Closures> {
  if (objects.length === 0) return new Map();
  if ((await trial(new Map())) === undefined) return new Map();
  const uids = objects.map(({ metadata }) => metadata.uid);
  const closures = new Map(
    uids.map((uid): [string | undefined, Closure] => [uid, { extent: 'certificates', cause: '' }]),
  );
  const commonCause = await trial(closures);
  if (commonCause !== undefined) throw new Error(`the proxy rejects its configuration: ${commonCause}`);

  const close = async (uid: string | undefined, cause: string): Promise<void> => {
    for (const extent of extents) {
      closures.set(uid, { extent, cause });
      if (extent === 'certificates' || (await trial(closures)) === undefined) return;
    }
  };
  const open = async (group: readonly (string | undefined)[]): Promise<void> => {
    if (group.length === 0) return;
    const formerAt = group.findIndex((uid) => former.has(uid));
    if (group.length > 1 && formerAt !== -1) {
      for (const part of [group.slice(0, formerAt), [group[formerAt]], group.slice(formerAt + 1)]) await open(part);
      return;
    }
    const opened = new Set(group);
    const cause = await trial(new Map([...closures].filter(([uid]) => !opened.has(uid))));
    if (cause === undefined) {
      for (const uid of group) closures.delete(uid);
    } else if (group.length === 1) {
      await close(group[0], cause);
    } else {
      const half = Math.ceil(group.length / 2);
      await open(group.slice(0, half));
      await open(group.slice(half));
    }
  };
  await open(uids);
  return closures;
}
