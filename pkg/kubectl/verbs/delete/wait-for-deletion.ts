import type { Call } from '../../command.ts';
import { startDeadline } from '../../deadline.ts';
import { Failure, StatusError } from '../../failure.ts';
import { followObject } from '../../objects/follow-object.ts';
import { pluralOf } from '../../server/kind.ts';
import type { ObjectPlace } from '../../server/server.ts';

export interface Gone {
  readonly place: ObjectPlace;
  /** Of the deleted object: another one of that name does not count. */
  readonly uid: string | undefined;
}

const weekMs = 7 * 24 * 3_600_000;

/** Throws Failure when one is still there after --timeout. */
export async function waitUntilGone(call: Call, gone: readonly Gone[]): Promise<void> {
  const limitMs = call.flags.ms('timeout', 0) || weekMs;
  for (const { place, uid } of gone) {
    const late = new Failure(`error: timed out waiting for the condition on ${pluralOf(place.kind)}/${place.name}`);
    const deadline = startDeadline(call.signal, call.terminal.clock, limitMs, late);
    try {
      for await (const object of followObject(call.server, place, deadline.signal))
        if (object === undefined || (uid !== undefined && object.metadata.uid !== uid)) break;
    } catch (err) {
      // Who may delete need not be allowed to look.
      if (!(err instanceof StatusError && (err.is('Forbidden') || err.is('MethodNotAllowed')))) throw err;
    } finally {
      deadline.end();
    }
  }
}
