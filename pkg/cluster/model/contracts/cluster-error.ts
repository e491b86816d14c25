import { advice, coxswain } from '../../../base/advice.ts';
import { ClusterError } from '../../../base/cluster-error.ts';

export { ClusterError, type ClusterErrorCode } from '../../../base/cluster-error.ts';

/** Whether the cause of this failure may be only in the logs of the nodes. */
export function isNodeFailure(err: unknown): err is ClusterError {
  return err instanceof ClusterError && ['boot-failed', 'command-failed', 'timeout'].includes(err.code);
}

/** What to do about an image that an offline cluster lacks. */
export const offlineFix = advice`load it with ${coxswain('load', 'IMAGE')}, or run ${coxswain('start', '--offline=false')} to pull it`;

/** `subject` is the cluster, or the name of a node. */
export function notRunningError(subject = 'the cluster'): ClusterError {
  return new ClusterError('not-up', `${subject} is not running`, advice`run ${coxswain('start')}`);
}
