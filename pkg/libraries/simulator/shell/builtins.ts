import { aborted } from '../../../base/signals.ts';
import { shellQuote } from '../../../base/shell/quote.ts';
import { evaluateTest } from '../commands/test.ts';
import { getopt } from '../commands/options.ts';
import { resolvePath } from '../files.ts';
import { CommandError } from '../command-error.ts';
import { Exit, findExecutable } from '../process.ts';
import { findJob } from './jobs.ts';
import { parseScript } from './parse.ts';
import { lineReader } from './pipe.ts';
import { ControlFlow, environmentOf, ScriptAbort, type ShellState, type Streams } from './shell-state.ts';
import { type Command, ShellSyntaxError } from './syntax.ts';

interface Call {
  readonly argv: readonly string[];
  /** The exported variables, and the assignments in front of the command. */
  readonly env: ReadonlyMap<string, string>;
  readonly state: ShellState;
  readonly streams: Streams;
  readonly run: (command: Command, state: ShellState, streams: Streams) => Promise<number>;
}

type Builtin = (call: Call) => number | Promise<number>;

function numberArgument(text: string | undefined, fallback: number): number {
  if (text !== undefined && !/^-?\d+$/.test(text)) throw new CommandError(`Illegal number: ${text}`, 2);
  return text === undefined ? fallback : Number(text);
}

/** Runs a script in the current shell. */
export async function runText(text: string, { state, streams, run }: Omit<Call, 'argv' | 'env'>): Promise<number> {
  try {
    return await run(parseScript(text, { aliases: state.aliases }), state, streams);
  } catch (err) {
    if (!(err instanceof ShellSyntaxError)) throw err;
    streams.err(`${state.name}: ${err.message}\n`);
    throw new ScriptAbort();
  }
}

function splitAssignment(word: string): readonly [name: string, value: string | undefined] {
  const [, name, value] = /^([A-Za-z_]\w*)(?:=(.*))?$/s.exec(word) ?? [];
  if (name === undefined) throw new CommandError(`${word}: bad variable name`, 2);
  return [name, value];
}

const cd: Builtin = ({ argv, state }) => {
  const [operand = state.variables.get('HOME') ?? '/'] = getopt(argv, '').operands;
  const path = resolvePath(state.cwd, operand === '-' ? (state.variables.get('OLDPWD') ?? '.') : operand);
  if (!state.system.files.isDirectory(path))
    throw new CommandError(`can't cd to ${operand}: No such file or directory`);
  state.variables.set('OLDPWD', state.cwd);
  state.cwd = path;
  return 0;
};

const exportVariables: Builtin = ({ argv, state, streams }) => {
  const { operands } = getopt(argv, 'p');
  if (operands.length === 0)
    for (const [name, value] of environmentOf(state)) streams.out(`export ${name}=${shellQuote(value)}\n`);
  for (const [name, value] of operands.map(splitAssignment)) {
    state.exported.add(name);
    if (value !== undefined) state.variables.set(name, value);
  }
  return 0;
};

const local: Builtin = ({ argv, state: { shadowed, variables } }) => {
  if (shadowed === undefined) throw new CommandError('not in a function', 2);
  for (const [name, value] of getopt(argv, '').operands.map(splitAssignment)) {
    if (!shadowed.has(name)) shadowed.set(name, variables.get(name));
    if (value !== undefined) variables.set(name, value);
  }
  return 0;
};

const shellOptions = new Map([
  ...['e', 'u', 'x', 'pipefail'].map((name) => [name, name] as const),
  ['errexit', 'e'],
  ['nounset', 'u'],
  ['xtrace', 'x'],
]);

/** Consumes the leading `-e`, `+x` and `-o NAME` arguments. Letters in `extra` are returned instead of applied. */
export function applyShellOptions(args: string[], { options }: ShellState, extra = ''): string {
  let found = '';
  while (/^[-+]\w/.test(args[0] ?? '')) {
    const [sign, ...letters] = args.shift() ?? '';
    for (const letter of letters) {
      const name = letter === 'o' ? (args.shift() ?? '') : letter;
      const option = shellOptions.get(name);
      if (extra.includes(letter)) found += letter;
      else if (option === undefined) throw new CommandError(`unsupported option: ${name}`, 2);
      else if (sign === '-') options.add(option);
      else options.delete(option);
    }
  }
  return found;
}

