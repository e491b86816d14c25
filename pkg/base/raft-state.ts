/**
 * The gRPC method by which our members of the store report their state. Upstream's members do not have it. Both
 * messages are JSON.
 */
export const raftStatePath = '/coxswain.Raft/State';

/** One slot of a member's log. Empty ones begin a term; the contents of others are left out. */
export type RaftEntrySummary = readonly [index: number, term: number, bytes: number];

/** What only a member itself knows. Ids are hexadecimal, as etcdctl shows them; '' is none. */
export interface RaftState {
  readonly role: 'follower' | 'preCandidate' | 'candidate' | 'leader';
  readonly vote: string;
  readonly lastIndex: number;
  /** The end of the log, in order. */
  readonly entries: readonly RaftEntrySummary[];
}

/** What every etcd reports, upstream's too. */
export interface MemberStatus {
  readonly version: string;
  readonly leader: string;
  readonly term: number;
  readonly commit: number;
  readonly applied: number;
}

export interface StoreMember {
  readonly id: string;
  readonly name: string;
  readonly isLearner: boolean;
  /** Absent while it does not answer. */
  readonly status?: MemberStatus;
  /** Absent also where the member is another etcd. */
  readonly raft?: RaftState;
}

/** The members of the store behind an API server, at one moment: what `/debug/raft` answers. */
export interface EtcdClusterStatus {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly members: readonly StoreMember[];
}
