import { hasRecord } from '../model/state/cluster-record.ts';
import { protectStateDirectory } from './private-state.ts';

export type StepRunner = <T>(step: () => Promise<T>) => Promise<T>;

/**
 * Returns the function that runs each step of a start. No step begins after an interruption, and one that can take long
 * watches the signal itself. Several steps create directories, which are then closed to other users.
 */
export function stepRunner(stateDirectory: string, signal: AbortSignal | undefined): StepRunner {
  return async (step) => {
    signal?.throwIfAborted();
    const result = await step();
    if (hasRecord(stateDirectory)) protectStateDirectory(stateDirectory);
    return result;
  };
}
