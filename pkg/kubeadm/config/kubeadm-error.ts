import { CodedError } from '../../base/errors.ts';

/**
 * - bad-input: a flag, configuration file or patch is invalid
 * - preflight: the node failed a preflight check
 * - timeout: a component or object did not become ready in time
 * - discovery: the cluster to join cannot be found or trusted
 * - api: the cluster lacks an object or kind that kubeadm needs
 * - failed: a step failed
 */
export type KubeadmErrorCode = 'bad-input' | 'preflight' | 'timeout' | 'discovery' | 'api' | 'failed';

/** An error whose message names the cause and the fix. */
export class KubeadmError extends CodedError<KubeadmErrorCode> {
  override readonly name = 'KubeadmError';
}

/** Returns the message of an error, followed by those of its causes unless it already includes them. */
export function explain(thrown: unknown): string {
  if (!(thrown instanceof Error)) return String(thrown);
  const cause = thrown.cause === undefined ? '' : explain(thrown.cause);
  return thrown.message.includes(cause) ? thrown.message : `${thrown.message}: ${cause}`;
}
