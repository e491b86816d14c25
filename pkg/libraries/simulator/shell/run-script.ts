import { sleep } from '../../../base/clock.ts';
import { globRegExp } from '../commands/patterns.ts';
import { FileError, resolvePath } from '../files.ts';
import { assertWithinLimit } from '../limits.ts';
import { CommandError } from '../command-error.ts';
import { BrokenPipe, Exit, findExecutable, type Input, noInput, runExecutable } from '../process.ts';
import { builtins, runText } from './builtins.ts';
import { reserveJob, withinBudget } from './command-budget.ts';
import { expandBraces } from './expand-braces.ts';
import { type ExpansionContext, expandToFields, expandToString } from './expand-word.ts';
import { startJob } from './jobs.ts';
import { openPipe } from './pipe.ts';
import { applyRedirect } from './redirect.ts';
import { ControlFlow, environmentOf, ScriptAbort, type ShellState, type Streams, subshell } from './shell-state.ts';
import type { Command, ListItem, Redirect, Word } from './syntax.ts';

/** A loop sleeps after this many iterations, so that a busy loop does not block the event loop. */
const iterationsPerPause = 100;
const pauseMs = 100;
/** 128 + SIGPIPE. */
const brokenPipeCode = 141;
/** Process substitutions reuse this many file names. */
const substitutionFilesMax = 16;

type CommandOf<Kind extends Command['kind']> = Extract<Command, { readonly kind: Kind }>;
type Assignments = readonly (readonly [name: string, value: string])[];

/** Runs a command and returns its exit status. Throws Exit, ControlFlow, or the reason why the shell was killed. */
export async function runCommand(command: Command, state: ShellState, streams: Streams): Promise<number> {
  switch (command.kind) {
    case 'simple':
      return runSimple(command, state, streams);
    case 'list':
      return runList(command.items, state, streams);
    case 'pipeline':
      return runPipeline(command, state, streams);
    case 'loop':
      return runLoop(command.body, state, streams, async () => {
        return ((await runCondition(command.test, state, streams)) === 0) !== command.isUntil;
      });
    case 'for': {
      const values = (await expand(state, streams, (context) => expandWords(command.words, state, context))).values();
      return runLoop(command.body, state, streams, async () => {
        const { value } = values.next();
        if (value !== undefined) state.variables.set(command.name, value);
        return value !== undefined;
      });
    }
    case 'if':
      for (const { test, body } of command.branches)
        if ((await runCondition(test, state, streams)) === 0) return runCommand(body, state, streams);
      return command.otherwise === undefined ? 0 : runCommand(command.otherwise, state, streams);
    case 'case':
      return runCase(command, state, streams);
    case 'function':
      state.functions.set(command.name, command.body);
      return 0;
    case 'subshell':
      return runIsolated(command.body, subshell(state), streams);
    case 'redirected':
      return withRedirects(command.redirects, state, streams, (inner) => runCommand(command.body, state, inner));
  }
}

/** Runs a command whose failure does not trigger `set -e`. */
async function runCondition(command: Command, state: ShellState, streams: Streams): Promise<number> {
  const { isCondition } = state;
  state.isCondition = true;
  try {
    return await runCommand(command, state, streams);
  } finally {
    state.isCondition = isCondition;
  }
}

async function runLoop(
  body: Command,
  state: ShellState,
  streams: Streams,
  advance: () => Promise<boolean>,
): Promise<number> {
  const { clock, killed } = state.system;
  let status = 0;
  while (await advance()) {
    killed.throwIfAborted();
    if (++state.iterations >= iterationsPerPause) {
      state.iterations = 0;
      await sleep(clock, pauseMs, { signal: killed });
    }
    try {
      status = await runCommand(body, state, streams);
    } catch (err) {
      if (!(err instanceof ControlFlow) || err.kind === 'return') throw err;
      if (err.depth > 1) throw new ControlFlow(err.kind, err.depth - 1);
      status = 0;
      if (err.kind === 'break') break;
    }
  }
  return status;
}

async function runCase({ word, arms }: CommandOf<'case'>, state: ShellState, streams: Streams): Promise<number> {
  const textOf = (one: Word): Promise<string> => expand(state, streams, (context) => expandToString(one, context));
  const text = await textOf(word);
  for (const { patterns, body } of arms)
    for (const pattern of patterns)
      if (globRegExp(await textOf(pattern)).test(text)) return runCommand(body, state, streams);
  return 0;
}

