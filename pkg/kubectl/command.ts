import type { FlagTable } from './flags/flag.ts';
import type { Flags } from './flags/flags.ts';
import type { Server } from './server/server.ts';
import type { ExtendedTerminal } from './terminal.ts';

/** The context of one command invocation. */
export interface Call {
  /** The command path, such as "create deployment". */
  readonly command: string;
  readonly flags: Flags;
  readonly server: Server;
  readonly terminal: ExtendedTerminal;
  readonly signal: AbortSignal;
  /** The value of --namespace, or the namespace of the context. */
  readonly namespace: string;
}

/** `objects` completes a resource type and then names. `pods` and `nodes` complete names of that type. */
export type CompletionTarget = 'objects' | 'kinds' | 'pods' | 'nodes' | 'contexts';

export interface Command {
  /** A one-line description for the command list. */
  readonly summary: string;
  /** The arguments, as --help shows them. */
  readonly usage?: string;
  readonly flags: FlagTable;
  /** The names of required flags. */
  readonly required?: readonly string[];
  /** The completion source for positional arguments. */
  readonly names?: CompletionTarget;
  /** Whether the command modifies the cluster. A read-only terminal rejects such commands. */
  readonly writes?: boolean;
  /** Whether the arguments after `--` are a container command instead of more positional arguments. */
  readonly takesCommand?: boolean;
  readonly aliases?: readonly string[];
  readonly commands?: CommandTable;
  /** Marks an unsupported command, and suggests an alternative. Its flags are not parsed. */
  readonly instead?: string;
  /** Returns the exit code, or undefined for 0. */
  readonly run?: (call: Call) => Promise<number | undefined>;
}

export type CommandTable = Readonly<Record<string, Command>>;
