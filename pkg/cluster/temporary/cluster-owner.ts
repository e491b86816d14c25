import { readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { attempt } from '../../base/errors.ts';
import { isProcessAlive, processName } from '../model/state/cluster-lock.ts';
import type { ClusterOwner } from '../model/state/formats.ts';

function pidScope(): string {
  return [hostname(), attempt(() => readlinkSync('/proc/self/ns/pid'))].join(' ');
}

export function currentOwner(): ClusterOwner {
  return { process: processName(), scope: pidScope() };
}

/** Other hosts and containers can share the home directory. Their processes are invisible, so they count as running. */
export function hasOwnerExited(owner: ClusterOwner): boolean {
  return owner.scope === pidScope() && !isProcessAlive(owner.process);
}
