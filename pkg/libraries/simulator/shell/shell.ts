import { resolvePath } from '../files.ts';
import { CommandError } from '../command-error.ts';
import { Exit, type Process, runInterruptible } from '../process.ts';
import { applyShellOptions } from './builtins.ts';
import { InteractiveShell } from './interactive-shell.ts';
import { parseScript } from './parse.ts';
import { lineReader } from './pipe.ts';
import { runIsolated } from './run-script.ts';
import { newShell, type ShellState, type Streams } from './shell-state.ts';
import { ShellSyntaxError } from './syntax.ts';

/** `sh`: runs the script of `-c`, a file, or standard input. */
export async function runShell(process: Process): Promise<number> {
  const { input, out, err, system } = process;
  const streams: Streams = { input, out, err };
  const args = process.argv.slice(1);
  const state = newShell(process);
  const flags = applyShellOptions(args, state, 'cils');
  if (args[0] === '--') args.shift();
  const [first, ...rest] = args;
  if (first?.startsWith('--') === true) throw new CommandError(`unsupported option: ${first}`, 2);
  if (first === undefined && flags.includes('c')) throw new CommandError('-c requires an argument', 2);
  if (first === undefined || flags.includes('s')) {
    state.positional = args;
    return runLines(state, streams, flags.includes('i') || input.onInterrupt !== undefined);
  }
  state.positional = flags.includes('c') ? rest.slice(1) : rest;
  const script = flags.includes('c') ? first : system.files.read(resolvePath(process.cwd, first));
  if (script === undefined) throw new CommandError(`can't open '${first}': No such file or directory`, 2);
  const code = await runInterruptible(input, system, (interruptible) => {
    state.system = interruptible;
    return runScript(script, state, streams);
  });
  state.system = system;
  await runScript(state.traps.get('EXIT') ?? '', state, streams);
  return code;
}

async function runScript(text: string, state: ShellState, streams: Streams): Promise<number> {
  try {
    return await runIsolated(parseScript(text), state, streams);
  } catch (err) {
    if (!(err instanceof ShellSyntaxError)) throw err;
    streams.err(`${state.name}: ${err.message}\n`);
    return 2;
  }
}

async function runLines(state: ShellState, streams: Streams, isTerminal: boolean): Promise<number> {
  const shell = new InteractiveShell(state, streams, isTerminal);
  const lines = lineReader(streams.input);
  state.readers.set(streams.input, lines);
  try {
    for (;;) {
      if (isTerminal) streams.out(shell.isContinuing ? '> ' : `${state.cwd} ${state.system.uid === 0 ? '#' : '$'} `);
      const removeHandler = streams.input.onInterrupt?.(undefined);
      const line = await lines.next().finally(removeHandler);
      if (line === undefined && !shell.isContinuing) return state.status;
      await shell.feed(line);
    }
  } catch (err) {
    if (err instanceof Exit) return err.code;
    throw err;
  }
}
