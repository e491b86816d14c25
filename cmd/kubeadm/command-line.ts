import { OptionError, parseOptions, type OptionRow, type Options } from '../../pkg/base/options.ts';
import { kubernetesVersion } from '../../pkg/kubeadm/config/constants.ts';
import { allRows, commonRows, rowsOf, type OptionName } from '../../pkg/kubeadm/commands/options.ts';

export interface Invocation {
  readonly options: Options;
  /** Words behind the command that are no flags. */
  readonly args: readonly string[];
  /** Names of the flags that were typed. */
  readonly given: readonly string[];
}

export interface KubeadmCommand {
  /** ['token', 'create'] */
  readonly words: readonly string[];
  readonly prose: string;
  /** What --help says before the flags. */
  readonly details?: string;
  /** Words that may follow, for --help. */
  readonly usage?: string;
  readonly argsMax: number;
  readonly flags: readonly OptionName[];
  readonly run: (invocation: Invocation) => Promise<void> | void;
}

interface Word {
  readonly index: number;
  readonly text: string;
}

interface Scan {
  readonly positional: readonly Word[];
  readonly given: readonly OptionRow[];
}

/** Tells flags and their values from other words, wherever they stand. */
function scan(argv: readonly string[]): Scan {
  const positional: Word[] = [];
  const given: OptionRow[] = [];
  for (let index = 0; index < argv.length; index++) {
    const text = argv[index] ?? '';
    if (text === '--') {
      argv.slice(index + 1).forEach((rest, offset) => positional.push({ index: index + 1 + offset, text: rest }));
      break;
    }
    if (!text.startsWith('-') || text === '-') {
      positional.push({ index, text });
      continue;
    }
    if (['-h', '--help', '--version'].includes(text)) continue;
    const name = text.replace(/^-+/, '').split('=')[0] ?? '';
    const row = allRows.find((known) =>
      text.startsWith('--') ? known.name === name : known.short === name.slice(0, 1),
    );
    if (row === undefined) throw new OptionError(`unknown flag: ${text.split('=')[0]}`);
    given.push(row);
    const hasValue = text.includes('=') || (!text.startsWith('--') && name.length > 1);
    if (row.type !== 'bool' && !hasValue) index++;
  }
  return { positional, given };
}

const isPrefix = (words: readonly string[], of: readonly string[]): boolean =>
  words.every((word, index) => of[index] === word);

/** The text for a command that is not complete. */
function groupHelp(commands: readonly KubeadmCommand[], words: readonly string[]): string {
  const below = commands.filter((command) => isPrefix(words, command.words));
  const width = Math.max(...below.map((command) => command.words.join(' ').length)) + 2;
  const lines = below.map((command) => `  ${command.words.join(' ').padEnd(width)}${command.prose}`);
  return `usage: kubeadm ${[...words, 'COMMAND'].join(' ')} [flags]\n\n${lines.join('\n')}\n\nkubeadm COMMAND --help lists its flags.\n`;
}

export interface Found {
  readonly command: KubeadmCommand;
  readonly invocation: Invocation;
}

/** -o=json and -ojson as --output=json. */
function longForm(word: string, rows: readonly OptionRow[]): string {
  const [, short, value = ''] = /^-([a-z])=?(.*)$/.exec(word) ?? [];
  const row = short === undefined || short === 'h' ? undefined : rows.find((known) => known.short === short);
  return row === undefined ? word : `--${row.name}${value === '' ? '' : `=${value}`}`;
}

/** The command that the words name, with its options; a text to print when they ask for help on a group of commands. */
export function findKubeadmCommand(commands: readonly KubeadmCommand[], argv: readonly string[]): Found | string {
  const { positional, given } = scan(argv);
  const words = positional.map(({ text }) => text);
  const command = [...commands]
    .sort((a, b) => b.words.length - a.words.length)
    .find((candidate) => isPrefix(candidate.words, words));
  if (command === undefined) {
    const known = words.filter((_, index) => commands.some((row) => isPrefix(words.slice(0, index + 1), row.words)));
    const wrong = words[known.length];
    if (wrong === undefined && (words.length === 0 || argv.includes('--help') || argv.includes('-h')))
      return groupHelp(commands, words);
    const below = commands.filter((row) => isPrefix(known, row.words)).map((row) => row.words[known.length]);
    throw new OptionError(
      wrong === undefined
        ? `missing subcommand; "${words.at(-1)}" is not meant to be run on its own: there are ${[...new Set(below)].join(', ')}`
        : `unknown command "${wrong}" for "${['kubeadm', ...known].join(' ')}"; there are ${[...new Set(below)].join(', ')}`,
    );
  }
  const path = `kubeadm ${command.words.join(' ')}`;
  const rows = [...rowsOf(command.flags), ...commonRows];
  const foreign = given.find(({ name }) => !rows.some((row) => row.name === name));
  if (foreign !== undefined)
    throw new OptionError(`unknown flag: --${foreign.name}; "${path} --help" lists those of this command`);
  const args = words.slice(command.words.length);
  if (args.length > command.argsMax) throw new OptionError(`unknown argument "${args[command.argsMax]}" for "${path}"`);
  // parseOptions prints the help and ends this process.
  if (command.details !== undefined && (argv.includes('--help') || argv.includes('-h')))
    process.stdout.write(`${command.details}\n`);
  const named = new Set(positional.slice(0, command.words.length).map(({ index }) => index));
  const options = parseOptions(
    {
      name: path,
      version: kubernetesVersion,
      prose: command.prose,
      rows,
      ...(command.usage !== undefined && { usage: `${command.usage} [flags]` }),
    },
    argv.filter((_, index) => !named.has(index)).map((word) => longForm(word, rows)),
  );
  return { command, invocation: { options, args, given: given.map(({ name }) => name) } };
}
