import { existsSync } from 'node:fs';
import type { SnapshotSource } from '../snapshot/member-state.ts';
import { snapshotSource } from '../snapshot/snapshot-directory.ts';
import { NodeFileSystem } from '../wal/node-file-system.ts';

/** An error in the arguments. `exitCode` is the same as upstream's. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  readonly exitCode: number;
  constructor(message: string, exitCode = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

export const badArgumentsExitCode = 128;

export function openSnapshotFile(command: string, args: readonly string[]): SnapshotSource {
  const [file] = args;
  if (file === undefined || args.length > 1)
    throw new CommandError(`${command} requires exactly one argument`, badArgumentsExitCode);
  if (!existsSync(file)) throw new CommandError(`stat ${file}: no such file or directory`);
  return snapshotSource(new NodeFileSystem(), file);
}
