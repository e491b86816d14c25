import { existsSync } from 'node:fs';
import type { Outcome } from '../server.ts';

export type Environment = Readonly<Record<string, string>>;

export interface Client {
  readonly name: string;
  /** The prerequisites that this host lacks. */
  readonly missing: readonly string[];
  /** Runs the scenario with the client, which prints one line for each step. */
  readonly walk: (env: Environment) => Promise<Outcome>;
  /** Expected output that is additional to, or differs from, that of the common steps. */
  readonly expected: Readonly<Record<string, string>>;
}

/** Returns the names of the missing files. */
export const missing = (files: Readonly<Record<string, string | undefined>>): readonly string[] =>
  Object.entries(files)
    .filter(([, file]) => file === undefined || !existsSync(file))
    .map(([name]) => name);
