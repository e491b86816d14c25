import type { Cluster } from './cluster.ts';

/** A third-party project, and the scenario that shows it working. */
export interface Project<File extends string = string> {
  /** The name for `PROJECTS`, and of the project's subdirectory in `IMAGES` and `MANIFESTS`. */
  readonly name: string;
  readonly version: string;
  /** The URLs of the published manifests and chart archives, by the file name that substitutes for each. */
  readonly manifests: Readonly<Record<File, string>>;
  /** The flags of `coxswain create`. Without any, the project gets a default cluster. */
  readonly createFlags?: readonly string[];
  /** Returns what the scenario needs and this host lacks. The project then runs only if `PROJECTS` names it. */
  readonly missingHostFeature?: () => string | undefined;
  /** Installs the project from `files`, the local paths of `manifests`, and uses it. Throws if a check fails. */
  scenario(cluster: Cluster, files: Readonly<Record<File, string>>): Promise<void>;
}

/** Lets the compiler check the file names that a scenario uses. */
export function defineProject<File extends string>(project: Project<File>): Project {
  return project;
}
