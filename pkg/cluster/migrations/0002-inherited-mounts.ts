/**
 * A fork of release 2.5.0 or older inherited the writable mounts of its source. Its record does not say that it is a
 * fork, but it has the CA of an older cluster with the same mount.
 */
import { readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { advice, coxswain } from '../../base/advice.ts';
import { attempt } from '../../base/errors.ts';
import type { HostMount } from '../model/config/cluster-settings.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { readConnection } from '../host/connection.ts';
import { defaultStateDirectory, stateFiles } from '../model/state/layout.ts';
import type { Migration, MigrationContext } from './migration.ts';

function authorityOf(stateDirectory: string): string | undefined {
  return attempt(() => /certificate-authority-data: *(\S+)/.exec(readConnection(stateDirectory))?.[1]);
}

/** The source is next to its fork, unless it is the cluster of the working directory. */
function possibleSources(stateDirectory: string): readonly string[] {
  const parent = path.dirname(stateDirectory);
  const siblings = (attempt(() => readdirSync(parent)) ?? []).map((name) => path.join(parent, name));
  const bornMs = statSync(stateDirectory).birthtimeMs;
  const isOlder = (other: string): boolean => (attempt(() => statSync(other).birthtimeMs) ?? Infinity) <= bornMs;
  return [...siblings, path.resolve(defaultStateDirectory)].filter(
    (other) => other !== stateDirectory && isOlder(other),
  );
}

function sharedMount(writable: readonly HostMount[], source: string): HostMount | undefined {
  const ofSource = attempt(() => stateFiles.record.read(source))?.spec.mounts ?? [];
  return writable.find(({ hostPath }) => ofSource.some((mount) => mount.hostPath === hostPath));
}

/** Throws if the cluster would write to the files of its source, unless this command names its mounts. */
function check({ stateDirectory, spec, requested }: MigrationContext): void {
  const writable = spec?.mounts.filter(({ readOnly }) => !readOnly) ?? [];
  if (requested.mounts !== undefined || writable.length === 0) return;
  const authority = authorityOf(stateDirectory);
  if (authority === undefined) return;
  for (const source of possibleSources(stateDirectory)) {
    const mount = sharedMount(writable, source);
    if (mount === undefined || authorityOf(source) !== authority) continue;
    const start = coxswain('start', `--mount=COPY:${mount.nodePath}`);
    throw new ClusterError(
      'boot-failed',
      `this cluster is a copy of the one in ${source}, and would write to its files in ${mount.hostPath}`,
      advice`run ${coxswain('stop')}, copy that directory, and run ${start} with all mounts that the cluster needs`,
    );
  }
}

export const rejectInheritedMounts: Migration = {
  check,
  // The start that follows may fail before it records them.
  changedSettings: ({ requested }) => ({ mounts: requested.mounts }),
};
