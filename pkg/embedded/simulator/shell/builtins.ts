import { resolvePath } from '../files.ts';
import { Exit } from '../process.ts';
import { ShellSyntaxError } from './parse-word.ts';
import { parseScript } from './parse.ts';
import { lineReader } from './pipe.ts';
import { ControlFlow, type ShellState, type Streams } from './shell-state.ts';
import type { Command } from './syntax.ts';

interface Call {
  /** The command's name first. */
  readonly words: readonly string[];
  readonly state: ShellState;
  readonly streams: Streams;
  readonly run: (command: Command, state: ShellState, streams: Streams) => Promise<number>;
}

type Builtin = (call: Call) => number | Promise<number>;

const count = (word: string | undefined, absent: number): number => (word === undefined ? absent : Number(word) || 0);

/** Runs a text as a part of the script. */
const runText = async (text: string, { state, streams, run }: Call): Promise<number> => {
  try {
    return await run(parseScript(text), state, streams);
  } catch (err) {
    if (!(err instanceof ShellSyntaxError)) throw err;
    streams.err(`${state.name}: ${err.message}\n`);
    throw new Exit(2);
  }
};

function setValue(word: string, { values }: ShellState): string {
  const [, name = word, value] = /^(\w+)=(.*)$/s.exec(word) ?? [];
  if (value !== undefined) values.set(name, value);
  return name;
}

/** The commands that change the shell itself. */
export const builtins: Readonly<Record<string, Builtin>> = {
  ':': () => 0,
  break: ({ words }) => {
    throw new ControlFlow('break', count(words[1], 1));
  },
  continue: ({ words }) => {
    throw new ControlFlow('continue', count(words[1], 1));
  },
  return: ({ words, state }) => {
    state.status = count(words[1], state.status);
    throw new ControlFlow('return');
  },
  exit: ({ words, state }) => {
    throw new Exit(count(words[1], state.status) & 255);
  },
  cd: ({ words: [, to], state, streams }) => {
    const path = resolvePath(state.cwd, to ?? state.values.get('HOME') ?? '/');
    if (!state.system.files.isDirectory(path)) {
      streams.err(`${state.name}: cd: can't cd to ${to ?? path}: No such file or directory\n`);
      return 1;
    }
    state.cwd = path;
    return 0;
  },
  pwd: ({ state, streams }) => {
    streams.out(`${state.cwd}\n`);
    return 0;
  },
  export: ({ words, state }) => {
    for (const word of words.slice(1)) state.exported.add(setValue(word, state));
    return 0;
  },
  local: ({ words, state }) => {
    for (const word of words.slice(1)) setValue(word, state);
    return 0;
  },
  unset: ({ words, state }) => {
    for (const word of words.slice(1)) state.values.delete(word);
    return 0;
  },
  shift: ({ words, state }) => {
    state.positional = state.positional.slice(count(words[1], 1));
    return 0;
  },
  set: ({ words, state }) => {
    const rest = words.slice(1);
    while (/^[-+]\w/.test(rest[0] ?? '')) {
      const option = rest.shift() as string;
      // A name such as pipefail changes nothing here.
      if (option.endsWith('o')) rest.shift();
      for (const letter of option.slice(1).replace(/o$/, ''))
        if (option.startsWith('-')) state.options.add(letter);
        else state.options.delete(letter);
    }
    if (rest[0] === '--') rest.shift();
    if (rest.length > 0) state.positional = rest;
    return 0;
  },
  eval: (call) => runText(call.words.slice(1).join(' '), call),
  '.': (call) => {
    const path = resolvePath(call.state.cwd, call.words[1] ?? '');
    const text = call.state.system.files.read(path);
    if (text !== undefined) return runText(text, call);
    call.streams.err(`${call.state.name}: .: can't open '${call.words[1] ?? ''}': No such file or directory\n`);
    throw new Exit(2);
  },
  exec: async (call) => {
    const words = call.words.slice(1);
    if (words.length === 0) return 0;
    throw new Exit(await runText(words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' '), call));
  },
  trap: ({ words: [, text = '', ...names], state }) => {
    for (const name of names.map((one) => one.replace(/^SIG/, '').replace(/^15$/, 'TERM').replace(/^2$/, 'INT'))) {
      state.traps.set(name === '0' ? 'EXIT' : name, text);
      state.system.onSignal(name, () => state.signals.push(name));
    }
    return 0;
  },
  wait: async ({ state }) => {
    const signalled = new Promise<void>((resolve) => {
      for (const name of state.traps.keys())
        state.system.onSignal(name, () => {
          state.signals.push(name);
          resolve();
        });
    });
    await Promise.race([Promise.all(state.jobs.splice(0)), signalled]);
    return 0;
  },
  read: async ({ words, state, streams: { input } }) => {
    const reader = state.readers.get(input) ?? lineReader(input);
    state.readers.set(input, reader);
    const line = await reader.next();
    const names = words.slice(1).filter((word) => !word.startsWith('-'));
    const fields = (line ?? '').trim().split(/[ \t]+/);
    names.forEach((name, index) =>
      state.values.set(name, index === names.length - 1 ? fields.slice(index).join(' ') : (fields[index] ?? '')),
    );
    return line === undefined ? 1 : 0;
  },
};
