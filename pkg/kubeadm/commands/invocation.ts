import type { Options } from '../../base/options.ts';

/** The parsed command line of one command. */
export interface Invocation {
  readonly options: Options;
  /** The positional arguments after the command path. */
  readonly args: readonly string[];
  /** The names of the flags that were set explicitly. */
  readonly given: readonly string[];
}
