/** What a stage of a test run is, and the usual ways to build one. `stages.ts` lists them. */
import { availableParallelism } from 'node:os';
import type { Need } from './stage-needs.ts';

/**
 * What a stage may run beside. By default, that is only a background stage.
 * - `core`: it keeps about one core busy, so it also runs beside its neighbors of this kind.
 * - `background`: it mostly waits for a cluster. The following stages start without waiting for it.
 * - `none`: it starts when all earlier stages have finished.
 */
export type Sharing = 'core' | 'background' | 'none';

export type Command = readonly [program: string, ...args: string[]];

export interface Runnable {
  readonly command: Command;
  /** The command accepts Jest's flags, so its tests are counted. A stage without such a command counts as one test. */
  readonly isJest?: true;
  /** Changes to the environment. `undefined` removes a variable. */
  readonly env?: NodeJS.ProcessEnv;
}

/** Tests get a stage of their own only if they need something else from the host, or belong to another Make target. */
export interface Stage extends Runnable {
  readonly name: string;
  /** What the host must have besides Node.js and the npm packages. Without one of these, the stage is left out. */
  readonly needs: readonly Need[];
  /** Further commands with the same needs. They run in turn, also after a failure. */
  readonly followedBy?: readonly Runnable[];
  readonly sharing?: Sharing;
  /** The stages that provide its files. They are selected with it, and also run in a resumed run. */
  readonly preparedBy?: readonly string[];
  /** A skipped test counts as failed, unless `expected-skips.ts` lists it. */
  readonly forbidsSkips?: true;
}

export const jestProgram = 'node_modules/jest/bin/jest.js';

export function node(...args: readonly string[]): Command {
  return [process.execPath, ...args];
}

export function script(file: string, ...args: readonly string[]): Command {
  return node(file, ...args);
}

export function make(...args: readonly string[]): Command {
  return ['make', '--no-print-directory', ...args];
}

export function inJest(...args: readonly string[]): Runnable {
  return { command: node(jestProgram, ...args), isJest: true };
}

/** Runs the files of a Jest project, or those whose paths match one of the patterns. */
export function jestProject(name: string, ...patterns: readonly string[]): Runnable {
  // Jest compiles each pattern again for each file.
  return inJest(patterns.join('|') || '.', '--selectProjects', name);
}

/** For a stage that downloads nothing. Extra CAs would cost each Node.js process a tenth of a second to parse. */
export const withoutExtraCas: NodeJS.ProcessEnv = { NODE_EXTRA_CA_CERTS: undefined };

/** Runs Jest with more workers than there are cores, for files that wait for timers or processes. */
export function withExtraWorkers(count: number, { command }: Runnable): Runnable {
  const workers = Math.min(availableParallelism() + count, 8);
  return { command: [...command, `--maxWorkers=${workers}`], isJest: true, env: withoutExtraCas };
}