/** Runs a command as its own process: `exit` ends only this command. */
export async function runIsolated(body: Command, state: ShellState, streams: Streams): Promise<number> {
  try {
    return await runCommand(body, state, streams);
  } catch (err) {
    if (err instanceof Exit) return err.code;
    if (err instanceof ControlFlow) return state.status;
    if (err instanceof BrokenPipe) return brokenPipeCode;
    throw err;
  }
}

async function runList(items: readonly ListItem[], state: ShellState, streams: Streams): Promise<number> {
  let status = 0;
  let previous: ListItem['separator'] = ';';
  for (const { command, source, separator } of items) {
    const isSkipped = (previous === '&&' && status !== 0) || (previous === '||' && status === 0);
    previous = separator;
    if (isSkipped) continue;
    if (separator === '&') {
      const release = reserveJob(state, streams);
      startJob(state, source, (job) => runIsolated(command, job, { ...streams, input: noInput }).finally(release));
      state.status = status = 0;
      continue;
    }
    state.status = status = await (separator === ';' ? runCommand : runCondition)(command, state, streams);
    await runTraps(state, streams);
    if (status !== 0 && separator === ';' && state.options.has('e') && !state.isCondition && command.kind !== 'list')
      throw new Exit(status);
  }
  return status;
}

/** Runs the traps of the signals that arrived during the last command. */
async function runTraps(state: ShellState, streams: Streams): Promise<void> {
  for (let name = state.pendingSignals.shift(); name !== undefined; name = state.pendingSignals.shift())
    await runText(state.traps.get(name) ?? '', { state, streams, run: runCommand });
}

async function runPipeline(
  { commands, isNegated }: CommandOf<'pipeline'>,
  state: ShellState,
  streams: Streams,
): Promise<number> {
  const pipes = commands.slice(1).map(openPipe);
  const statuses = await Promise.all(
    commands.map((command, index) => {
      if (commands.length === 1) return runCondition(command, state, streams);
      const [from, to] = [pipes[index - 1], pipes[index]];
      const input: Input = from ?? streams.input;
      return runIsolated(command, subshell(state), { ...streams, input, out: to?.write ?? streams.out }).finally(() => {
        to?.end();
        from?.closeReader();
      });
    }),
  );
  const status = (state.options.has('pipefail') ? statuses.findLast((code) => code !== 0) : statuses.at(-1)) ?? 0;
  return isNegated ? Number(status === 0) : status;
}

const startsWithText = (word: Word | undefined, pattern: RegExp): boolean =>
  word?.[0]?.kind === 'literal' && pattern.test(word[0].text);

async function expandWords(words: readonly Word[], state: ShellState, context: ExpansionContext): Promise<string[]> {
  const isDeclaration = startsWithText(words[0], /^(?:export|local|alias)$/);
  const expandsBraces = /(?:ba|z)sh$/.test(state.name);
  const fields: (readonly string[])[] = [];
  for (const word of words)
    if (isDeclaration && startsWithText(word, /^\w+=/)) fields.push([await expandToString(word, context)]);
    else for (const one of expandsBraces ? expandBraces(word) : [word]) fields.push(await expandToFields(one, context));
  return fields.flat();
}

async function runSimple(
  { assignments, words, redirects }: CommandOf<'simple'>,
  state: ShellState,
  streams: Streams,
): Promise<number> {
  state.system.killed.throwIfAborted();
  const substitution = { status: 0 };
  const assigned: [string, string][] = [];
  const expandAll = async (context: ExpansionContext): Promise<readonly string[]> => {
    const fields = await expandWords(words, state, context);
    for (const [name, word] of assignments) {
      const value = await expandToString(word, context);
      if (fields.length === 0) state.variables.set(name, value);
      else assigned.push([name, value]);
    }
    return fields;
  };
  const argv = await expand(state, streams, expandAll, substitution);
  if (state.options.has('x') && argv.length > 0) streams.err(`+ ${argv.join(' ')}\n`);
  return withRedirects(redirects, state, streams, (inner) =>
    argv.length === 0
      ? Promise.resolve(substitution.status)
      : withinBudget(state, inner, () => dispatch(argv, assigned, state, inner)),
  );
}

async function callFunction(body: Command, args: readonly string[], state: ShellState, streams: Streams) {
  const { positional, shadowed } = state;
  const locals = new Map<string, string | undefined>();
  Object.assign(state, { positional: args, shadowed: locals });
  try {
    return await runCommand(body, state, streams);
  } catch (err) {
    if (err instanceof ControlFlow && err.kind === 'return') return state.status;
    throw err;
  } finally {
    Object.assign(state, { positional, shadowed });
    for (const [name, value] of locals)
      if (value === undefined) state.variables.delete(name);
      else state.variables.set(name, value);
  }
}

