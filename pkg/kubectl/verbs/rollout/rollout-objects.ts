import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { type FoundObject, forEachObject } from '../../objects/read-objects.ts';

/** Calls `use` for each named object. A resource type without names selects all its objects. */
export async function forEachRollout(
  call: Call,
  use: (found: FoundObject) => Promise<void>,
  reportsNone = false,
): Promise<void> {
  if (call.flags.args.length === 0 && !call.flags.hasFiles) throw new Failure('error: required resource not specified');
  const count = await forEachObject(call, use, { kindMeansAll: true, typed: true });
  if (count === 0 && reportsNone) call.terminal.err(`No resources found in ${call.namespace} namespace.\n`);
}
