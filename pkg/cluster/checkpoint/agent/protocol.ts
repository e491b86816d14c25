/**
 * An agent listens on a Unix socket that only the node's root can open. One connection is one session. Each request
 * and each response is a line of JSON, and responses have the order of their requests.
 */
import type { ClusterErrorCode } from '../../contracts/cluster-error.ts';

/** A changed protocol needs another name, because a node can run another release than the host. */
export const agentSocket = '/run/coxswain-checkpoints/agent-1.sock';

export interface CallRequest {
  readonly target: 'node' | 'objects';
  readonly method: string;
  readonly args: readonly unknown[];
}

export interface CallResponse {
  readonly value?: unknown;
  readonly error?: { readonly code: ClusterErrorCode; readonly message: string; readonly fix: string };
}