/** Runs a function, a builtin, a command of the image or a script file, in this order of precedence. */
async function dispatch(
  argv: readonly string[],
  assigned: Assignments,
  state: ShellState,
  streams: Streams,
): Promise<number> {
  const [name = ''] = argv;
  const { cwd, system } = state;
  const body = state.functions.get(name);
  if (body !== undefined) return callFunction(body, argv.slice(1), state, streams);
  const env = new Map([...environmentOf(state), ...assigned]);
  const builtin = Object.hasOwn(builtins, name) ? builtins[name] : undefined;
  if (builtin !== undefined)
    try {
      return await builtin({ argv, env, state, streams, run: runCommand });
    } catch (err) {
      if (!(err instanceof CommandError)) throw err;
      streams.err(`${state.name}: ${name}: ${err.message}\n`);
      return err.exitCode;
    }
  const executable = findExecutable(name, system);
  if (executable !== undefined) return runExecutable(executable, { argv, env, cwd, system, ...streams });
  const script = name.includes('/') ? system.files.read(resolvePath(cwd, name)) : undefined;
  if (script !== undefined) {
    const [, interpreter = state.name] = /^#! *(?:\/usr\/bin\/env +)?(\S+)/.exec(script) ?? [];
    return dispatch([interpreter, ...argv], assigned, state, streams);
  }
  streams.err(`${state.name}: ${name}: ${/bash$/.test(state.name) ? 'command ' : ''}not found\n`);
  return 127;
}

async function withRedirects(
  redirects: readonly Redirect[],
  state: ShellState,
  streams: Streams,
  run: (streams: Streams) => Promise<number>,
): Promise<number> {
  let redirected = streams;
  for (const redirect of redirects) {
    const target = await expand(state, streams, (context) => expandToString(redirect.target, context));
    try {
      redirected = applyRedirect(redirect, target, state, redirected);
    } catch (err) {
      if (!(err instanceof FileError)) throw err;
      streams.err(`${state.name}: can't ${redirect.kind === 'read' ? 'open' : 'create'} ${target}: ${err.message}\n`);
      return 1;
    }
  }
  return run(redirected);
}

/** Runs expansions, and aborts the script if one fails. `substitution` gets the last command substitution's status. */
async function expand<T>(
  state: ShellState,
  streams: Streams,
  run: (context: ExpansionContext) => Promise<T>,
  substitution = { status: 0 },
): Promise<T> {
  const { files } = state.system;
  let fileCount = 0;
  const capture = async (script: Command): Promise<string> => {
    let text = '';
    const out = (more: string): void => void (text = assertWithinLimit(text + more));
    substitution.status = await runIsolated(script, subshell(state), { ...streams, out });
    return text;
  };
  try {
    return await run({
      get: (name) => variable(name, state),
      set: (name, value) => void state.variables.set(name, value),
      positional: state.positional,
      rejectsUnset: state.options.has('u'),
      cwd: state.cwd,
      files,
      capture,
      captureToFile: async (script) => {
        const path = `/dev/fd/${63 - (fileCount++ % substitutionFilesMax)}`;
        files.makeDirectory('/dev/fd');
        files.write(path, await capture(script));
        return path;
      },
    });
  } catch (err) {
    if (!(err instanceof CommandError)) throw err;
    streams.err(`${state.name}: ${err.message}\n`);
    throw new ScriptAbort();
  }
}

function variable(name: string, state: ShellState): string | undefined {
  switch (name) {
    case '?':
      return String(state.status);
    case '$':
      return '1';
    case '#':
      return String(state.positional.length);
    case '0':
      return state.name;
    case '-':
      return [...state.options].filter((option) => option.length === 1).join('');
    case 'PWD':
      return state.cwd;
    case 'RANDOM': {
      // A linear congruential generator, seeded from the clock so that virtual time keeps it deterministic.
      const seed = Number(state.variables.get(name) ?? Math.floor(state.system.clock.monotonicMs()) % 65_537);
      state.variables.set(name, String((seed * 75 + 74) % 65_537));
      return String(((seed * 75 + 74) % 65_537) % 32_768);
    }
    default:
      return /^\d+$/.test(name) ? state.positional[Number(name) - 1] : state.variables.get(name);
  }
}
