import type { Readable } from 'node:stream';
import type { Alias } from '../../cluster/saved-files/image-aliases.ts';

/** The images of the node that is saved or restored. */
export interface SavedNodeImages {
  /** Waits for the container runtime. */
  start(): Promise<void>;
  /** Returns the names of the images that come with the node. */
  builtIn(): readonly string[];
  /** Loads an archive, and returns the names of its images. */
  load(archive: Readable): Promise<readonly string[]>;
  /** Gives built-in images further names. */
  addAliases(aliases: readonly Alias[]): Promise<void>;
  /** Writes all other images to an archive, if there are any. Returns those that are incomplete and were left out. */
  export(file: string): Promise<readonly string[]>;
}
