/**
 * The calls from a rollback to the kubelet. One connection to the socket is one rollback, and the kubelet returns to
 * its usual work when that closes.
 */

/** The socket's name in the kubelet's root directory. */
export const rollbackSocketName = 'rollback.sock';

/** Exempts a pod, the pods of a workload or a namespace, or a volume from checkpoints and rollbacks. */
export const keepRunningLabel = 'coxswain.io/keep-running';

/**
 * Names the saved files of one container as UID/CONTAINER, or the memory volumes of a pod as UID. Each such set is
 * restored as a whole, either before its containers start or afterwards.
 */
export type FileSetId = string;

/** How the pods of a rollback start. Pods are named by their UIDs. */
export interface BootPlan {
  /** The directory that `shutDownPods` has filled. */
  readonly directory: string;
  /** They use the images that the node has, whatever their pull policy is. */
  readonly startingPods: readonly string[];
  /** Until the connection closes, their containers can exit without leaving a trace. */
  readonly retriedPods: readonly string[];
  /** These keep a command from starting, as they do `mkdir /www && httpd`. The pod gets them once it has started. */
  readonly lateFiles: readonly FileSetId[];
}

/** The start of a pod that has saved files. */
export interface PendingBoot {
  readonly uid: string;
  /** Whether its programs have started, and have all their files. */
  readonly isComplete: boolean;
  /** Those of its files that are not late. */
  readonly fileSets: readonly FileSetId[];
  /** Those of them that were there when a container exited. */
  readonly suspects: readonly FileSetId[];
}

/** The files of a pod cannot be saved or restored. The message names the pod. */
export class PodFilesError extends Error {
  override readonly name = 'PodFilesError';
}

export interface KubeletCalls {
  /**
   * Stops syncing the pods of the API server, so that none sets up a volume or starts a container. Pods still
   * terminate, and a sync that is under way continues. Rejects if the API server is unreachable.
   */
  holdStarts(): Promise<void>;
  /**
   * Removes the containers, logs and volumes of these pods, but not their emptyDir volumes on disk. Only those in
   * `losingSandbox` lose their sandboxes. They start again at the end of the hold, from the status that their objects
   * have then.
   */
  clearPods(uids: readonly string[], losingSandbox: readonly string[]): Promise<void>;
  /**
   * Like `clearPods`, but first runs the preStop hooks, waits for each container that handles its stop signal, and saves
   * the containers' own files and the memory volumes in `directory`. If no rollback follows, the pods start with those.
   */
  shutDownPods(uids: readonly string[], directory: string): Promise<void>;
  /** Ends the hold. */
  releaseStarts(plan: BootPlan): Promise<void>;
  /** Whether a container that has exited since the release may be about to do so again. */
  isRetrying(): Promise<boolean>;
  /**
   * Lists the pods that have late files, or with `awaitsAll` all that have saved files. The kubelet watches only those.
   * Rejects if files cannot be restored.
   */
  listPendingBoots(awaitsAll: boolean): Promise<readonly PendingBoot[]>;
  /** From now on, a container that restarts gets fresh files, as usual. */
  finishBoots(): Promise<void>;
}
