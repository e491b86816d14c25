import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';

export type Holder = ChildProcessWithoutNullStreams;

/** Starts a process that holds namespaces until its input closes, so that they never outlive the test. */
export async function hold(command: readonly string[]): Promise<Holder> {
  const [program = '', ...args] = command;
  const holder = spawn(program, [...args, 'bash', '-c', 'echo; cat <&0 & wait $!']);
  await once(holder.stdout, 'data');
  return holder;
}

export async function release(holder: Holder | undefined): Promise<void> {
  holder?.stdin.end();
  if (holder !== undefined) await once(holder, 'exit');
}

/** Returns the start of a command that runs in a holder's mount and network namespaces. */
export function enter(holder: Holder | undefined): readonly [string, ...string[]] {
  return ['nsenter', `--target=${holder?.pid}`, '--mount', '--net'];
}
