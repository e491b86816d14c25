import type { Connections } from './connections.ts';
import { badArguments } from './errors.ts';
import type { Flags, FlagTable } from './flags.ts';
import type { Printer } from './printer.ts';

/** The process environment of a command. */
export interface EtcdctlHost {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: (chunk: string | Uint8Array) => void;
  readonly stderr: (text: string) => void;
  readonly readStdin: () => Promise<Buffer>;
  /** Ends `watch`. */
  readonly signal: AbortSignal;
  /** kubeadm's directory of etcd certificates. */
  readonly pkiDirectory: string;
  /** Runs etcdutl and returns its exit code. */
  readonly etcdutl: (argv: readonly string[]) => Promise<number>;
}

export interface Invocation {
  /** All arguments, including those after `--`. */
  readonly args: readonly string[];
  readonly afterDashes: readonly string[] | undefined;
  readonly flags: Flags;
  readonly connections: Connections;
  readonly printer: Printer;
  readonly host: EtcdctlHost;
}

export interface EtcdctlCommand {
  readonly usage: string;
  readonly help: string;
  readonly flags?: FlagTable;
  /** Returns the exit code; nothing means 0. */
  readonly run: (invocation: Invocation) => Promise<number | void> | void;
}

export type CommandTable = Readonly<Record<string, EtcdctlCommand>>;

export function onlyArgument(args: readonly string[], message: string): string {
  if (args[0] === undefined || args.length > 1) throw badArguments(message);
  return args[0];
}

/** Converts the hexadecimal ID of a member or a lease to the decimal string that etcd3 takes for 64-bit integers. */
export function parseId(text: string, what: string): string {
  if (/^0*[0-9a-f]{1,16}$/i.test(text)) return BigInt(`0x${text}`).toString();
  throw badArguments(`bad ${what} "${text}", expecting ID in Hex`);
}
