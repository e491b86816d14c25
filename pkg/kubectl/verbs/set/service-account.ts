import { localServerDryRun } from '../../changes/dry-run.ts';
import { withPodSpec } from '../../changes/pod-spec.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, rejectIf } from '../../failure.ts';
import { changeObjects, objectsToSet, setFlags } from './change-objects.ts';

async function run(call: Call): Promise<undefined> {
  const { args } = call.flags;
  rejectIf(localServerDryRun(call));
  const print = await resultPrinter(call, { typed: true });
  const serviceAccountName = args.at(-1);
  if (serviceAccountName === undefined) throw new Failure('error: serviceaccount is required');
  await changeObjects(call, await objectsToSet(call, args.slice(0, -1)), print, {
    failure: 'failed to patch ServiceAccountName',
    includesUnchanged: true,
    done: 'serviceaccount updated',
    change: (object) => withPodSpec(object, (spec) => ({ ...spec, serviceAccountName })),
  });
  return undefined;
}

export const setServiceAccount: Command = {
  summary: 'Update the service account of a resource',
  usage: '(-f FILENAME | TYPE NAME) SERVICE_ACCOUNT',
  aliases: ['sa'],
  writes: true,
  flags: Object.fromEntries(Object.entries(setFlags).filter(([name]) => name !== 'selector')),
  run,
};
