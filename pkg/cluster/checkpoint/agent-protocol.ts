/** An agent listens on a Unix socket that only the node's root can open. One connection is one session. */
import type { Advice } from '../../base/advice.ts';
import type { MethodCall } from '../../base/line-calls.ts';
import type { ClusterErrorCode } from '../model/contracts/cluster-error.ts';

export const agentSocket = '/run/coxswain-checkpoints/agent.sock';

export interface AgentCall extends MethodCall {
  readonly target: 'node' | 'objects' | 'kubelet';
}

export interface AgentReply {
  readonly value?: unknown;
  readonly error?: { readonly code: ClusterErrorCode; readonly message: string; readonly fix: Advice };
}