const set: Builtin = ({ argv, state, streams }) => {
  const args = argv.slice(1);
  if (args.length === 0) for (const [name, value] of state.variables) streams.out(`${name}=${shellQuote(value)}\n`);
  applyShellOptions(args, state);
  if (args.length > 0) state.positional = args[0] === '--' ? args.slice(1) : args;
  return 0;
};

const source: Builtin = async (call) => {
  const [, file = ''] = call.argv;
  const text = call.state.system.files.read(resolvePath(call.state.cwd, file));
  if (text !== undefined) return runText(text, call);
  call.streams.err(`${call.state.name}: .: can't open '${file}': No such file or directory\n`);
  throw new ScriptAbort();
};

const trap: Builtin = ({ argv, state }) => {
  const [action = '', ...signals] = getopt(argv, '').operands;
  const numbered: Readonly<Record<string, string>> = { 0: 'EXIT', 1: 'HUP', 2: 'INT', 3: 'QUIT', 15: 'TERM' };
  for (const name of signals.map((signal) => numbered[signal] ?? signal.replace(/^SIG/, ''))) {
    state.traps.set(name, action === '-' ? '' : action);
    state.system.onSignal(name, () => state.pendingSignals.push(name));
  }
  return 0;
};

/** Waits for background jobs. A trapped signal ends the wait. */
const wait: Builtin = async ({ argv, state }) => {
  const { operands } = getopt(argv, '');
  const jobs = operands.length === 0 ? [...state.jobs] : operands.map((reference) => findJob(state, reference));
  const signaled = new Promise<void>((resolve) => {
    for (const name of state.traps.keys())
      state.system.onSignal(name, () => {
        state.pendingSignals.push(name);
        resolve();
      });
  });
  const statuses = await Promise.race([Promise.all(jobs.map(({ done }) => done)), signaled]);
  return operands.length === 0 ? 0 : (statuses?.at(-1) ?? 0);
};

const fg: Builtin = ({ argv, state, streams }) => {
  const [reference = '%'] = getopt(argv, '').operands;
  const job = findJob(state, reference.startsWith('%') ? reference : `%${reference}`);
  streams.out(`${job.source}\n`);
  void aborted(state.system.killed).then(() => job.kill());
  return job.done;
};

const kill: Builtin = ({ argv, state }) => {
  const args = argv.slice(1);
  if (args[0] === '-s') args.splice(0, 2, `-${args[1] ?? ''}`);
  const signal = args[0]?.startsWith('-') === true ? (args.shift() ?? '').replace(/^-(?:SIG)?/, '') : 'TERM';
  const name = { 1: 'HUP', 2: 'INT', 3: 'QUIT', 9: 'KILL', 15: 'TERM' }[signal] ?? signal;
  if (!/^(?:0|HUP|INT|QUIT|KILL|TERM|USR[12])$/.test(name)) throw new CommandError(`unsupported signal: ${signal}`);
  if (args.length === 0) throw new CommandError('usage: kill [-SIGNAL] PID|%JOB...', 2);
  for (const reference of args) {
    const job = reference === '1' ? undefined : findJob(state, reference);
    if (job?.isRunning === false) throw new CommandError(`${reference}: No such process`);
    if (name === '0') continue;
    // The kernel protects PID 1 from a SIGKILL that is sent from inside its container.
    if (job === undefined && name !== 'KILL') state.system.signal(name);
    job?.kill();
  }
  return 0;
};

const read: Builtin = async ({ argv, env, state, streams: { input, err } }) => {
  const { operands, value } = getopt(argv, 'r p:');
  const names = operands.length === 0 ? ['REPLY'] : operands;
  err(value('p') ?? '');
  const reader = state.readers.get(input) ?? lineReader(input);
  state.readers.set(input, reader);
  const line = await reader.next();
  const separators = env.get('IFS') ?? state.variables.get('IFS') ?? ' \t';
  const trim = (text: string): string => (separators.includes(' ') ? text.trim() : text);
  let rest = trim(line ?? '');
  for (const [index, name] of names.entries()) {
    const end = index === names.length - 1 ? -1 : rest.split('').findIndex((char) => separators.includes(char));
    state.variables.set(name, end < 0 ? rest : rest.slice(0, end));
    rest = end < 0 ? '' : trim(rest.slice(end + 1));
  }
  return line === undefined ? 1 : 0;
};

