import { errorMessage } from '../../base/errors.ts';
import { parseOptions, type OptionRow, type Options } from '../../base/options.ts';
import { runSliced } from '../../base/work.ts';
import { hashRevisions } from '../mvcc/hash.ts';
import { decodeDatabase, openDatabase } from '../snapshot/database-format.ts';
import { databaseStatus } from '../snapshot/database-status.ts';
import { humanBytes } from '../ctl/go-format.ts';
import { hashOptions, restoreOptions, statusOptions } from './options.ts';
import { formatColumns, outputFormats, type PrintedValue, type OutputFormat } from './print.ts';
import { recover, recoverOptions } from './recover.ts';
import { CommandError, openSnapshotFile } from './snapshot-file.ts';
import { restoreSnapshot } from './snapshot-restore.ts';

const version = '3.6.8';
const apiVersion = '3.6';

interface UtilityCommand {
  readonly usage: string;
  readonly description: string;
  readonly rows: readonly OptionRow[];
  readonly run: (options: Options) => Promise<void> | void;
}

/** The commands by name. Upstream commands for files that do not exist here are rejected with an alternative. */
export const etcdutlCommands: Readonly<Record<string, UtilityCommand>> = {
  'snapshot restore': {
    usage: 'FILE --data-dir DIR [flags]',
    description: 'Create the data directory for a member of a new cluster from a snapshot of any etcd 3.x.',
    rows: restoreOptions,
    run: restoreSnapshot,
  },
  'snapshot status': {
    usage: 'FILE [flags]',
    description: 'Check the structure of a snapshot and print its status.',
    rows: statusOptions,
    run: printStatus,
  },
  hashkv: {
    usage: 'FILE [flags]',
    description: "Print the hash of a snapshot's history, as HashKV does for a running member.",
    rows: hashOptions,
    run: printHash,
  },
  recover: {
    usage: '--data-dir DIR[,DIR...]',
    description: 'Recover the last consistent state of a cluster whose files are damaged, and keep those files.',
    rows: recoverOptions,
    run: recover,
  },
  version: {
    usage: '',
    description: 'Print the etcd version whose files this tool reads and writes.',
    rows: [],
    run: () => {
      process.stdout.write(`etcdutl version: ${version}\nAPI version: ${apiVersion}\n`);
    },
  },
  defrag: {
    usage: '',
    description: 'Not supported: there is nothing to defragment.',
    rows: [],
    run: () =>
      rejectCommand(
        "defrag: Coxswain data directories never need defragmentation, because snapshots are written whole and the log is purged; for an upstream data directory, use upstream's etcdutl",
      ),
  },
  migrate: {
    usage: '',
    description: 'Not supported: there is only one storage version.',
    rows: [],
    run: () =>
      rejectCommand(
        'migrate: there is only one storage version; to move data to or from upstream etcd, use snapshot save and snapshot restore, which need no migration',
      ),
  },
  backup: {
    usage: '',
    description: 'Not supported: this command is for etcd v2.',
    rows: [],
    run: () => rejectCommand('backup: this command is for etcd v2, which is not supported; use etcdctl snapshot save'),
  },
};

function rejectCommand(message: string): never {
  throw new CommandError(message);
}

export async function runEtcdutl(argv: readonly string[]): Promise<void> {
  const { name, rest } = findCommand(argv);
  const command = etcdutlCommands[name];
  if (command === undefined) {
    const requested =
      argv.includes('--help') || argv.includes('-h') || name === 'help' || (name === '' && argv.length === 0);
    if (!requested && name !== 'snapshot') process.stderr.write(`Error: unknown command "${name}" for "etcdutl"\n`);
    (requested || name === 'snapshot' ? process.stdout : process.stderr).write(usage());
    process.exitCode = requested || name === 'snapshot' ? 0 : 1;
    return;
  }
  const rejected = command.rows.length === 0 && name !== 'version';
  const options = parseOptions(
    {
      name: `etcdutl ${name}`,
      version,
      description: command.description,
      usage: command.usage,
      rows: command.rows,
      argumentsMax: Infinity,
    },
    rejected ? rest.filter((word) => word === '--help' || word === '-h') : rest,
  );
  try {
    await command.run(options);
  } catch (cause) {
    process.stderr.write(`Error: ${errorMessage(cause)}\n`);
    process.exitCode = cause instanceof CommandError ? cause.exitCode : 1;
  }
}

