import { jsonText } from '../../../base/json-text.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import { lastApplied } from '../../changes/last-applied.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import { patchObject } from '../../changes/write-requests.ts';
import type { Call, Command } from '../../command.ts';
import { rejectIf } from '../../failure.ts';
import { list, on, text } from '../../flags/flag.ts';
import { printFlags } from '../../flags/flag-sets.ts';
import { type FoundObject, forEachObject } from '../../objects/read-objects.ts';
import { asJson } from '../../server/object.ts';
import { withSortedKeys } from '../../../base/sort-keys.ts';

async function run(call: Call): Promise<undefined> {
  const { flags, server, terminal } = call;
  const print = await resultPrinter(call);
  const changes: { readonly live: FoundObject; readonly applied: string }[] = [];
  const compare = async (found: FoundObject): Promise<void> => {
    const live = { ...found, object: await server.get(found) };
    const before = live.object.metadata.annotations?.[lastApplied];
    rejectIf([
      before === undefined && !flags.on('create-annotation'),
      `no last-applied-configuration annotation found on resource: ${found.name}, to create the annotation, run the command with --create-annotation`,
    ]);
    const applied = `${jsonText(withSortedKeys(asJson(found.object)))}\n`;
    if (before?.trim() === applied.trim()) terminal.out(`set-last-applied ${found.name}: no changes required.\n`);
    else changes.push({ live, applied });
  };
  await forEachObject(call, compare, { args: [], asWritten: true, stopsAtError: true });
  for (const { live, applied } of changes) {
    const patch = {
      type: 'merge',
      body: { metadata: { annotations: { [lastApplied]: applied } } },
      manager: undefined,
    } as const;
    print(dryRunOf(call) === 'client' ? live.object : await patchObject(call, live, patch), 'configured');
  }
  return undefined;
}

export const setLastApplied: Command = {
  summary: 'Set the last-applied-configuration annotation on a live object to match the contents of a file',
  usage: '-f FILENAME',
  writes: true,
  flags: { ...printFlags, 'create-annotation': on(), 'dry-run': text(undefined, 'unchanged'), filename: list('f') },
  run,
};
