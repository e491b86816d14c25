import type { Readable } from 'node:stream';
import type { Alias } from '../image-aliases.ts';

/** The images of the node that is saved or restored. */
export interface SavedNodeImages {
  /** Waits for the container runtime. */
  start(): Promise<void>;
  /** Returns the names of the images that come with the node. */
  builtIn(): readonly string[];
  /** Returns the names of all other images. */
  own(): Promise<readonly string[]>;
  /** Imports an archive. `text` describes a failure. */
  add(archive: Readable): Promise<{ readonly ok: boolean; readonly text: string }>;
  name(aliases: readonly Alias[]): Promise<void>;
  /** Writes images to an archive, and returns those that were left out because they are incomplete. */
  export(file: string, names: readonly string[]): Promise<readonly string[]>;
}
