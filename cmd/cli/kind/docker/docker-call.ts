import type { CommandLine } from '../../command-line.ts';
import type { EngineCommand } from './engine-command.ts';
import type { NodeContainer } from './node-containers.ts';

/** One call of the `docker` command. */
export interface DockerCall {
  readonly argv: readonly string[];
  readonly line: CommandLine;
  readonly engine: EngineCommand;
  /** The nodes of all kind clusters. */
  readonly containers: readonly NodeContainer[];
  readonly bundle: string;
}

/** Returns the exit code, or undefined if the call is not about a node. */
export type DockerHandler = (call: DockerCall) => Promise<number | undefined> | undefined;

export function printToStdout(lines: readonly string[]): void {
  for (const line of lines) process.stdout.write(`${line}\n`);
}

/** Reports an error in the words of Docker's engine, and returns the exit code. */
export function refuse(message: string): number {
  process.stderr.write(`Error response from daemon: ${message}\n`);
  return 1;
}
