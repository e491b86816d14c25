import { existsSync } from 'node:fs';
import path from 'node:path';
import { syncDirectory } from '../../base/files/replace-file.ts';
import { withChanges } from '../model/settings/cluster-spec.ts';
import { writeRecord } from '../model/state/cluster-record.ts';
import type { ClusterRecord } from '../model/state/formats.ts';
import { ownedDirectoriesOf, sandboxFiles, sandboxOf } from '../model/state/layout.ts';
import { listDirectory } from '../host/proc.ts';
import { Toolbox } from '../host/toolbox.ts';
import { rejectHostLinks } from '../drivers/namespaces/host-links.ts';
import type { Migration, MigrationContext } from './migration.ts';
import { migrations } from './migrations.ts';

export type MigrationOptions = Omit<MigrationContext, 'spec'>;

/** Applies migrations to the disks in a directory. By default it applies all, which a saved cluster needs. */
export async function migrateDisks(nodes: string, wanted: readonly Migration[] = migrations): Promise<void> {
  if (wanted.every((migration) => migration.migrateDisk === undefined)) return;
  for (const name of listDirectory(nodes)) {
    const disk = path.join(nodes, name);
    await rejectHostLinks(disk);
    for (const migration of wanted) await migration.migrateDisk?.(disk);
  }
}

/** Throws if a pending migration needs the user's help. It changes nothing, so the nodes may be running. */
export async function checkMigrations(options: MigrationOptions, record: ClusterRecord): Promise<void> {
  for (const migration of migrations.slice(record.migration)) {
    await migration.check?.({ ...options, spec: record.spec });
  }
}

/** Runs the pending migrations, and returns the new record. The caller holds the lock, and all nodes are off. */
export async function runMigrations(options: MigrationOptions, initial: ClusterRecord): Promise<ClusterRecord> {
  const { stateDirectory, signal } = options;
  const root = sandboxOf(stateDirectory);
  let record = initial;
  let syncedMs = 0;
  // The oldest records are completed from files that the migrations change.
  await writeRecord(stateDirectory, record);
  for (const migration of migrations.slice(record.migration)) {
    signal?.throwIfAborted();
    const context = { ...options, spec: record.spec };
    await migration.migrate?.(context);
    await migrateDisks(sandboxFiles.nodes.pathIn(root), [migration]);
    // After a power cut, the record must not be ahead of the files.
    const beganMs = Date.now();
    if (existsSync(root)) await new Toolbox(stateDirectory).sync(ownedDirectoriesOf(stateDirectory), syncedMs);
    await syncDirectory(stateDirectory);
    syncedMs = beganMs;
    const spec = withChanges(record.spec, migration.changedSettings?.(context) ?? {});
    record = { ...record, spec, migration: record.migration + 1 };
    await writeRecord(stateDirectory, record);
  }
  return record;
}

/** Prepares a directory for a new cluster. A deleted cluster of any release may have left its images there. */
export async function migrateLeftovers(options: MigrationOptions): Promise<void> {
  for (const migration of migrations) await migration.migrate?.({ ...options, spec: undefined });
}

/** Lets a deletion find the files of any release, without the time and the space that a migration needs. */
export async function prepareDeletion(stateDirectory: string): Promise<void> {
  for (const migration of migrations) await migration.prepareDeletion?.(stateDirectory);
}
