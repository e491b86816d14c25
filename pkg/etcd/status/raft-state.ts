/**
 * The gRPC method through which Coxswain's etcd members report their Raft state. Upstream etcd does not have it. Both
 * messages are JSON.
 */
export const raftStatePath = '/coxswain.Raft/State';

/** Summary of one Raft log entry, without its contents. An empty entry starts a term. */
export type RaftEntrySummary = readonly [index: number, term: number, bytes: number];

/** The Raft state of one member. IDs are hexadecimal, as in etcdctl, and '' means none. */
export interface RaftState {
  readonly role: 'follower' | 'preCandidate' | 'candidate' | 'leader';
  readonly vote: string;
  readonly lastIndex: number;
  /** The last entries of the log, in order. */
  readonly entries: readonly RaftEntrySummary[];
}

/** The status that any etcd reports, including upstream. */
export interface MemberStatus {
  readonly version: string;
  readonly leader: string;
  readonly term: number;
  readonly commit: number;
  readonly applied: number;
  /** The active alarms of all members, such as NOSPACE. Absent if there are none. */
  readonly alarms?: readonly string[];
}

export interface StoreMember {
  readonly id: string;
  readonly name: string;
  readonly isLearner: boolean;
  /** Absent while the member is unreachable. */
  readonly status?: MemberStatus;
  /** Also absent if the member runs upstream etcd. */
  readonly raft?: RaftState;
}

/** The response of `/debug/raft`: a snapshot of the etcd members behind an API server. */
export interface EtcdClusterStatus {
  /** Milliseconds since the Unix epoch. */
  readonly at: number;
  readonly members: readonly StoreMember[];
}
