import type { CommandTable, EtcdctlHost } from './command.ts';
import { Connections } from './connections.ts';
import { EtcdctlError, exitCodes, serverMessage } from './errors.ts';
import { Flags, globalFlags, splitCommandLine, type FlagTable } from './flags.ts';
import { keyCommands } from './key-commands.ts';
import { maintenanceCommands } from './maintenance-commands.ts';
import { memberCommands } from './member-commands.ts';
import { Printer } from './printer.ts';
import { snapshotCommands } from './snapshot-commands.ts';
import { watchCommand } from './watch-command.ts';

export const etcdctlCommands: CommandTable = {
  ...keyCommands,
  watch: watchCommand,
  ...memberCommands,
  ...maintenanceCommands,
  ...snapshotCommands,
  version: {
    usage: '',
    help: "Print the version of upstream's etcdctl whose output this client has",
    run: ({ host }) => host.stdout('etcdctl version: 3.5.16\nAPI version: 3.5\n'),
  },
};

const unsupportedCommands = 'auth check completion downgrade elect lease lock make-mirror role txn user'.split(' ');

const allFlags: FlagTable = Object.fromEntries(
  [globalFlags, ...Object.values(etcdctlCommands).map(({ flags }) => flags ?? {})].flatMap((table) =>
    Object.entries(table),
  ),
);

function flagHelp(title: string, table: FlagTable): string {
  const lines = Object.entries(table).map(([name, flag]) => {
    const spelling = `${flag.short === undefined ? '    ' : `-${flag.short}, `}--${name}`;
    return `  ${spelling.padEnd(35)}${flag.help}${flag.default === undefined ? '' : ` (default ${flag.default})`}\n`;
  });
  return lines.length === 0 ? '' : `\n${title}:\n${lines.join('')}`;
}

function help(name: string): string {
  const command = etcdctlCommands[name];
  const global = flagHelp('Global flags (or ETCDCTL_* variables)', globalFlags);
  if (command !== undefined)
    return `${command.help}\n\nUsage: etcdctl ${name} [flags] ${command.usage}\n${flagHelp('Flags', command.flags ?? {})}${global}`;
  const lines = Object.entries(etcdctlCommands)
    .filter(([other]) => other.startsWith(name))
    .map(([other, { help: text }]) => `  ${other.padEnd(20)}${text}\n`);
  return `Usage: etcdctl COMMAND [flags]\n\nCommands:\n${lines.join('')}${global}`;
}

/** Returns the name of a command or of a command group such as "member", or '' if there are no arguments. */
function commandName([first = '', second]: readonly string[]): string {
  if (first === '' || Object.hasOwn(etcdctlCommands, first)) return first;
  if (unsupportedCommands.includes(first))
    throw new EtcdctlError('badFeature', `the command "${first}" is not supported; use upstream's etcdctl for it`);
  const name = second === undefined ? first : `${first} ${second}`;
  if (Object.keys(etcdctlCommands).some((other) => other === name || other.startsWith(`${name} `))) return name;
  throw new EtcdctlError('error', `unknown command "${name}" for "etcdctl"; run "etcdctl --help" for a list`);
}

async function dispatch(argv: readonly string[], host: EtcdctlHost): Promise<number> {
  if (!['', '3'].includes(host.env['ETCDCTL_API'] ?? ''))
    throw new EtcdctlError('error', `unsupported API version ETCDCTL_API=${host.env['ETCDCTL_API']}; use 3`);
  const line = splitCommandLine(argv, allFlags);
  const isHelp = line.words[0] === 'help';
  const name = commandName(line.words.slice(isHelp ? 1 : 0));
  const command = etcdctlCommands[name];
  const flags = new Flags(command?.flags ?? {}, line, host.env);
  if (command === undefined || isHelp || flags.bool('help')) {
    host.stdout(help(name));
    return 0;
  }
  const printer = new Printer(flags.string('write-out'), flags.bool('hex'), host.stdout);
  const connections = new Connections(flags, host.pkiDirectory);
  const { afterDashes } = line;
  const args = [...line.words.slice(name.split(' ').length), ...(afterDashes ?? [])];
  try {
    return (await command.run({ args, afterDashes, flags, connections, printer, host })) ?? 0;
  } finally {
    connections.close();
  }
}

/** Runs one command line and returns its exit code. */
export async function runEtcdctlCommand(argv: readonly string[], host: EtcdctlHost): Promise<number> {
  try {
    return await dispatch(argv, host);
  } catch (err) {
    host.stderr(`Error: ${serverMessage(err)}\n`);
    return err instanceof EtcdctlError ? err.exitCode : exitCodes.error;
  }
}
