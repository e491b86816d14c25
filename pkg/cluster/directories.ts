/** A cluster is a state directory, and a name abbreviates one. This module finds them, and opens no cluster. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import type { ClusterSelector } from '../base/advice.ts';
import { attempt } from '../base/errors.ts';
import { OptionError } from '../base/option-error.ts';
import { hasCluster } from './model/state/cluster-record.ts';
import type { StoredRecord } from './model/state/formats.ts';
import { defaultStateDirectory, stateFiles } from './model/state/layout.ts';
import { clusterNamePattern } from './model/settings/spec-values.ts';
import type { Environment } from './host/host-user.ts';
import { clustersDirectory } from './home-directories.ts';
import { isSameDirectory } from './host/proc.ts';

export const defaultName = 'default';

/** Where a cluster is, or will be. */
export interface ClusterLocation {
  /** An absolute path. */
  readonly stateDirectory: string;
  /** Only the clusters in the user's own directory of clusters have a name. */
  readonly name: string | undefined;
}

/** Whether the user means a directory by this word, and not a name. */
export function isPath(word: string): boolean {
  return word.startsWith('.') || word.includes('/') || word.includes(path.sep);
}

/** Returns the words by which messages name a cluster. */
export function clusterTitle({ name, stateDirectory }: ClusterLocation): string {
  return name === undefined ? `the cluster in ${stateDirectory}` : `the cluster "${name}"`;
}

export function selectorOf({ name, stateDirectory }: ClusterLocation): ClusterSelector {
  return name === undefined ? { stateDirectory } : { name };
}

/** A damaged record, or that of a clone after `sudo make up`, must not keep the user from other clusters. */
export function readableRecord({ stateDirectory }: Pick<ClusterLocation, 'stateDirectory'>): StoredRecord | undefined {
  return attempt(() => stateFiles.record.read(stateDirectory));
}

export function isTemporary(location: ClusterLocation): boolean {
  return readableRecord(location)?.owner !== undefined;
}

/** Whether `coxswain kind` created this cluster. A fork has the nodes of its source, but is an ordinary cluster. */
export function isKindCluster(location: ClusterLocation): boolean {
  return location.name !== undefined && readableRecord(location)?.spec.kindName === location.name;
}

/** Lists the subdirectories that could be named clusters. */
export function namesIn(directory: string): readonly string[] {
  const names = existsSync(directory) ? readdirSync(directory).sort() : [];
  return names.filter((name) => clusterNamePattern.test(name));
}

/** The state directories of the current user's clusters. */
export class ClusterDirectories {
  readonly env: Environment;
  /** It has a subdirectory for each named cluster. */
  readonly root: string;

  constructor(env: Environment, root = clustersDirectory(env)) {
    this.env = env;
    this.root = root;
  }

  /** Throws for an invalid name. */
  directoryOf(name: string): string {
    if (clusterNamePattern.test(name)) return path.join(this.root, name);
    throw new OptionError(
      `"${name}" is not a valid cluster name: use at most 50 lowercase letters, digits, "-" and ".", with a letter or digit at each end`,
    );
  }

  /** `cluster` is a name or a path. The path of a named cluster gives the same result as its name. */
  locate(cluster: string): ClusterLocation {
    if (!isPath(cluster)) return { name: cluster, stateDirectory: this.directoryOf(cluster) };
    const stateDirectory = path.resolve(cluster);
    const { dir, base } = path.parse(stateDirectory);
    if (clusterNamePattern.test(base) && isSameDirectory(dir, this.root)) return this.locate(base);
    return { name: undefined, stateDirectory };
  }

  /** With `leftovers`, includes the directories that an interrupted command left without a record. */
  names({ leftovers = false } = {}): readonly string[] {
    const isDirectory = (entry: string): boolean => statSync(entry, { throwIfNoEntry: false })?.isDirectory() === true;
    return namesIn(this.root).filter((name) => (leftovers ? isDirectory : hasCluster)(this.directoryOf(name)));
  }

  /** Returns the cluster in the .coxswain of the working directory, or of the nearest parent that has one. */
  cloneCluster(): ClusterLocation | undefined {
    // The working directory may have been removed.
    for (let directory = attempt(() => process.cwd()) ?? path.sep; ; directory = path.dirname(directory)) {
      const stateDirectory = path.join(directory, defaultStateDirectory);
      if (existsSync(stateDirectory)) return hasCluster(stateDirectory) ? this.locate(stateDirectory) : undefined;
      if (directory === path.dirname(directory)) return undefined;
    }
  }

  /** Returns the named clusters, and then that of the clone. */
  locations(): readonly ClusterLocation[] {
    const clone = this.cloneCluster();
    return [...this.names().map((name) => this.locate(name)), ...(clone === undefined ? [] : [clone])];
  }
}
