import { sleep } from '../../../base/clock.ts';
import { type Process, type Executable, runUntilSignaled } from '../process.ts';
import { parseOptions } from './options.ts';

const units: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };

const pause: Executable = async ({ argv: [, ...times], err, system: { clock, killed } }) => {
  let seconds = 0;
  for (const time of times) {
    const [, amount, unit = 's'] = /^(\d*\.?\d+|infinity)([smhd]?)$/.exec(time) ?? [];
    if (amount === undefined) {
      err(`sleep: invalid number '${time}'\n`);
      return 1;
    }
    seconds += (amount === 'infinity' ? 1e9 : Number(amount)) * (units[unit] ?? 1);
  }
  await sleep(clock, seconds * 1000, { signal: killed });
  return 0;
};

const days = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'];
const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Of the formats of `date` those that scripts use. Containers have the time zone UTC. */
function formatted(format: string, nowMs: number): string {
  const time = new Date(nowMs);
  const two = (value: number): string => String(value).padStart(2, '0');
  const [day = '', month = ''] = [days[time.getUTCDay()], months[time.getUTCMonth()]];
  const fields: Readonly<Record<string, string>> = {
    Y: String(time.getUTCFullYear()),
    m: two(time.getUTCMonth() + 1),
    d: two(time.getUTCDate()),
    e: String(time.getUTCDate()).padStart(2),
    H: two(time.getUTCHours()),
    M: two(time.getUTCMinutes()),
    S: two(time.getUTCSeconds()),
    s: String(Math.floor(nowMs / 1000)),
    N: String(nowMs % 1000)
      .padStart(3, '0')
      .padEnd(9, '0'),
    a: day,
    b: month,
    Z: 'UTC',
    z: '+0000',
    '%': '%',
  };
  return format
    .replaceAll('%F', '%Y-%m-%d')
    .replaceAll('%T', '%H:%M:%S')
    .replaceAll('%R', '%H:%M')
    .replace(/%(.)/g, (all, letter: string) => fields[letter] ?? all);
}

const date: Executable = ({ argv, out, system: { clock } }) => {
  const format = argv.find((word) => word.startsWith('+'))?.slice(1);
  const usual = argv.some((word) => word.startsWith('-I')) ? '%F' : '%a %b %e %T %Z %Y';
  out(`${formatted(format ?? usual, clock.nowMs())}\n`);
  return 0;
};

const env: Executable = (process) => {
  const [, name] = process.argv;
  if (name === undefined) {
    for (const [key, value] of process.env) process.out(`${key}=${value}\n`);
    return 0;
  }
  const value = process.env.get(name);
  if (value !== undefined) process.out(`${value}\n`);
  return value === undefined ? 1 : 0;
};

const ps: Executable = ({ argv, out, system: { command } }) => {
  out(
    `PID   USER     TIME  COMMAND\n    1 root      0:00 ${command.join(' ')}\n    7 root      0:00 ${argv.join(' ')}\n`,
  );
  return 0;
};

const kill: Executable = ({ argv, err, system }) => {
  const { rest } = parseOptions(argv.slice(1), ['s']);
  const name = argv
    .find((word) => /^-\w/.test(word))
    ?.slice(1)
    .replace(/^SIG/, '');
  if (rest[0] !== '1') {
    err(`sh: can't kill pid ${rest[0] ?? ''}: No such process\n`);
    return 1;
  }
  // The kernel protects the first process from signals of its own container, SIGKILL included, unless it reacts to them.
  system.signal(name === undefined || name === '15' ? 'TERM' : name);
  return 0;
};

const yes: Executable = async ({ argv, out, system: { clock, killed } }) => {
  for (;;) {
    for (let line = 0; line < 100; line++) out(`${argv.slice(1).join(' ') || 'y'}\n`);
    await sleep(clock, 100, { signal: killed });
  }
};

const sizes: Readonly<Record<string, number>> = { k: 2 ** 10, m: 2 ** 20, g: 2 ** 30 };

function bytesOf(text: string): number {
  const [, amount = '0', unit = ''] = /^(\d+)([kmg]?)/i.exec(text) ?? [];
  return Number(amount) * (sizes[unit.toLowerCase()] ?? 1);
}

/** Takes as much memory as it is told to, and keeps it. */
const stress: Executable = async (process: Process) => {
  const { value } = parseOptions(process.argv.slice(1), ['vm', 'vm-bytes', 'vm-hang', 'cpu', 'timeout', 'm', 'c', 't']);
  const { clock, killed, allocateMemory } = process.system;
  const workers = Number(value('vm', 'm') ?? 0);
  process.out(`stress: info: [1] dispatching hogs: ${value('cpu', 'c') ?? 0} cpu, 0 io, ${workers} vm, 0 hdd\n`);
  for (let worker = 0; worker < workers; worker++) {
    await sleep(clock, 200, { signal: killed });
    allocateMemory(bytesOf(value('vm-bytes') ?? '256M'));
  }
  const seconds = value('timeout', 't');
  if (seconds === undefined) return runUntilSignaled(process);
  await sleep(clock, Number.parseFloat(seconds) * 1000, { signal: killed });
  return 0;
};

/** Commands that tell about the container, or let time pass. */
export const systemCommands: Readonly<Record<string, Executable>> = {
  sleep: pause,
  date,
  env,
  printenv: env,
  ps,
  kill,
  yes,
  stress,
  true: () => 0,
  false: () => 1,
  hostname: ({ argv, out, system }) => {
    out(`${argv[1] === '-i' ? system.ip : system.hostname}\n`);
    return 0;
  },
  whoami: ({ out }) => {
    out('root\n');
    return 0;
  },
  id: ({ argv, out }) => {
    out(argv[1] === '-u' ? '0\n' : 'uid=0(root) gid=0(root) groups=0(root)\n');
    return 0;
  },
  uname: ({ argv, out, system: { hostname } }) => {
    out(argv[1] === '-a' ? `Linux ${hostname} 6.12.0 x86_64 GNU/Linux\n` : argv[1] === '-r' ? '6.12.0\n' : 'Linux\n');
    return 0;
  },
};
