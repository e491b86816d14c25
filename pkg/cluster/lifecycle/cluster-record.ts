import { existsSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { errorCode, errorMessage } from '../../base/errors.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import type { ClusterSpec } from '../settings/cluster-spec.ts';
import { addOnNames } from '../settings/setting-types.ts';
import { findDriver } from '../contracts/driver-features.ts';
import { pathExists } from '../host/path-exists.ts';
import { recordFile } from '../host/owned-files.ts';
import { removeSettingFiles } from '../host/removal.ts';

/** The cluster metadata that is stored in a state directory. */
export interface ClusterRecord {
  /** Increment this when an earlier release could no longer use the record. */
  readonly version: 1;
  readonly spec: ClusterSpec;
  /** False until the first start has succeeded. */
  readonly isComplete: boolean;
  /** The Kubernetes version that an unfinished upgrade or downgrade leads to. */
  readonly upgradingTo?: KubernetesVersion | undefined;
  /** Whether the API port was chosen automatically, in which case it may change if it is in use. */
  readonly hasAnyPort?: boolean;
  /** The user's kubeconfig files to which the cluster's context was added. */
  readonly kubeconfigs?: readonly string[];
}

/** A state directory can be any directory, so the name must not collide with a file of the user. */
const recordPath = (stateDirectory: string): string => path.join(stateDirectory, recordFile);

export function hasRecord(stateDirectory: string): boolean {
  return existsSync(recordPath(stateDirectory));
}

export function readRecord(stateDirectory: string): ClusterRecord | undefined {
  const file = recordPath(stateDirectory);
  let record: { readonly version?: unknown; readonly spec?: ClusterSpec } | null;
  try {
    record = JSON.parse(readFileSync(file, 'utf8')) as typeof record;
  } catch (cause) {
    if (['ENOENT', 'ENOTDIR'].includes(errorCode(cause) ?? '')) return undefined;
    const fix =
      errorCode(cause) === 'EACCES'
        ? 'run the command as the user who created the cluster, for example with sudo'
        : 'restore the file, or remove the cluster with "coxswain delete"';
    throw new ClusterError('bad-file', `cannot read ${file}: ${errorMessage(cause)}`, fix, { cause });
  }
  const driver = findDriver(record?.spec?.driver);
  if (record?.version === 1 && driver !== undefined)
    return { ...(record as ClusterRecord), spec: { ...record.spec, driver } };
  throw new ClusterError(
    'bad-file',
    `${file} is damaged, or a later release of Coxswain wrote it`,
    'use the release that created the cluster, or remove the cluster with "coxswain delete"',
  );
}

/** Writes the record, unless the directory holds the record of another driver's cluster. */
export async function writeRecord(stateDirectory: string, record: ClusterRecord): Promise<void> {
  const present = readRecord(stateDirectory);
  if (present?.isComplete === true && present.spec.driver !== record.spec.driver) return;
  // Flags and the URLs of mirrors can contain credentials.
  await replaceFile(recordPath(stateDirectory), `${JSON.stringify(record, undefined, 2)}\n`, { mode: 0o600 });
}

/** Removes the record, and the files that belong to its settings. */
export async function removeRecord(stateDirectory: string): Promise<void> {
  await removeSettingFiles(stateDirectory);
  await rm(recordPath(stateDirectory), { force: true });
}

/** The add-ons that these phases of `kubeadm init` install. */
export function addOnsOfPhases(phases: readonly string[]): readonly string[] {
  return phases.flatMap((phase) => (['addon', 'addon/all'].includes(phase) ? addOnNames : phase.replace('addon/', '')));
}

/**
 * Reconstructs the record of a cluster from a release without records. Those releases kept the flags of the first start
 * in lab/begun.json, and were offline by default.
 */
export function recordOfEarlierRelease(stateDirectory: string): ClusterRecord | undefined {
  const inSandbox = (name: string): string => path.join(stateDirectory, 'lab', name);
  if (!pathExists(inSandbox('machines.json'))) return undefined;
  const flags = pathExists(inSandbox('begun.json'))
    ? (JSON.parse(readFileSync(inSandbox('begun.json'), 'utf8')) as string[])
    : [];
  const value = (name: string): string | undefined =>
    flags.find((flag) => flag.startsWith(`--${name}=`))?.split('=')[1];
  const spec: ClusterSpec = {
    driver: 'namespaces',
    allInOne: value('all-in-one') === 'true',
    disable: addOnsOfPhases(value('skip-phases')?.split(',') ?? []),
    podNetworkCidr: value('pod-network-cidr'),
    offline: !pathExists(inSandbox('uplink.pid')),
  };
  return { version: 1, spec, isComplete: true };
}
