import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';

export interface MemberSettings {
  readonly name: string;
  readonly dataDirectory: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
}

/** Returns the flags of one member, for Coxswain's etcd or upstream's. They lack --initial-cluster. */
export function memberFlags({ name, dataDirectory, clientUrl, peerUrl }: MemberSettings): readonly string[] {
  return [
    `--name=${name}`,
    `--data-dir=${dataDirectory}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
  ];
}

/** Returns the flags of a cluster with one member. */
export const singleMemberFlags = (member: MemberSettings): readonly string[] => [
  ...memberFlags(member),
  `--initial-cluster=${member.name}=${member.peerUrl}`,
];

/** Starts a member. Its log is appended to a file, not a pipe, so that the last messages survive the process. */
export function startMember([program = '', ...args]: readonly string[], logFile: string): ChildProcess {
  const log = openSync(logFile, 'a');
  const child = spawn(program, args, { stdio: ['ignore', log, log] });
  closeSync(log);
  return child;
}

export const isRunning = (child: ChildProcess): boolean => child.exitCode === null && child.signalCode === null;

/** Sends a signal to a member that still runs, and resolves when it has exited. */
export async function stopMember(child: ChildProcess | undefined, signal: NodeJS.Signals): Promise<void> {
  if (child === undefined || !isRunning(child)) return;
  child.kill(signal);
  await once(child, 'exit');
}
