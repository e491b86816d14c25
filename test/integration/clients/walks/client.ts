import { existsSync } from 'node:fs';
import type { Outcome } from '../server.ts';

export type Environment = Readonly<Record<string, string>>;

export interface Client {
  readonly name: string;
  /** What this machine lacks to run it. */
  readonly missing: readonly string[];
  /** Walks with the client. It prints one line for each step. */
  readonly walk: (env: Environment) => Promise<Outcome>;
  /** What it prints beyond the steps that all take, or in other words than most. */
  readonly says: Readonly<Record<string, string>>;
}

/** Names those whose file is not there. */
export const missing = (files: Readonly<Record<string, string | undefined>>): readonly string[] =>
  Object.entries(files)
    .filter(([, file]) => file === undefined || !existsSync(file))
    .map(([name]) => name);
