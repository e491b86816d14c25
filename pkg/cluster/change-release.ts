/** A command talks only to nodes of its own release. These functions enforce that, and bring a cluster there. */
import { advice, coxswain } from '../base/advice.ts';
import { ClusterError } from './model/contracts/cluster-error.ts';
import type { ClusterSpec } from './model/settings/cluster-spec.ts';
import { writeRecord } from './model/state/cluster-record.ts';
import type { ClusterRecord } from './model/state/formats.ts';
import { bundleRelease } from './rootfs/bundle-files.ts';
import type { ClusterBackend, ClusterHost } from './drivers/backend.ts';
import { isOwnRelease, ownRelease } from './migrations/release.ts';
import { checkMigrations, migrateLeftovers, runMigrations } from './migrations/run-migrations.ts';
import { throwIfInterrupted } from './modes/shutdown/shut-down.ts';

/** No migration leads back. */
function rejectLaterFiles({ migration, release }: ClusterRecord): void {
  if (migration <= ownRelease.migration) return;
  throw new ClusterError(
    'bad-file',
    `the cluster's files are those of a later release of Coxswain (${release}), which this one cannot use`,
    'install that release or a later one',
  );
}

function otherReleaseError({ release }: ClusterRecord): ClusterError {
  const name = release === undefined || release === ownRelease.release ? '' : ` (${release})`;
  return new ClusterError(
    'not-up',
    `the cluster runs another release of Coxswain${name}`,
    advice`run ${coxswain('upgrade')}, which restarts it with this release and keeps its data`,
  );
}

/** Throws if nodes of another release are running. */
export async function requireOwnNodes(record: ClusterRecord | undefined, backend: ClusterBackend): Promise<void> {
  if (record === undefined || isOwnRelease(record) || (await backend.status()).state !== 'running') return;
  rejectLaterFiles(record);
  throw otherReleaseError(record);
}

export interface ReleaseChange {
  readonly stateDirectory: string;
  readonly host: ClusterHost;
  readonly record: ClusterRecord | undefined;
  /** The settings of this command. */
  readonly requested: ClusterSpec;
  readonly openBackend: () => Promise<ClusterBackend>;
  /** Which running nodes may be stopped: none, those of another release, or also those of another build of this one. */
  readonly stops: 'nothing' | 'other release' | 'other build';
}

/** Migrates a cluster of another release or build, so that the next start boots this one. The caller holds the lock. */
export async function changeRelease(change: ReleaseChange): Promise<void> {
  const { stateDirectory, host, record, requested, stops } = change;
  const options = { ...host, stateDirectory, requested, openBackend: change.openBackend };
  if (record === undefined) return migrateLeftovers(options);
  const build = await bundleRelease(host.bundle);
  if (isOwnRelease(record) && record.build === build) return;
  rejectLaterFiles(record);

  const backend = await change.openBackend();
  const { state, holdsApiPort = false } = await backend.status();
  if (state === 'running' && isOwnRelease(record) && stops !== 'other build') return;
  if (state === 'running' && stops === 'nothing') throw otherReleaseError(record);
  await checkMigrations(options, record);
  // A sandbox or a container can run while all of its nodes are off.
  if (state === 'running' || holdsApiPort) throwIfInterrupted(await backend.stop(false));

  const migrated = await runMigrations(options, record);
  await writeRecord(stateDirectory, { ...migrated, ...ownRelease, build, needsUpgrade: true });
}
