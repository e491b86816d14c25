import type { Call } from '../command.ts';
import { typedObject } from '../objects/manifests.ts';
import { kindLabel, printerOf } from '../output/printer.ts';
import { type KubeObject, objectName } from '../server/object.ts';
import { dryRunNote, dryRunOf } from './dry-run.ts';

/** Prints the result for one object: a line such as "pod/a created", or the object in the --output format. */
export type ResultPrinter = (object: KubeObject, done: string) => void;

/**
 * `typed` gives objects the form of upstream's Go types. Upstream separates YAML documents only where a command keeps
 * one printer for all its objects.
 */
export async function resultPrinter(call: Call, { typed = false, separates = true } = {}): Promise<ResultPrinter> {
  const dryRun = dryRunOf(call);
  // Upstream's patch and taint drop the dry-run suffix when they set the operation name.
  const note = ['patch', 'taint'].includes(call.command) ? '' : dryRunNote[dryRun];
  const { flags, terminal } = call;
  const print = await printerOf(flags, terminal, { keepsOrder: typed });
  let count = 0;
  return (object, done) => {
    if (print === undefined)
      return terminal.out(`${kindLabel(object)}/${objectName(object) || '<unknown>'} ${done}${note}\n`);
    if (separates && flags.text('output') === 'yaml' && count++ > 0) terminal.out('---\n');
    terminal.out(print(typed ? (typedObject(object) ?? object) : object));
  };
}

/** For commands in which upstream rejects an invalid --output only when it prints the first result. */
export async function lateResultPrinter(call: Call, typed = false): Promise<ResultPrinter> {
  dryRunOf(call);
  return resultPrinter(call, { typed, separates: false }).catch((err: unknown) => () => {
    throw err;
  });
}
