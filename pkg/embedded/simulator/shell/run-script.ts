import { sleep } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import { FileError, resolvePath } from '../files.ts';
import { assertWithinLimit } from '../limits.ts';
import { BrokenPipe, Exit, findExecutable, type Input, noInput } from '../process.ts';
import { builtins } from './builtins.ts';
import { withinBudget } from './command-budget.ts';
import { expandWords, patternShape, type Values, wordText } from './expand-word.ts';
import { openPipe } from './pipe.ts';
import { ControlFlow, type ShellState, type Streams, subshell } from './shell-state.ts';
import type { Command, Redirect, Step } from './syntax.ts';

/** So many turns of loops take so long: a loop without a pause leaves time for others. */
const turnsAtOnce = 100;
const turnsMs = 100;

/** Runs a part of a script and returns its status. Throws Exit, Leave, or the reason why the container was killed. */
export async function runCommand(command: Command, state: ShellState, streams: Streams): Promise<number> {
  switch (command.kind) {
    case 'simple':
      return runSimple(command, state, streams);
    case 'list':
      return runList(command.steps, state, streams);
    case 'pipe':
      return runPipe(command, state, streams);
    case 'loop': {
      let status = 0;
      while (((await tested(command.test, state, streams)) === 0) !== command.isUntil) {
        const turn = await runTurn(command.body, state, streams);
        status = turn.status;
        if (turn.isLast) break;
      }
      return status;
    }
    case 'for': {
      let status = 0;
      for (const word of await expandWords(command.words, valuesOf(state, streams))) {
        state.values.set(command.name, word);
        const turn = await runTurn(command.body, state, streams);
        status = turn.status;
        if (turn.isLast) break;
      }
      return status;
    }
    case 'if':
      for (const { test, body } of command.branches)
        if ((await tested(test, state, streams)) === 0) return runCommand(body, state, streams);
      return command.otherwise === undefined ? 0 : runCommand(command.otherwise, state, streams);
    case 'case': {
      const values = valuesOf(state, streams);
      const text = await wordText(command.word, values);
      for (const { patterns, body } of command.arms)
        for (const pattern of patterns)
          if (patternShape(await wordText(pattern, values)).test(text)) return runCommand(body, state, streams);
      return 0;
    }
    case 'function':
      state.functions.set(command.name, command.body);
      return 0;
    case 'subshell':
      return runIsolated(command.body, subshell(state), streams);
    case 'redirected':
      return withRedirects(command.redirects, state, streams, (changed) => runCommand(command.body, state, changed));
  }
}

/** Runs a command whose failure is an answer. */
async function tested(command: Command, state: ShellState, streams: Streams): Promise<number> {
  const before = state.isTested;
  state.isTested = true;
  try {
    return await runCommand(command, state, streams);
  } finally {
    state.isTested = before;
  }
}

async function runTurn(
  body: Command,
  state: ShellState,
  streams: Streams,
): Promise<{ readonly status: number; readonly isLast: boolean }> {
  const { clock, killed } = state.system;
  killed.throwIfAborted();
  if (++state.turns >= turnsAtOnce) {
    state.turns = 0;
    await sleep(clock, turnsMs, { signal: killed });
  }
  try {
    return { status: await runCommand(body, state, streams), isLast: false };
  } catch (err) {
    if (!(err instanceof ControlFlow) || err.kind === 'return') throw err;
    if (err.depth > 1) throw new ControlFlow(err.kind, err.depth - 1);
    return { status: 0, isLast: err.kind === 'break' };
  }
}

/** Runs a script of its own; `exit` ends only that. */
export async function runIsolated(body: Command, state: ShellState, streams: Streams): Promise<number> {
  try {
    return await runCommand(body, state, streams);
  } catch (err) {
    if (err instanceof Exit) return err.code;
    if (err instanceof ControlFlow) return state.status;
    if (err instanceof BrokenPipe) return 141;
    throw err;
  }
}

async function runList(steps: readonly Step[], state: ShellState, streams: Streams): Promise<number> {
  let status = 0;
  let before: Step['then'] = ';';
  for (const { command, then } of steps) {
    const isSkipped = (before === '&&' && status !== 0) || (before === '||' && status === 0);
    before = then;
    if (isSkipped) continue;
    if (then === '&') {
      const job = runIsolated(command, subshell(state), { ...streams, input: noInput });
      job.catch(() => undefined);
      state.jobs.push(job);
      state.values.set('!', String(state.jobs.length + 1));
      status = 0;
      continue;
    }
    status = then === ';' ? await runCommand(command, state, streams) : await tested(command, state, streams);
    state.status = status;
    await runTraps(state, streams);
    if (status !== 0 && then === ';' && state.options.has('e') && !state.isTested && command.kind !== 'list')
      throw new Exit(status);
  }
  return status;
}

/** Does what the script wants for signals that came during the last command. */
async function runTraps(state: ShellState, streams: Streams): Promise<void> {
  for (let name = state.signals.shift(); name !== undefined; name = state.signals.shift()) {
    const text = state.traps.get(name) ?? '';
    if (text !== '') await builtins['eval']?.({ words: ['eval', text], state, streams, run: runCommand });
  }
}

async function runPipe(
  { commands, isNegated }: Extract<Command, { readonly kind: 'pipe' }>,
  state: ShellState,
  streams: Streams,
): Promise<number> {
  if (commands.length === 1) {
    const status = await tested(commands[0] as Command, state, streams);
    return isNegated ? Number(status === 0) : status;
  }
  let input: Input = streams.input;
  const parts = commands.map((command, index) => {
    const from = input;
    const pipe = index < commands.length - 1 ? openPipe() : undefined;
    input = pipe ?? input;
    const out = pipe?.write ?? streams.out;
    return runIsolated(command, subshell(state), { ...streams, input: from, out }).finally(() => {
      pipe?.end();
      if (index > 0 && 'leave' in from) (from as { leave(): void }).leave();
    });
  });
  const statuses = await Promise.all(parts);
  const status = statuses.at(-1) ?? 0;
  return isNegated ? Number(status === 0) : status;
}

