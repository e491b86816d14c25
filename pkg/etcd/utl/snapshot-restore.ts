import { setImmediate as nextTurn } from 'node:timers/promises';
import { createLogger } from '../../base/create-logger.ts';
import type { Options } from '../../base/options.ts';
import { decodeDatabase, DatabaseFormat, digestBytes, fileDigest, hasDigest } from '../snapshot/database-format.ts';
import type { SnapshotSource } from '../snapshot/member-state.ts';
import { restoreDirectory } from '../snapshot/restore-directory.ts';
import { initialMembersOf } from '../snapshot/membership.ts';
import { NodeFileSystem } from '../wal/node-file-system.ts';
import { badArgumentsExitCode, CommandError, openSnapshotFile } from './snapshot-file.ts';

/** Creates a member's data directory from a snapshot. */
export async function restoreSnapshot(options: Options): Promise<void> {
  const source = openSnapshotFile('snapshot restore', options.args);
  const dataDirectory = options.optional('data-dir');
  if (dataDirectory === undefined) throw new CommandError('required flag(s) "data-dir" not set');
  const bumpRevision = options.int('bump-revision');
  if (bumpRevision < 0) throw new CommandError(`--bump-revision: ${bumpRevision} is negative`, badArgumentsExitCode);
  if (bumpRevision > 0 !== options.bool('mark-compacted'))
    throw new CommandError('--mark-compacted required if --revision-bump > 0', badArgumentsExitCode);
  const initialMembers = initialMembersOf(initialCluster(options), options.string('initial-cluster-token'));
  const name = options.string('name');
  const own = initialMembers.members.find((member) => member.name === name);
  if (own === undefined)
    throw new CommandError(`couldn't find local name "${name}" in the initial cluster configuration`);
  const advertised = options.list('initial-advertise-peer-urls');
  if ([...own.peerUrls].sort().join() !== [...advertised].sort().join()) {
    throw new CommandError(
      `--initial-cluster has ${own.peerUrls.map((url) => `${name}=${url}`).join()} but missing from --initial-advertise-peer-urls=${advertised.join()}`,
    );
  }
  if (!options.bool('skip-hash-check')) verify(source);
  const logger = createLogger('etcdutl', 'info');
  const files = new NodeFileSystem();
  const state = decodeDatabase(source);
  await restoreDirectory(state, {
    dataDirectory,
    walDirectory: options.optional('wal-dir'),
    initialMembers,
    memberId: own.id,
    format: new DatabaseFormat(() => nextTurn()),
    files,
    logger,
    bumpRevision,
  });
  await files.close();
  logger.info(
    {
      snapshot: source.name,
      dataDir: dataDirectory,
      member: own.id.toString(16),
      cluster: initialMembers.clusterId.toString(16),
      revision: state.store.revision + bumpRevision,
      leases: state.leases.length,
      authEnabled: state.auth?.enabled === true,
    },
    'restored snapshot',
  );
}

/** Verifies the digest, with upstream's error messages. */
function verify(source: SnapshotSource): void {
  if (!hasDigest(source)) throw new CommandError('snapshot missing hash but --skip-hash-check=false');
  const expected = source.read(source.size - digestBytes, digestBytes);
  const actual = fileDigest(source);
  if (!actual.equals(expected))
    throw new CommandError(
      `expected sha256 [${[...expected].join(' ')}], got [${[...actual].join(' ')}]: ${source.name} is damaged`,
    );
}

function initialCluster(options: Options): Map<string, string[]> {
  const cluster = new Map<string, string[]>();
  for (const pair of options.list('initial-cluster')) {
    const at = pair.indexOf('=');
    const url = pair.slice(at + 1);
    if (at <= 0 || !URL.canParse(url))
      throw new CommandError(`--initial-cluster: "${pair}" is not name=url`, badArgumentsExitCode);
    cluster.set(pair.slice(0, at), [...(cluster.get(pair.slice(0, at)) ?? []), url]);
  }
  return cluster;
}
