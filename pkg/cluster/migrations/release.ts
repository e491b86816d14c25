import type { ClusterRecord } from '../model/state/formats.ts';
import { migrations } from './migrations.ts';
import { coxswainVersion } from '../../base/coxswain-version.ts';

/**
 * What identifies this release in a record. A rebuild keeps both values, so a contributor's commands go on working. A
 * checkout between two releases has the version of the first, but differs from it once it has another migration.
 */
export const ownRelease = { release: coxswainVersion, migration: migrations.length } as const;

export function isOwnRelease({ release, migration }: ClusterRecord): boolean {
  return release === ownRelease.release && migration === ownRelease.migration;
}
