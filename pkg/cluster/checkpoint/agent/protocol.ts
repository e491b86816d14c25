/** An agent listens on a Unix socket that only the node's root can open. One connection is one session. */
import type { Advice } from '../../../base/advice.ts';
import type { MethodCall } from '../../../base/line-calls.ts';
import type { ClusterErrorCode } from '../../../cluster-model/contracts/cluster-error.ts';

/** A node can run another release than the host. Calls can be added, but any other change needs another name. */
export const agentSocket = '/run/coxswain-checkpoints/agent-1.sock';

export interface CallRequest extends MethodCall {
  readonly target: 'node' | 'objects' | 'kubelet';
}

export interface CallResponse {
  readonly value?: unknown;
  readonly error?: { readonly code: ClusterErrorCode; readonly message: string; readonly fix: Advice };
}
