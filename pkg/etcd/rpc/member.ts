import type { AtLeader } from '../server/leader-forwarding.ts';
import type { EtcdServer } from '../server/etcd-server.ts';
import type { LeaderLeases } from '../server/leader-leases.ts';
import type { Access } from './access.ts';
import type { RpcCounters } from './rpc-counters.ts';

/** The parts of a member that RPCs use. */
export interface RpcMember {
  readonly server: EtcdServer;
  readonly leases: LeaderLeases;
  readonly atLeader: AtLeader;
  readonly access: Access;
  readonly counters: RpcCounters;
  readonly version: string;
  /** The interval of the progress notifications that a watcher can request. */
  readonly progressIntervalMs: number;
}

/** Returns the version of the cluster and of its storage, which has no patch level. */
export function clusterVersion({ version }: Pick<RpcMember, 'version'>): string {
  return version.replace(/\.\d+$/, '.0');
}
