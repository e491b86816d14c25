/** A pod that has entered only the node's file system must not start a service in its own namespaces and environment. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../../../base/errors.ts';
import { CommandFailure } from '../command.ts';

export function isInNodeNamespaces(): boolean {
  const isShared = (kind: string): boolean =>
    attempt(() => readlinkSync(`/proc/self/ns/${kind}`) === readlinkSync(`/proc/1/ns/${kind}`)) === true;
  return isShared('mnt') && isShared('net');
}

/** Runs systemctl again as a process of the node, and returns its exit code. */
export function runInNodeNamespaces(verb: string, argv: readonly string[]): number {
  const environment = attempt(() => readFileSync('/proc/1/environ', 'utf8').split('\0').slice(0, -1));
  if (environment === undefined || !existsSync('/proc/self')) {
    throw new CommandFailure(
      `Failed to ${verb}: a pod must be privileged and have hostPID to control the node's services.`,
    );
  }
  const namespaces = ['--target=1', '--mount', '--net', '--pid', '--uts', '--ipc', '--cgroup'];
  const command = ['/usr/bin/env', '-i', ...environment, 'systemctl', ...argv];
  return spawnSync('/usr/bin/nsenter', [...namespaces, '--', ...command], { stdio: 'inherit' }).status ?? 1;
}
