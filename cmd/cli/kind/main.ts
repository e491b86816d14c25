/** `coxswain kind`, which accepts kind's command line. */
import { advice, formatAdvice } from '../../../pkg/base/advice.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { ClusterError } from '../../../pkg/cluster/model/contracts/cluster-error.ts';
import { parseCommandLine, type CommandRow } from '../command-line.ts';
import { commandHelp, twoColumns } from '../help.ts';
import { Session } from '../session.ts';
import { kindActions, kindVersion } from './actions.ts';
import { kindCommands, type KindCommand } from './commands.ts';
import { runOnBuilder } from './docker/builder-fallback.ts';
import { runDocker } from './docker/main.ts';
import { installKind, pathWarning } from './install.ts';

const names = Object.keys(kindCommands) as readonly KindCommand[];
const allFlags = { group: '', summary: '', flags: Object.values(kindCommands).flatMap(({ flags }) => flags) };

const overview = (): string =>
  `Runs kind's commands with Coxswain.\n\nUsage: coxswain kind COMMAND [flags]\n       coxswain kind --install DIR [--docker]\n\nCommands:\n${twoColumns(names.map((name) => [name, kindCommands[name].summary]))}\n--install writes a "kind" executable to DIR, for scripts that call kind.\n--docker also writes a "docker" executable, whose commands, such as exec and stop, act on nodes too.\nIf no engine responds, it builds images in the current cluster.\n`;

/** Scripts pass unset variables as empty values, which kind treats as defaults. */
function withoutEmptyValues(argv: readonly string[]): readonly string[] {
  const isEmptyPair = (at: number): boolean => argv[at]?.startsWith('--') === true && argv[at + 1] === '';
  return argv.filter((word, at) => !/^--[a-z-]+=$/.test(word) && !isEmptyPair(at) && !isEmptyPair(at - 1));
}

async function install(words: readonly string[]): Promise<void> {
  const flags = [
    { name: 'install', value: 'DIR', description: '' },
    { name: 'docker', description: '' },
  ];
  const line = parseCommandLine({ ...allFlags, flags, argumentsMax: 0 }, words);
  if (line === 'help') return void process.stdout.write(overview());
  const directory = line.text('install');
  if (directory === undefined) throw new OptionError('--docker needs --install DIR');
  for (const file of await installKind(directory, { withDocker: line.boolean('docker') === true })) {
    process.stdout.write(`Wrote ${file}\n`);
    const warning = pathWarning(file);
    if (warning !== undefined) process.stderr.write(`Warning: ${warning}\n`);
  }
}

/** Prints the completions of the last word. */
function printCompletions(words: readonly string[]): void {
  const typed = (words.at(-1) ?? '').trim();
  const given = words
    .slice(0, -1)
    .map((word) => `${word} `)
    .join('');
  const name = names.find((each) => given.startsWith(`${each} `));
  const command: CommandRow | undefined = name && kindCommands[name];
  const nextWords = names.flatMap((each) => (each.startsWith(given) ? each.slice(given.length).split(' ', 1) : []));
  const values = typeof command?.completes === 'object' ? command.completes : nextWords;
  const flags = command?.flags.map((flag) => `--${flag.name}`) ?? [];
  for (const word of new Set(typed.startsWith('-') ? flags : values))
    if (word.startsWith(typed)) process.stdout.write(`${word}\n`);
}

async function run(argv: readonly string[], sessionFor: (isQuiet: boolean) => Session): Promise<void> {
  if (/^--(install|docker)(=|$)/.test(argv[0] ?? '')) return install(argv);
  if (argv[0] === '__docker' || argv[0] === '__docker-builder') {
    const handler = argv[0] === '__docker' ? runDocker : runOnBuilder;
    process.exitCode = await handler(argv[1] ?? '', argv.slice(2), sessionFor(false));
    return;
  }
  if (argv[0] === '__complete') return printCompletions(argv.slice(1));
  if (argv[0] === '--version') return void process.stdout.write(`kind version ${kindVersion}\n`);
  const words = withoutEmptyValues(argv).map((word, at) => (at === 0 && word === 'help' ? '--help' : word));
  // Flags can precede the command, so the command is found with the flags of all of them.
  const any = parseCommandLine(
    allFlags,
    words.filter((word) => word !== '--help' && word !== '-h'),
  );
  const given = any === 'help' ? [] : any.args;
  const name = names.find((each) => `${given.join(' ')} `.startsWith(`${each} `));
  if (name === undefined && (given.length === 0 || words.some((word) => word === '--help' || word === '-h')))
    return void process.stdout.write(overview());
  if (name === undefined)
    throw new OptionError(`unknown command "${given.join(' ')}"; Coxswain's kind has ${names.join(', ')}`);
  const [command, length] = [kindCommands[name], name.split(' ').length];
  const line = parseCommandLine({ ...command, argumentsMax: (command.argumentsMax ?? 0) + length }, words);
  if (line === 'help') return void process.stdout.write(commandHelp(`kind ${name}`, command));
  await kindActions[name](line.withArgs(line.args.slice(length)), sessionFor(line.boolean('quiet') === true));
}

/** Like kind, it prints its progress on the standard error, and exits with 1 after any error. */
export async function runKind(argv: readonly string[]): Promise<void> {
  let session: Session | undefined;
  try {
    await run(argv, (isQuiet) => (session = new Session(isQuiet ? 'none' : 'stderr')));
  } catch (err) {
    // The messages of these errors include their causes.
    const cause = err instanceof ClusterError ? err.message : errorMessage(err);
    const message = err instanceof OptionError ? err.advice : cause;
    const fix = err instanceof ClusterError ? advice`fix: ${err.advice}\n` : '';
    process.stderr.write(formatAdvice(advice`ERROR: ${message}\n${fix}`, { cluster: session?.selector }));
    process.exitCode = 1;
  }
}
