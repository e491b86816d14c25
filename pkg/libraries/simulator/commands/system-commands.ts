import { sleep as sleepFor } from '../../../base/clock.ts';
import { linkSignal } from '../../../base/signals.ts';
import { CommandError } from '../command-error.ts';
import { type Executable, findExecutable, noInput, type Process, runUntilSignaled, spawn } from '../process.ts';
import { readAll } from '../shell/pipe.ts';
import { unescape } from './format.ts';
import { linesOfText } from './input.ts';
import { type Options, getopt, parseServerOptions } from './options.ts';

const unitSeconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };
const timedOutCode = 124;
/** xargs exits with this code if any command failed. */
const xargsFailureCode = 123;

function durationMs(text: string): number {
  const [, amount, unit = ''] = /^(\d*\.?\d+|inf(?:inity)?)([smhd]?)$/.exec(text) ?? [];
  if (amount === undefined) throw new CommandError(`invalid number '${text}'`);
  return (amount.startsWith('inf') ? 1e9 : Number(amount)) * (unitSeconds[unit] ?? 1) * 1000;
}

const sleep: Executable = async ({ argv: [, ...durations], system: { clock, killed } }) => {
  if (durations.length === 0) throw new CommandError('missing operand');
  const totalMs = durations.reduce((sum, duration) => sum + durationMs(duration), 0);
  await sleepFor(clock, totalMs, { signal: killed });
  return 0;
};

const timeout: Executable = async (process) => {
  const [duration = '', ...command] = getopt(process.argv, '', { stopsAtOperand: true }).operands;
  const { clock, killed } = process.system;
  const delayMs = durationMs(duration);
  const link = linkSignal(killed);
  const timer = clock.after(delayMs, () => link.abort(new Error('timed out')));
  try {
    const code = await spawn({ ...process, system: { ...process.system, killed: link.signal } }, command);
    return link.signal.aborted ? timedOutCode : code;
  } catch (err) {
    if (!link.signal.aborted || killed.aborted) throw err;
    return timedOutCode;
  } finally {
    timer.cancel();
    link.unlink();
  }
};

/** Formats a time with the common conversions of strftime, in UTC. */
function formatDate(format: string, nowMs: number): string {
  const [a = '', d = '', b = '', Y = '', T = ''] = new Date(nowMs).toUTCString().split(/,? /);
  const [H = '', M = '', S = ''] = T.split(':');
  const F = new Date(nowMs).toISOString().slice(0, 10);
  const fields: Readonly<Record<string, string>> = {
    ...{ a, d, b, Y, T, H, M, S, F },
    y: Y.slice(2),
    m: F.slice(5, 7),
    e: d.replace(/^0/, ' '),
    R: `${H}:${M}`,
    s: String(Math.floor(nowMs / 1000)),
    N: `${String(nowMs % 1000).padStart(3, '0')}000000`,
    Z: 'UTC',
    z: '+0000',
    '%': '%',
  };
  return format.replace(/%(.)/g, (all, letter: string) => fields[letter] ?? all);
}

const date: Executable = ({ argv, out, system: { clock } }) => {
  const isoFormats: Readonly<Record<string, string>> = { '-I': '+%F', '-Iseconds': '+%FT%T+00:00' };
  const args = argv.map((arg) => (Object.hasOwn(isoFormats, arg) ? (isoFormats[arg] ?? arg) : arg));
  const [format = '+%a %b %e %T %Z %Y'] = getopt(args, 'u|utc').operands;
  if (!format.startsWith('+')) throw new CommandError(`can't set the date to '${format}'`);
  out(`${formatDate(format.slice(1), clock.nowMs())}\n`);
  return 0;
};

const env: Executable = (process) => {
  const { has, values, operands } = getopt(process.argv, 'i u|unset:', { stopsAtOperand: true });
  const variables = new Map(has('i') ? [] : process.env);
  for (const name of values('u')) variables.delete(name);
  const command = [...operands];
  while (command[0]?.includes('=') === true) {
    const [name = '', value = ''] = (command.shift() ?? '').split(/=(.*)/s);
    variables.set(name, value);
  }
  if (command.length > 0) return spawn({ ...process, env: variables }, command);
  for (const [name, value] of variables) process.out(`${name}=${value}\n`);
  return 0;
};

const printenv: Executable = (process) => {
  const { operands } = getopt(process.argv, '');
  if (operands.length === 0) return env(process);
  for (const name of operands) if (process.env.has(name)) process.out(`${process.env.get(name) ?? ''}\n`);
  return operands.every((name) => process.env.has(name)) ? 0 : 1;
};

const splitArguments = (text: string): string[] =>
  (text.match(/(?:"[^"]*"|'[^']*'|\\.|\S)+/g) ?? []).map((word) =>
    word.replace(/"([^"]*)"|'([^']*)'|\\(.)/g, '$1$2$3'),
  );

/** Groups the input of xargs into the arguments of each command. */
function argumentBatches(text: string, { has, value, number }: Options): readonly (readonly string[])[] {
  const delimiter = has('0') ? '\0' : value('d');
  const lines = linesOfText(text).filter((line) => line.trim() !== '');
  const delimited = delimiter === undefined ? undefined : text.split(unescape(delimiter)).filter(Boolean);
  if (has('I')) return (delimited ?? lines.map((line) => line.trimStart())).map((item) => [item]);
  const groups = has('L') ? lines.map(splitArguments) : (delimited ?? splitArguments(text)).map((item) => [item]);
  if (groups.length === 0) return has('r') ? [] : [[]];
  const size = number('L', number('n', groups.length));
  if (size < 1) throw new CommandError('the batch size must be at least 1');
  return Array.from({ length: Math.ceil(groups.length / size) }, (_, index) =>
    groups.slice(index * size, (index + 1) * size).flat(),
  );
}

