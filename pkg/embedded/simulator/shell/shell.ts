import { Exit, type Process, runInterruptible } from '../process.ts';
import { ShellSyntaxError } from './parse-word.ts';
import { parseScript } from './parse.ts';
import { lineReader } from './pipe.ts';
import { runIsolated, runCommand } from './run-script.ts';
import { ControlFlow, newShell, type ShellState, type Streams } from './shell-state.ts';
import { resolvePath } from '../files.ts';

/** `sh`: runs `-c SCRIPT`, a file, or the lines that it reads. */
export async function runShell(process: Process): Promise<number> {
  const words = process.argv.slice(1);
  const { input, out, err } = process;
  const streams: Streams = { input, out, err };
  const options: string[] = [];
  while (/^-\w/.test(words[0] ?? '')) options.push(...(words.shift() as string).slice(1));
  const isGiven = options.includes('c');
  const [first, ...rest] = words;
  const state = newShell(process, isGiven ? rest.slice(1) : rest);
  for (const option of options) if ('ex'.includes(option)) state.options.add(option);
  if (!isGiven && first === undefined)
    return runLines(state, streams, options.includes('i') || process.isTerminal === true);
  const script = isGiven ? (first ?? '') : process.system.files.read(resolvePath(process.cwd, first ?? ''));
  if (script === undefined) {
    process.err(`${state.name}: can't open '${first ?? ''}': No such file or directory\n`);
    return 2;
  }
  const code = await runInterruptible(input, process.system, (system) => {
    state.system = system;
    return runText(script, state, streams);
  });
  state.system = process.system;
  return atEnd(state, streams, code);
}

/** Runs what `trap ... EXIT` wants. */
async function atEnd(state: ShellState, streams: Streams, code: number): Promise<number> {
  const text = state.traps.get('EXIT');
  if (text !== undefined) await runText(text, state, streams);
  return code;
}

async function runText(text: string, state: ShellState, streams: Streams): Promise<number> {
  try {
    return await runIsolated(parseScript(text), state, streams);
  } catch (err) {
    if (!(err instanceof ShellSyntaxError)) throw err;
    streams.err(`${state.name}: ${err.message}\n`);
    return 2;
  }
}

/** A shell that somebody types into, or whose script comes through a pipe. */
async function runLines(state: ShellState, streams: Streams, isPrompted: boolean): Promise<number> {
  const { input, out, err } = streams;
  const lines = lineReader(input);
  const { system } = state;
  let text = '';
  for (;;) {
    if (isPrompted) out(text === '' ? `${state.cwd} # ` : '> ');
    const forget = input.onInterrupt?.(undefined);
    const line = await lines.next().finally(forget);
    if (line === undefined && text === '') return state.status;
    text += `${line ?? ''}\n`;
    try {
      state.status = await runInterruptible(input, system, (during) => {
        state.system = during;
        return runCommand(parseScript(text), state, streams);
      });
    } catch (thrown) {
      if (thrown instanceof Exit) return thrown.code;
      if (!(thrown instanceof ShellSyntaxError || thrown instanceof ControlFlow)) throw thrown;
      const isOpen = /unterminated|end of file/.test(thrown.message);
      if (isOpen && line !== undefined) continue;
      err(`${state.name}: ${thrown.message}\n`);
      state.status = 2;
    }
    text = '';
  }
}
