import { errorMessage } from '../../base/errors.ts';

/** Returns upstream's error for an unusable checkpoint, which tells the administrator what to do. */
export function restoreError(manager: 'CPU' | 'memory', file: string, cause: unknown): Error {
  return new Error(
    `could not restore state from checkpoint: ${errorMessage(cause)}, please drain this node and delete the ${manager} manager checkpoint file "${file}" before restarting Kubelet`,
  );
}
