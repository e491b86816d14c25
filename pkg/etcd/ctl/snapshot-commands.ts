import { createHash } from 'node:crypto';
import type { ISnapshotResponse } from 'etcd3';
import { replaceFile } from '../../base/files/replace-file.ts';
import { onlyArgument, type CommandTable, type Invocation } from './command.ts';
import { EtcdctlError, serverMessage } from './errors.ts';
import type { FlagTable } from './flags.ts';

const digestBytes = 32;

/** Passes a snapshot through, and throws at the end unless its trailer is the SHA-256 of the preceding bytes. */
export async function* verifySnapshot(chunks: AsyncIterable<Pick<ISnapshotResponse, 'blob'>>): AsyncIterable<Buffer> {
  const hash = createHash('sha256');
  let tail = Buffer.alloc(0);
  for await (const { blob } of chunks) {
    const pending = Buffer.concat([tail, blob]);
    hash.update(pending.subarray(0, -digestBytes));
    tail = pending.subarray(-digestBytes);
    yield blob;
  }
  if (!hash.digest().equals(tail)) throw new Error('the snapshot is incomplete: its SHA-256 checksum does not match');
}

async function save({ args, flags, connections, host }: Invocation): Promise<void> {
  const file = onlyArgument(args, 'snapshot save expects one argument');
  try {
    if (connections.endpoints.length !== 1)
      throw new Error(
        `snapshot must be requested to one selected node, not multiple [${connections.endpoints.join(' ')}]`,
      );
    const { maintenance } = await connections.connect();
    await replaceFile(
      file,
      async (handle) => {
        // A large snapshot takes longer than the default timeout.
        const stream = await maintenance.snapshot(flags.has('command-timeout') ? connections.deadline() : {});
        for await (const blob of verifySnapshot(stream as unknown as AsyncIterable<ISnapshotResponse>))
          await handle.writeFile(blob);
      },
      { mode: 0o600 },
    );
  } catch (cause) {
    throw new EtcdctlError('interrupted', serverMessage(cause), { cause });
  }
  host.stdout(`Snapshot saved at ${file}\n`);
}

const restoreFlags: FlagTable = {
  'data-dir': { type: 'string', help: 'Create this data directory (default NAME.etcd)' },
  'wal-dir': { type: 'string', help: 'Put the write-ahead log in this directory' },
  name: { type: 'string', default: 'default', help: 'Set the name of the member' },
  'initial-cluster': { type: 'string', help: 'Set the members of the new cluster, as NAME=PEER_URL,...' },
  'initial-cluster-token': { type: 'string', help: 'Set the token of the new cluster' },
  'initial-advertise-peer-urls': { type: 'string', help: 'Set the peer URLs of the member' },
  'skip-hash-check': { type: 'bool', help: 'Accept a file that was copied from a data directory' },
  'bump-revision': { type: 'int', help: 'Add this number to the revision' },
  'mark-compacted': { type: 'bool', help: 'Compact all earlier revisions' },
};

function restore({ args, flags, host }: Invocation): Promise<number> {
  const given = Object.entries(restoreFlags)
    .filter(([name]) => flags.has(name))
    .map(([name, { type }]) => `--${name}=${type === 'bool' ? flags.bool(name) : flags.string(name)}`);
  if (!flags.has('data-dir')) given.push(`--data-dir=${flags.string('name')}.etcd`);
  host.stderr('Deprecated: Use `etcdutl snapshot restore` instead.\n\n');
  return host.etcdutl(['snapshot', 'restore', ...given, '--', ...args]);
}

function status({ args, printer, host }: Invocation): Promise<number> {
  host.stderr('Deprecated: Use `etcdutl snapshot status` instead.\n\n');
  return host.etcdutl(['snapshot', 'status', `--write-out=${printer.format}`, '--', ...args]);
}

export const snapshotCommands: CommandTable = {
  'snapshot save': { usage: 'FILE', help: 'Save a snapshot of one endpoint', run: save },
  'snapshot restore': {
    usage: 'FILE',
    help: 'Create a data directory from a snapshot',
    flags: restoreFlags,
    run: restore,
  },
  'snapshot status': { usage: 'FILE', help: 'Print the status of a snapshot', run: status },
};
