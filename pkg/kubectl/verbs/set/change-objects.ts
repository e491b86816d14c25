import { withChangeCause } from '../../changes/change-cause.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import type { ResultPrinter } from '../../changes/result-printer.ts';
import { twoWayPatch } from '../../changes/three-way-patch.ts';
import { patchObject } from '../../changes/write-requests.ts';
import type { Call } from '../../command.ts';
import { Failure, isExpected, plainMessage, PrefixedFailure, throwAll } from '../../failure.ts';
import { choiceFlags, fileFlags, printFlags, recordFlags, writeFlags } from '../../flags/flag-sets.ts';
import { on } from '../../flags/flag.ts';
import { typedObject } from '../../objects/manifests.ts';
import { allObjects, errorsOfEach, type FoundObject } from '../../objects/read-objects.ts';
import { labelOf } from '../../server/kind.ts';
import type { KubeObject } from '../../server/object.ts';

export const withoutRecord = { ...fileFlags, ...printFlags, ...writeFlags, ...choiceFlags, local: on() };
export const setFlags = { ...withoutRecord, ...recordFlags };

interface Change {
  readonly done: string;
  /** The prefix of the error for a rejected patch. */
  readonly failure: string;
  /** Whether unchanged objects are still patched and printed. */
  readonly includesUnchanged?: boolean;
  /** Returns undefined to skip the object. Non-fatal errors are passed to `complain`. */
  readonly change: (object: KubeObject, complain: (message: string) => void) => KubeObject | undefined;
}

/** Reads the objects that a `set` command names. */
export function objectsToSet(call: Call, args: readonly string[]): Promise<readonly FoundObject[]> {
  return allObjects(call, { args, typed: true, selects: !call.flags.on('local') });
}

/** Changes each object on the server, or with --local only prints the result. */
export async function changeObjects(
  call: Call,
  objects: readonly FoundObject[],
  print: ResultPrinter,
  { done, failure, includesUnchanged = false, change }: Change,
): Promise<void> {
  const complaints: Failure[] = [];
  const errors = await errorsOfEach(objects, async (found) => {
    let changed: KubeObject | undefined;
    try {
      changed = change(found.object, (message) => complaints.push(new PrefixedFailure(`error: ${message}`)));
    } catch (err) {
      if (!(err instanceof Failure)) throw err;
      const { kind, name } = found;
      const shown =
        call.flags.on('local') && kind.group !== '' ? `${labelOf(kind)}/${name}\n` : `${kind.plural}/${name}`;
      throw new PrefixedFailure(`error: ${shown} ${plainMessage(err)}\n`);
    }
    if (changed === undefined) return;
    const recorded = withChangeCause(call, changed);
    const wanted = typedObject(recorded) ?? recorded;
    const patch = { ...twoWayPatch(found.object, wanted, found.kind), manager: 'kubectl-set' };
    if (Object.keys(patch.body).length === 0 && !includesUnchanged) return;
    if (call.flags.on('local') || dryRunOf(call) === 'client') return print(wanted, done);
    const reply = await patchObject(call, found, patch).catch((err: unknown) => {
      throw isExpected(err) ? new Failure(`error: ${failure} ${plainMessage(err)}`) : err;
    });
    print(reply, done);
  });
  throwAll([...complaints, ...errors]);
}