const xargs: Executable = async (process) => {
  const spec = 'I: n|max-args: L|max-lines: d|delimiter: 0|null r|no-run-if-empty t|verbose';
  const options = getopt(process.argv, spec, { stopsAtOperand: true });
  const command = options.operands.length === 0 ? ['echo'] : options.operands;
  const placeholder = options.value('I');
  let status = 0;
  for (const batch of argumentBatches(await readAll(process.input), options)) {
    const argv =
      placeholder === undefined
        ? [...command, ...batch]
        : command.map((arg) => arg.replaceAll(placeholder, () => batch.join(' ')));
    if (options.has('t')) process.err(`${argv.join(' ')}\n`);
    if ((await spawn({ ...process, input: noInput }, argv)) !== 0) status = xargsFailureCode;
  }
  return status;
};

const which: Executable = ({ argv, out, system }) => {
  const { operands } = getopt(argv, '');
  const found = operands.filter((name) => findExecutable(name, system) !== undefined);
  for (const name of found) out(`/usr/bin/${name}\n`);
  return Number(found.length < operands.length);
};

function userName({ system: { files, uid } }: Process): string | undefined {
  const accounts = linesOfText(files.read('/etc/passwd') ?? '').map((line) => line.split(':'));
  return accounts.find(([, , id]) => id === String(uid))?.[0] ?? (uid === 0 ? 'root' : undefined);
}

const whoami: Executable = (process) => {
  getopt(process.argv, '');
  const name = userName(process);
  if (name === undefined) throw new CommandError(`unknown uid ${process.system.uid}`);
  process.out(`${name}\n`);
  return 0;
};

const id: Executable = (process) => {
  const { has } = getopt(process.argv, 'u|user g|group');
  const { uid, gid } = process.system;
  const name = userName(process);
  const [user, group] = [name === undefined ? `${uid}` : `${uid}(${name})`, gid === 0 ? '0(root)' : `${gid}`];
  process.out(`${has('u') ? uid : has('g') ? gid : `uid=${user} gid=${group} groups=${group}`}\n`);
  return 0;
};

const ps: Executable = (process) => {
  getopt(process.argv, 'e|A a f u x w');
  const row = (pid: number, argv: readonly string[]): string =>
    `${String(pid).padStart(5)} ${(userName(process) ?? String(process.system.uid)).padEnd(9)} 0:00 ${argv.join(' ')}\n`;
  process.out(`PID   USER     TIME  COMMAND\n${row(1, process.system.command)}${row(7, process.argv)}`);
  return 0;
};

const hostname: Executable = ({ argv, out, system }) => {
  out(`${getopt(argv, 'i|I s|short').has('i') ? system.ip : system.hostname}\n`);
  return 0;
};

const uname: Executable = ({ argv, out, system }) => {
  const { has } = getopt(argv, 'a|all s n r m o');
  const fields = Object.entries({ s: 'Linux', n: system.hostname, r: '6.12.0', m: 'x86_64', o: 'GNU/Linux' });
  const selected = fields.filter(([option]) => has(option, 'a')).map(([, value]) => value);
  out(`${selected.join(' ') || 'Linux'}\n`);
  return 0;
};

const yes: Executable = async ({ argv, out, system: { clock, killed } }) => {
  for (;;) {
    for (let line = 0; line < 100; line++) out(`${argv.slice(1).join(' ') || 'y'}\n`);
    await sleepFor(clock, 100, { signal: killed });
  }
};

function parseBytes(text: string): number {
  const [, amount = '0', unit = ''] = /^(\d+)([kmg]?)/i.exec(text) ?? [];
  return Number(amount) * 1024 ** ' kmg'.indexOf(unit.toLowerCase());
}

/** Allocates the requested memory and holds it. */
const stress: Executable = async (process) => {
  const { value, number } = parseServerOptions(process, 'vm|m: vm-bytes: vm-hang: vm-keep cpu|c: timeout|t:');
  const { clock, killed, allocateMemory } = process.system;
  const workers = number('vm', 0);
  process.out(`stress: info: [1] dispatching hogs: ${number('cpu', 0)} cpu, 0 io, ${workers} vm, 0 hdd\n`);
  for (let worker = 0; worker < workers; worker++) {
    await sleepFor(clock, 200, { signal: killed });
    allocateMemory(parseBytes(value('vm-bytes') ?? '256M'));
  }
  const duration = value('timeout');
  if (duration === undefined) return runUntilSignaled(process);
  await sleepFor(clock, durationMs(duration), { signal: killed });
  return 0;
};

export const systemCommands: Readonly<Record<string, Executable>> = {
  date,
  env,
  false: () => 1,
  hostname,
  id,
  // These two are shell builtins too, and share their implementation.
  kill: (process) => spawn(process, ['sh', '-c', 'kill "$@"', ...process.argv]),
  pwd: (process) => spawn(process, ['sh', '-c', 'pwd "$@"', ...process.argv]),
  printenv,
  ps,
  sleep,
  stress,
  timeout,
  true: () => 0,
  uname,
  which,
  whoami,
  xargs,
  yes,
};
