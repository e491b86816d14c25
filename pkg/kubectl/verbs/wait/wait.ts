import { sleep } from '../../../base/clock.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import type { Call, Command } from '../../command.ts';
import { startDeadline } from '../../deadline.ts';
import { Failure, unsupported } from '../../failure.ts';
import { choiceFlags, printFlags } from '../../flags/flag-sets.ts';
import { duration, list, many, on, text } from '../../flags/flag.ts';
import { followObject } from '../../objects/follow-object.ts';
import { type FoundObject, forEachObject, isNotFoundStatus } from '../../objects/read-objects.ts';
import type { KubeObject } from '../../server/object.ts';
import { type WaitCondition, parseWaitCondition } from './conditions.ts';

const defaultMs = 30_000;
const weekMs = 7 * 24 * 3_600_000;
const pollMs = 500;
const timedOut = 'timed out waiting for the condition';

const noResources = 'error: no matching resources found';

/** Calls `use` for each named object and returns their number, not counting deleted ones. */
async function forEachNamed(
  call: Call,
  ignoresMissing: boolean,
  use: (found: FoundObject) => Promise<void>,
): Promise<number> {
  return forEachObject(call, use, { allNamespaces: call.flags.on('all-namespaces'), ignoresMissing });
}

/** Whether every named object exists. A selector needs one match. */
async function allExist(call: Call): Promise<boolean> {
  const options = { allNamespaces: call.flags.on('all-namespaces'), stopsAtError: true };
  try {
    return (await forEachObject(call, () => undefined, options)) > 0;
  } catch (err) {
    if (isNotFoundStatus(err)) return false;
    throw err;
  }
}

async function untilCreated(call: Call, signal: AbortSignal): Promise<void> {
  while (!(await allExist(call))) await sleep(call.terminal.clock, pollMs, { signal });
}

/** Returns the object in the state that has met the condition. */
async function untilReached(
  { server }: Call,
  found: FoundObject,
  goal: WaitCondition,
  signal: AbortSignal,
): Promise<KubeObject> {
  if (goal.for === 'create') return found.object;
  const { uid } = found.object.metadata;
  for await (const object of followObject(server, found, signal)) {
    if (goal.for === 'delete' && (object === undefined || object.metadata.uid !== uid)) break;
    if (goal.for === 'state' && object !== undefined && goal.isReached(object)) return object;
  }
  return found.object;
}

async function run(call: Call): Promise<undefined> {
  const { flags, terminal, signal } = call;
  const goals = flags.all('for').map(parseWaitCondition);
  if (goals.length === 0) throw new Failure('error: unrecognized condition: []');
  if (flags.on('local')) throw unsupported('--local with wait');
  const print = await resultPrinter(call);
  const given = flags.ms('timeout', defaultMs);
  const limitMs = given < 0 ? weekMs : given;
  const end = terminal.clock.monotonicMs() + limitMs;
  const within = async <T>(late: string, use: (until: AbortSignal) => Promise<T>): Promise<T> => {
    const left = Math.max(1, end - terminal.clock.monotonicMs());
    const deadline = startDeadline(signal, terminal.clock, left, new Failure(`error: ${late}`));
    try {
      return await use(deadline.signal);
    } finally {
      deadline.end();
    }
  };
  if (goals.some((goal) => goal.for === 'create')) await within(timedOut, (until) => untilCreated(call, until));
  const isForDelete = goals.some((goal) => goal.for === 'delete');
  const count = await forEachNamed(call, isForDelete, async (found) => {
    for (const goal of goals) {
      let { object } = found;
      if (limitMs > 0)
        object = await within(`${timedOut} on ${found.kind.plural}/${found.name}`, (until) =>
          untilReached(call, found, goal, until),
        );
      else if (goal.for === 'delete' || (goal.for === 'state' && !goal.isReached(found.object)))
        throw new Failure(`error: condition not met for ${found.kind.plural}/${found.name}`);
      print(object, 'condition met');
    }
  });
  if (count === 0 && !isForDelete) throw new Failure(noResources);
  return undefined;
}

export const wait: Command = {
  summary: 'Wait for a specific condition on one or many resources',
  names: 'objects',
  usage:
    "([-f FILENAME] | resource.group/resource.name | resource.group [(-l label | --all)]) [--for=create|--for=delete|--for condition=available|--for=jsonpath='{}'[=value]]",
  flags: {
    filename: list('f'),
    recursive: on('R'),
    ...printFlags,
    ...choiceFlags,
    'all-namespaces': on('A'),
    'field-selector': text(),
    for: many(),
    local: on(),
    timeout: duration(),
  },
  run,
};
