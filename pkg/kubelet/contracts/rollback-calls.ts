/**
 * The calls from a rollback to the kubelet. One connection to the socket is one rollback, and the kubelet returns to
 * its usual work when that closes.
 */

/** The socket's name in the kubelet's root directory. */
export const rollbackSocketName = 'rollback.sock';

export interface KubeletCalls {
  /**
   * Stops syncing the pods of the API server, so that none sets up a volume or starts a container. Pods still
   * terminate, and a sync that is under way continues. Rejects if the API server is unreachable.
   */
  holdStarts(): Promise<void>;
  /**
   * Removes the containers, logs and volumes of these pods, but not their sandboxes or their emptyDir volumes on disk.
   * They start again at the end of the hold, from the status that their objects have then.
   */
  clearPods(uids: readonly string[]): Promise<void>;
  /** Like `clearPods`, but first runs the preStop hooks, and waits for each container that handles its stop signal. */
  shutDownPods(uids: readonly string[]): Promise<void>;
  /** Ends the hold. Until the connection closes, the containers of `retriedPods` can exit without leaving a trace. */
  releaseStarts(retriedPods: readonly string[]): Promise<void>;
  /** Whether a container that has exited since the release may be about to do so again. */
  isRetrying(): Promise<boolean>;
}