const alias: Builtin = ({ argv, state: { aliases }, streams }) => {
  const { operands } = getopt(argv, 'p');
  for (const operand of operands.length === 0 ? [...aliases.keys()] : operands) {
    const [, name = operand, definition] = /^([^=]+)=(.*)$/s.exec(operand) ?? [];
    const current = aliases.get(name);
    if (definition !== undefined) aliases.set(name, definition);
    else if (current === undefined) throw new CommandError(`${name}: not found`);
    else streams.out(`alias ${name}=${shellQuote(current)}\n`);
  }
  return 0;
};

const unalias: Builtin = ({ argv, state: { aliases } }) => {
  const { has, operands } = getopt(argv, 'a');
  if (has('a')) aliases.clear();
  for (const name of operands) if (!aliases.delete(name)) throw new CommandError(`${name}: not found`);
  return 0;
};

/** Describes what a command name refers to, or returns undefined. */
function describeCommand(name: string, state: ShellState): string | undefined {
  if (state.aliases.has(name)) return `an alias for ${state.aliases.get(name) ?? ''}`;
  if (state.functions.has(name)) return 'a function';
  if (Object.hasOwn(builtins, name)) return 'a shell builtin';
  return findExecutable(name, state.system) && `/usr/bin/${name}`;
}

const type: Builtin = ({ argv, state, streams }) => {
  for (const name of getopt(argv, '').operands) {
    const description = describeCommand(name, state);
    if (description === undefined) throw new CommandError(`${name}: not found`);
    streams.out(`${name} is ${description}\n`);
  }
  return 0;
};

const command: Builtin = (call) => {
  const { has, operands } = getopt(call.argv, 'v', { stopsAtOperand: true });
  const [name = ''] = operands;
  if (!has('v'))
    return runText(operands.map(shellQuote).join(' '), { ...call, state: { ...call.state, functions: new Map() } });
  const description = describeCommand(name, call.state);
  if (description !== undefined) call.streams.out(`${description.startsWith('/') ? description : name}\n`);
  return description === undefined ? 1 : 0;
};

/** The commands that read or change the shell's own state. */
export const builtins: Readonly<Record<string, Builtin>> = {
  ':': () => 0,
  '.': source,
  '[[': ({ argv, state: { cwd, system } }) => Number(!evaluateTest(argv.slice(1), { cwd, system }, true)),
  alias,
  break: ({ argv }) => {
    throw new ControlFlow('break', numberArgument(argv[1], 1));
  },
  cd,
  command,
  continue: ({ argv }) => {
    throw new ControlFlow('continue', numberArgument(argv[1], 1));
  },
  eval: (call) => runText(call.argv.slice(1).join(' '), call),
  exec: async (call) => {
    const { operands } = getopt(call.argv, '', { stopsAtOperand: true });
    if (operands.length === 0) throw new CommandError('redirecting the shell itself is not supported');
    throw new Exit(await runText(operands.map(shellQuote).join(' '), call));
  },
  exit: ({ argv, state }) => {
    throw new Exit(numberArgument(argv[1], state.status) & 255);
  },
  export: exportVariables,
  fg,
  jobs: ({ argv, state, streams }) => {
    const { has } = getopt(argv, 'p');
    for (const { id, pid, source: text } of state.jobs.filter(({ isRunning }) => isRunning))
      streams.out(has('p') ? `${pid}\n` : `[${id}]  Running    ${text} &\n`);
    return 0;
  },
  kill,
  local,
  pwd: ({ argv, state, streams }) => {
    getopt(argv, 'L P');
    streams.out(`${state.cwd}\n`);
    return 0;
  },
  read,
  return: ({ argv, state }) => {
    state.status = numberArgument(argv[1], state.status);
    throw new ControlFlow('return');
  },
  set,
  shift: ({ argv, state }) => {
    state.positional = state.positional.slice(numberArgument(argv[1], 1));
    return 0;
  },
  source,
  trap,
  type,
  unalias,
  unset: ({ argv, state }) => {
    const { has, operands } = getopt(argv, 'f v');
    for (const name of operands) (has('f') ? state.functions : state.variables).delete(name);
    return 0;
  },
  wait,
};
