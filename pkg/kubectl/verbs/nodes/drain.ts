import { dryRunOf } from '../../changes/dry-run.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, Failures, plainMessage, StatusError } from '../../failure.ts';
import { duration, int, on, text } from '../../flags/flag.ts';
import { chooseNodes } from './choose-nodes.ts';
import { markNodes } from './cordon.ts';
import { evictPods } from './evict.ts';
import { podsToEvict, qualifiedPodName } from './pods-to-evict.ts';

async function drainOne(call: Call, node: string): Promise<void> {
  const { terminal } = call;
  const { pods, warnings } = await podsToEvict(call, node);
  if (warnings !== '') terminal.err(`Warning: ${warnings}\n`);
  if (dryRunOf(call) === 'client') {
    for (const pod of pods) terminal.out(`evicting pod ${qualifiedPodName(pod)} (dry run)\n`);
    return;
  }
  await evictPods(call, pods);
}

async function run(call: Call): Promise<undefined> {
  const { terminal } = call;
  const print = await resultPrinter(call);
  const nodes = await chooseNodes(call, 'drain NODE');
  await markNodes(call, nodes, true, print);
  const causes: unknown[] = [];
  const pending: string[] = [];
  for (const { name, object } of nodes)
    try {
      await drainOne(call, name);
      print(object, 'drained');
    } catch (err) {
      if (!(err instanceof Failure || err instanceof Failures || err instanceof StatusError)) throw err;
      terminal.err(
        `error: unable to drain node ${JSON.stringify(name)} due to error: ${plainMessage(err)}, continuing command...\n`,
      );
      causes.push(...(err instanceof Failures ? err.causes : [err]));
      pending.push(name);
    }
  if (pending.length === 0) return undefined;
  terminal.err(`There are pending nodes to be drained:\n${pending.map((name) => ` ${name}\n`).join('')}`);
  throw new Failures([new Failures(causes)]);
}

export const drain: Command = {
  summary: 'Drain node in preparation for maintenance',
  names: 'nodes',
  usage: 'NODE',
  writes: true,
  flags: {
    'chunk-size': int(),
    'delete-emptydir-data': on(),
    'disable-eviction': on(),
    'dry-run': text(undefined, 'unchanged'),
    force: on(),
    'grace-period': int(),
    'ignore-daemonsets': on(),
    'pod-selector': text(),
    selector: text('l'),
    'skip-wait-for-delete-timeout': int(),
    timeout: duration(),
  },
  run,
};
