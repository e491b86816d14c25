import type { FlagTable } from './flags/flag.ts';
import type { Flags } from './flags/flags.ts';
import type { Server } from './server/server.ts';
import type { ExtendedTerminal } from './terminal.ts';

/** All that a command gets. */
export interface Call {
  /** The command's own words: "create deployment". */
  readonly command: string;
  readonly flags: Flags;
  readonly server: Server;
  readonly terminal: ExtendedTerminal;
  readonly signal: AbortSignal;
  /** From --namespace, else from the context. */
  readonly namespace: string;
}

/** `objects`: a kind, then names; `pods` and `nodes`: names of these. */
export type NamedThing = 'objects' | 'kinds' | 'pods' | 'nodes' | 'contexts';

export interface Command {
  /** One line for the list of commands. */
  readonly summary: string;
  /** What follows the command's name. */
  readonly usage?: string;
  readonly flags: FlagTable;
  /** Flags without which the command does not run. */
  readonly required?: readonly string[];
  /** What its words name, to complete them. */
  readonly names?: NamedThing;
  /** Whether it changes objects of the server, so that a read-only terminal refuses it. */
  readonly writes?: boolean;
  /** Whether the words after `--` are a command for a container, and not more arguments. */
  readonly takesCommand?: boolean;
  readonly aliases?: readonly string[];
  readonly commands?: CommandTable;
  /** Of a command that only upstream has: what to do without it. Its flags are not looked at. */
  readonly instead?: string;
  /** Returns the exit code when it is not 0. */
  readonly run?: (call: Call) => Promise<number | undefined>;
}

export type CommandTable = Readonly<Record<string, Command>>;
