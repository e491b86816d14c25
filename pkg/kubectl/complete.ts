import type { Call, Command, CommandTable, CompletionTarget } from './command.ts';
import { commands } from './commands.ts';
import { Failure, StatusError } from './failure.ts';
import { findCommand } from './find-command.ts';
import { connectionFlags, globalFlags } from './flags/flag-sets.ts';
import type { Flag } from './flags/flag.ts';
import { kindsNamed } from './objects/choose.ts';
import { containerNames } from './objects/containers.ts';
import { formats } from './output/printer.ts';
import { pluralOf } from './server/kind.ts';
import { asTyped, objectName } from './server/object.ts';
import { Server } from './server/server.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { readKubeconfig } from './kubeconfig/kubeconfig.ts';
import type { ExtendedTerminal } from './terminal.ts';
import { ClientError } from '../client/client-error.ts';

type CompletionContext = Pick<Call, 'server' | 'terminal' | 'namespace'>;

/**
 * Returns the completions of the last argument, which may be empty: commands, flags, resource types, names or
 * namespaces. Returns none if the server is unavailable.
 */
export async function complete(
  args: readonly string[],
  terminal: ExtendedTerminal,
  signal: AbortSignal = new AbortController().signal,
): Promise<readonly string[]> {
  const last = args.at(-1) ?? '';
  const before = args.slice(0, -1);
  const quiet: ExtendedTerminal = { ...terminal, err: () => undefined };
  const server = new Server(quiet, {}, signal);
  try {
    const found = await candidates(before, last, { server, terminal, namespace: namespaceOf(before, terminal) });
    return [...new Set(found)].filter((word) => word.startsWith(last)).sort();
  } catch (err) {
    if (err instanceof Failure || err instanceof StatusError || err instanceof ClientError) return [];
    throw err;
  }
}

function namespaceOf(words: readonly string[], { namespace }: ExtendedTerminal): string {
  const at = words.findLastIndex((word) => word === '-n' || word === '--namespace');
  const inline = words.findLast((word) => word.startsWith('--namespace='))?.slice('--namespace='.length);
  return (at < 0 ? undefined : words[at + 1]) ?? inline ?? namespace;
}

const tableOf = (list: CommandTable | undefined): readonly string[] => Object.keys(list ?? {});

async function candidates(
  before: readonly string[],
  last: string,
  context: CompletionContext,
): Promise<readonly string[]> {
  const { words, command, rest } = before.length === 0 ? top : findCommand(before, commands);
  const table = { ...connectionFlags, ...globalFlags, ...command.flags };
  const flagNamed = (word: string): readonly [string, Flag] | undefined =>
    Object.entries(table).find(([name, { short }]) => word === `--${name}` || (short && word === `-${short}`));
  const open = flagNamed(before.at(-1) ?? '');
  const positional = rest.filter((word, at) => {
    const previous = flagNamed(rest[at - 1] ?? '');
    return !word.startsWith('-') && (previous === undefined || previous[1].impliedValue !== undefined);
  });
  if (open !== undefined && open[1].impliedValue === undefined) return valuesOf(open[0], positional, context);
  if (last.startsWith('-')) return Object.keys(table).map((name) => `--${name}`);
  if (positional.length === 0 && command.commands !== undefined) {
    const below = tableOf(command.commands);
    return words.length === 0 || command.names === undefined
      ? below
      : [...below, ...(await named(command, [], last, context))];
  }
  return named(command, positional, last, context);
}

const top = { words: [], command: { summary: '', flags: {}, commands } satisfies Command as Command, rest: [] };

async function valuesOf(
  flag: string,
  words: readonly string[],
  context: CompletionContext,
): Promise<readonly string[]> {
  if (flag === 'namespace') return namesOf('namespaces', context);
  if (flag === 'output') return [...formats, 'wide', 'custom-columns'];
  if (flag === 'context') return contextsOf(context);
  if (flag !== 'container' || words[0] === undefined) return [];
  const { server, namespace } = context;
  const pod = await server.get({ kind: await server.kind('pods'), namespace, name: words[0].replace(/^pods?\//, '') });
  return containerNames(asTyped<Pod>(pod));
}

async function contextsOf({ terminal }: CompletionContext): Promise<readonly string[]> {
  if (terminal.kubeconfig === undefined) return [];
  return [...readKubeconfig(await terminal.kubeconfig.read()).contexts.keys()];
}

async function namesOf(type: string, { server, namespace }: CompletionContext): Promise<readonly string[]> {
  const names: string[] = [];
  for (const kind of await kindsNamed({ server }, type))
    names.push(...((await server.list({ kind, namespace })).items ?? []).map(objectName));
  return names;
}

/** Targets for which every argument is the name of one resource type. */
const fixedKinds: Partial<Record<CompletionTarget, string>> = { nodes: 'nodes', pods: 'pods' };

async function named(
  { names }: Command,
  words: readonly string[],
  last: string,
  context: CompletionContext,
): Promise<readonly string[]> {
  if (names === undefined) return [];
  if (names === 'contexts') return contextsOf(context);
  const [type, ...given] = words;
  const slash = last.indexOf('/');
  if (slash > 0) {
    const prefix = last.slice(0, slash);
    return (await namesOf(prefix, context)).map((name) => `${prefix}/${name}`);
  }
  const fixed = fixedKinds[names];
  if (fixed !== undefined) return (await namesOf(fixed, context)).filter((name) => !words.includes(name));
  if (type !== undefined)
    return names === 'kinds' ? [] : (await namesOf(type, context)).filter((name) => !given.includes(name));
  const kinds = await context.server.kinds();
  return kinds.filter(({ verbs }) => verbs.includes('get') || names === 'kinds').map(pluralOf);
}
