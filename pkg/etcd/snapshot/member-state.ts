import { CodedError } from '../../base/errors.ts';
import type { SnapshotMark } from '../raft/types.ts';
import type { StoreState } from '../mvcc/store.ts';
import type { Member } from './membership.ts';

/** The replicated state after the log entry `mark`; the content of a snapshot. */
export interface MemberState {
  readonly mark: SnapshotMark;
  readonly store: StoreState;
  /** `remainingTtl`: the seconds left at the last checkpoint; absent without one, which means the whole ttl. */
  readonly leases: readonly { readonly id: bigint; readonly ttl: number; readonly remainingTtl?: number }[];
  readonly members: readonly Member[];
  /** Ids of removed members, which are never used again. */
  readonly removed: readonly bigint[];
  readonly alarms: readonly string[];
  /** The version that all members support, as major.minor.0. */
  readonly clusterVersion?: string;
  /** Absent when auth was never configured. */
  readonly auth?: CapturedAuth;
}

/** Users and roles as the protobuf messages that upstream stores (authpb.User, authpb.Role), by name. */
export interface CapturedAuth {
  readonly enabled: boolean;
  readonly revision: number;
  readonly users: ReadonlyMap<string, Buffer>;
  readonly roles: ReadonlyMap<string, Buffer>;
}

/** Converts a state to bytes and back. A transport may split the chunks of `encode` differently. */
export interface SnapshotFormat {
  /** The extension of file names, without the dot. */
  readonly extension: string;
  /**
   * Encodes the state. Yields to the event loop regularly. With `reuse`, a chunk is valid only until the next one is
   * requested.
   */
  encode(state: MemberState, reuse?: boolean): AsyncIterable<Buffer>;
  /** Encodes the database for clients, without a digest. The first chunk contains the first page. */
  database(state: MemberState): AsyncIterable<Buffer>;
  /** Decodes a snapshot. Throws SnapshotError corrupt when it does not match its digest. */
  decode(source: SnapshotSource): MemberState;
}

/** Random access to a file, which may be larger than the maximum size of a Buffer. */
export interface SnapshotSource {
  readonly name: string;
  readonly size: number;
  /** Returns fewer bytes at the end of the file. The result may use the memory of `scratch`. */
  read(position: number, length: number, scratch?: Buffer): Buffer;
}

/**
 * corrupt: the file is damaged. foreign: it is not a database of etcd. notEmpty: the target directory contains files.
 */
export type SnapshotErrorCode = 'corrupt' | 'foreign' | 'notEmpty';

export class SnapshotError extends CodedError<SnapshotErrorCode> {
  override readonly name = 'SnapshotError';
}
