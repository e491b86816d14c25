import { dryRunOf } from '../../changes/dry-run.ts';
import { type ResultPrinter, resultPrinter } from '../../changes/result-printer.ts';
import { patchObject } from '../../changes/write-requests.ts';
import type { Call, Command } from '../../command.ts';
import { StatusError } from '../../failure.ts';
import { text } from '../../flags/flag.ts';
import { chooseNodes, type FoundNode } from './choose-nodes.ts';

/** Cordons or uncordons nodes. An error on one node does not stop the others. */
export async function markNodes(
  call: Call,
  nodes: readonly FoundNode[],
  isClosed: boolean,
  print: ResultPrinter,
): Promise<void> {
  const done = isClosed ? 'cordoned' : 'uncordoned';
  for (const { node, object, ...location } of nodes) {
    if ((node.spec.unschedulable ?? false) === isClosed) {
      print(object, `already ${done}`);
      continue;
    }
    try {
      const body = { spec: { unschedulable: isClosed ? true : null } };
      if (dryRunOf(call) !== 'client')
        await patchObject(call, location, { type: 'strategic', body, manager: undefined });
      print(object, done);
    } catch (err) {
      if (!(err instanceof StatusError)) throw err;
      const verb = isClosed ? 'cordon' : 'uncordon';
      call.terminal.err(`error: unable to ${verb} node ${JSON.stringify(location.name)}: ${err.message}\n`);
    }
  }
}

const markCommand = (verb: string, summary: string, isClosed: boolean): Command => ({
  summary,
  names: 'nodes',
  usage: 'NODE',
  writes: true,
  flags: { 'dry-run': text(undefined, 'unchanged'), selector: text('l') },
  run: async (call) => {
    const print = await resultPrinter(call);
    await markNodes(call, await chooseNodes(call, `${verb} NODE`), isClosed, print);
    return undefined;
  },
});

export const cordon = markCommand('cordon', 'Mark node as unschedulable', true);
export const uncordon = markCommand('uncordon', 'Mark node as schedulable', false);