/** Splits the command line into the name of a command and its arguments. -w may come before the name. */
function findCommand(argv: readonly string[]): { readonly name: string; readonly rest: readonly string[] } {
  const words: string[] = [];
  const rest: string[] = [];
  for (let i = 0; i < argv.length; i++) {
    const word = argv[i] as string;
    const name = [...words, word].join(' ');
    if (word === '-w' || word === '--write-out') rest.push(word, argv[++i] ?? '');
    else if (
      !word.startsWith('-') &&
      !Object.hasOwn(etcdutlCommands, words.join(' ')) &&
      (words.length === 0 || Object.keys(etcdutlCommands).some((one) => one.startsWith(name)))
    )
      words.push(word);
    else rest.push(word);
  }
  return { name: words.join(' '), rest };
}

function usage(): string {
  const lines = Object.entries(etcdutlCommands).map(([name, { description }]) => `  ${name.padEnd(18)}${description}`);
  return `usage: etcdutl COMMAND [flags]\n\nOperates on etcd data files while no member is using them.\n\n${lines.join('\n')}\n\nRun "etcdutl COMMAND --help" to list a command's flags.\n`;
}

function outputFormat(options: Options): OutputFormat {
  const text = options.string('write-out');
  const format = outputFormats.find((one) => one === text);
  if (format === undefined)
    throw new CommandError(
      text === 'protobuf'
        ? 'protobuf not supported as output format'
        : `unsupported output format "${text}": one of ${outputFormats.join(', ')}`,
    );
  return format;
}

function printStatus(options: Options): void {
  const format = outputFormat(options);
  const status = databaseStatus(openDatabase(openSnapshotFile('snapshot status', options.args)));
  if (!('hash' in status))
    throw new CommandError(
      `snapshot file integrity check failed. ${status.length} errors found.\n${status.join('\n')}`,
    );
  const columns: PrintedValue[] = [
    { json: 'hash', field: 'Hash', title: 'hash', value: status.hash, text: status.hash.toString(16) },
    { json: 'revision', field: 'Revision', title: 'revision', value: status.revision },
    { json: 'totalKey', field: 'Keys', title: 'total keys', value: status.totalKey },
    {
      json: 'totalSize',
      field: 'Size',
      title: 'total size',
      value: status.totalSize,
      text: humanBytes(status.totalSize),
    },
  ];
  // Files of 3.5 and earlier do not contain it, and the tool of that version does not print it.
  if (status.version !== '')
    columns.push({ json: 'version', field: 'Version', title: 'version', value: status.version });
  process.stdout.write(formatColumns(format, columns));
}

function printHash(options: Options): void {
  const format = outputFormat(options);
  const { store } = decodeDatabase(openSnapshotFile('hashkv', options.args));
  const revision = options.int('rev') === 0 ? store.revision : options.int('rev');
  if (revision > store.revision)
    throw new CommandError(
      `mvcc: required revision is a future revision (${revision}; the file holds up to ${store.revision})`,
    );
  if (revision < store.compactRevision)
    throw new CommandError(
      `mvcc: required revision has been compacted (${revision}; the file begins at ${store.compactRevision})`,
    );
  const hash = runSliced(hashRevisions(store, revision));
  process.stdout.write(
    formatColumns(format, [
      { json: 'hash', field: 'Hash', title: 'hash', value: hash },
      { json: 'hashRevision', field: 'Hash revision', title: 'hash revision', value: revision },
      { json: 'compactRevision', field: 'Compact revision', title: 'compact revision', value: store.compactRevision },
    ]),
  );
}
