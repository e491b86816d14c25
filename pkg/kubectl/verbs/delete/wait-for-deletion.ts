import type { Call } from '../../command.ts';
import { startDeadline } from '../../deadline.ts';
import { Failure, StatusError } from '../../failure.ts';
import { followObject } from '../../objects/follow-object.ts';
import { pluralOf } from '../../server/kind.ts';
import type { ObjectLocation } from '../../server/server.ts';

export interface DeletedObject {
  readonly location: ObjectLocation;
  /** The UID of the deleted object, so that a replacement with the same name is ignored. */
  readonly uid: string | undefined;
}

const weekMs = 7 * 24 * 3_600_000;

/** Throws Failure if an object still exists after --timeout. */
export async function waitForDeletion(call: Call, gone: readonly DeletedObject[]): Promise<void> {
  const limitMs = call.flags.ms('timeout', 0) || weekMs;
  for (const { location, uid } of gone) {
    const late = new Failure(
      `error: timed out waiting for the condition on ${pluralOf(location.kind)}/${location.name}`,
    );
    const deadline = startDeadline(call.signal, call.terminal.clock, limitMs, late);
    try {
      for await (const object of followObject(call.server, location, deadline.signal))
        if (object === undefined || (uid !== undefined && object.metadata.uid !== uid)) break;
    } catch (err) {
      // A user who may delete an object is not always allowed to watch it.
      if (!(err instanceof StatusError && (err.is('Forbidden') || err.is('MethodNotAllowed')))) throw err;
    } finally {
      deadline.end();
    }
  }
}