async function runSimple(
  { values: assigned, words, redirects }: Extract<Command, { readonly kind: 'simple' }>,
  state: ShellState,
  streams: Streams,
): Promise<number> {
  const last = { status: 0 };
  const values = valuesOf(state, streams, last);
  let expanded: readonly string[];
  const given: (readonly [string, string])[] = [];
  try {
    expanded = await expandWords(words, values);
    for (const [name, word] of assigned) given.push([name, await wordText(word, values)]);
  } catch (err) {
    if (err instanceof Exit || state.system.killed.aborted) throw err;
    streams.err(`${state.name}: ${errorMessage(err)}\n`);
    throw new Exit(2);
  }
  const [name] = expanded;
  if (state.options.has('x') && name !== undefined) streams.err(`+ ${expanded.join(' ')}\n`);
  if (name === undefined) for (const [key, value] of given) state.values.set(key, value);
  return withRedirects(redirects, state, streams, (changed) =>
    name === undefined
      ? Promise.resolve(last.status)
      : withinBudget(state, changed, () => runWords(expanded, given, state, changed)),
  );
}

async function runWords(
  words: readonly string[],
  given: readonly (readonly [string, string])[],
  state: ShellState,
  streams: Streams,
): Promise<number> {
  const name = words[0] as string;
  const own = state.functions.get(name);
  if (own !== undefined) {
    const positional = state.positional;
    state.positional = words.slice(1);
    try {
      return await runCommand(own, state, streams);
    } catch (err) {
      if (err instanceof ControlFlow && err.kind === 'return') return state.status;
      throw err;
    } finally {
      state.positional = positional;
    }
  }
  const builtin = Object.hasOwn(builtins, name) ? builtins[name] : undefined;
  if (builtin !== undefined) return builtin({ words, state, streams, run: runCommand });
  const executable = findExecutable(name, state.system);
  if (executable === undefined) {
    streams.err(`${state.name}: ${name}: not found\n`);
    return 127;
  }
  const exported = [...state.values].filter(([key]) => state.exported.has(key));
  const env = new Map([...exported, ...given]);
  try {
    return await executable({ argv: words, env, cwd: state.cwd, system: state.system, ...streams });
  } catch (err) {
    if (err instanceof Exit) return err.code;
    if (err instanceof FileError) {
      streams.err(`${name}: ${err.message}\n`);
      return 1;
    }
    throw err;
  }
}

async function withRedirects(
  redirects: readonly Redirect[],
  state: ShellState,
  streams: Streams,
  run: (streams: Streams) => Promise<number>,
): Promise<number> {
  let changed = streams;
  const { files } = state.system;
  for (const { from, kind, target } of redirects) {
    const text = await wordText(target, valuesOf(state, streams));
    const path = resolvePath(state.cwd, text);
    const output = from === 2 ? 'err' : 'out';
    try {
      if (kind === 'text' || kind === 'read') {
        const content = kind === 'text' ? text : path === '/dev/null' ? '' : files.read(path);
        if (content === undefined) throw new FileError('No such file or directory');
        const pieces = [content];
        changed = { ...changed, input: { read: () => Promise.resolve(pieces.shift()) } };
      } else if (kind === 'same') changed = { ...changed, [output]: text === '2' ? changed.err : changed.out };
      else changed = { ...changed, [output]: writerTo(path, kind === 'append', state) };
    } catch (err) {
      if (!(err instanceof FileError)) throw err;
      const what = kind === 'read' ? 'open' : 'create';
      streams.err(`${state.name}: can't ${what} ${text}: ${err.message}\n`);
      return 1;
    }
  }
  return run(changed);
}

/** The log of the container is the output of its first process, which others reach by its name. */
const logPaths: Readonly<Record<string, 'stdout' | 'stderr'>> = {
  '/proc/1/fd/1': 'stdout',
  '/proc/1/fd/2': 'stderr',
  '/dev/stdout': 'stdout',
  '/dev/stderr': 'stderr',
};

function writerTo(path: string, isAppended: boolean, { system }: ShellState): (text: string) => void {
  if (path === '/dev/null') return () => undefined;
  const stream = logPaths[path];
  if (stream !== undefined) return (text) => system.log(text, stream);
  if (!isAppended || system.files.read(path) === undefined) system.files.write(path, '');
  return (text) => system.files.write(path, (system.files.read(path) ?? '') + text);
}

/** `last` gets the status of a script whose output is a part of a word. */
function valuesOf(state: ShellState, streams: Streams, last = { status: 0 }): Values {
  const own: Readonly<Record<string, () => string>> = {
    '?': () => String(state.status),
    $: () => '1',
    '#': () => String(state.positional.length),
    '0': () => state.name,
    '-': () => [...state.options].join(''),
    PWD: () => state.cwd,
    RANDOM: () => String(Math.floor(state.system.clock.monotonicMs() * 7919) % 32_768),
  };
  return {
    get: (name) =>
      Object.hasOwn(own, name)
        ? own[name]?.()
        : /^\d+$/.test(name)
          ? state.positional[Number(name) - 1]
          : state.values.get(name),
    set: (name, value) => void state.values.set(name, value),
    positional: state.positional,
    cwd: state.cwd,
    files: state.system.files,
    output: async (script) => {
      let text = '';
      last.status = await runIsolated(script, subshell(state), {
        ...streams,
        out: (more) => void (text = assertWithinLimit(text + more)),
      });
      return text;
    },
  };
}
