import { withChangeCause } from '../changes/change-cause.ts';
import { dryRunOf } from '../changes/dry-run.ts';
import { withSavedConfig } from '../changes/last-applied.ts';
import { type ResultPrinter, resultPrinter } from '../changes/result-printer.ts';
import { validationOf, createObject, replaceObject } from '../changes/write-requests.ts';
import type { Call, Command } from '../command.ts';
import { Failure, throwAll, withOperation } from '../failure.ts';
import { deleteFlags, fileFlags, printFlags, recordFlags, validateFlags, writeFlags } from '../flags/flag-sets.ts';
import { on, text } from '../flags/flag.ts';
import { allObjects, errorsOfEach, forEachObject, type FoundObject } from '../objects/read-objects.ts';
import type { KubeObject } from '../server/object.ts';
import { sendRaw } from '../streams/copy-response.ts';
import { deleteObjects, propagationOf } from './delete/delete.ts';

const manager = 'kubectl-replace';

/** --force: deletes the objects, then creates them. Nothing is deleted unless all files can be read. */
async function recreate(call: Call, print: ResultPrinter): Promise<void> {
  const objects = await allObjects(call, { asWritten: true, validates: true });
  const grace = call.flags.int('grace-period', -1);
  const plan = {
    propagationPolicy: propagationOf(call),
    graceSeconds: grace < 0 ? undefined : grace,
    ignoresMissing: true,
    waits: true,
  };
  await deleteObjects(call, plan, async (use) => throwAll(await errorsOfEach(objects, use)));
  if (objects.length === 0) throw new Failure('error: no objects passed to replace');
  throwAll(
    await errorsOfEach(objects, async (found) =>
      print(await createObject(call, found, prepared(call, found), manager), 'replaced'),
    ),
  );
}

function prepared(call: Call, { object }: FoundObject): KubeObject {
  return withChangeCause(call, withSavedConfig(object, call.flags.on('save-config')));
}

async function run(call: Call): Promise<undefined> {
  const { flags } = call;
  const isForced = flags.on('force');
  validationOf(call);
  const dryRun = dryRunOf(call);
  const print = await resultPrinter(call);
  if (!flags.hasFiles) throw new Failure('error: must specify one of -f and -k');
  if (!isForced && flags.int('grace-period', -1) >= 0)
    throw new Failure('error: --grace-period must have --force specified');
  if (!isForced && flags.ms('timeout', 0) !== 0) throw new Failure('error: --timeout must have --force specified');
  if (isForced && dryRun !== 'none') throw new Failure('error: --dry-run can not be used when --force is set');
  const raw = flags.text('raw');
  if (raw !== undefined) {
    await sendRaw(call, 'PUT', raw);
    return undefined;
  }
  const subresource = flags.text('subresource');
  const replaceOne = async (found: FoundObject): Promise<void> => {
    const object = prepared(call, found);
    if (dryRunOf(call) === 'client') return print(object, 'replaced');
    print(
      await replaceObject(call, found, object, { manager, subresource }).catch(withOperation('replacing', found.file)),
      'replaced',
    );
  };
  if (isForced) await recreate(call, print);
  else await forEachObject(call, replaceOne, { args: [], asWritten: true, validates: true });
  return undefined;
}

export const replace: Command = {
  summary: 'Replace a resource by file name or stdin',
  names: 'objects',
  usage: '-f FILENAME',
  writes: true,
  flags: {
    ...fileFlags,
    ...printFlags,
    ...writeFlags,
    ...validateFlags,
    ...recordFlags,
    ...deleteFlags,
    raw: text(),
    'save-config': on(),
    subresource: text(),
  },
  run,
};
