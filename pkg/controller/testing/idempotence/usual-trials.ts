import { accountTrials } from './account-trials.ts';
import { certificateTrials } from './certificate-trials.ts';
import { cleanupTrials } from './cleanup-trials.ts';
import type { ControllerTrial } from './controller-trial.ts';
import { networkTrials } from './network-trials.ts';
import { nodeTrials } from './node-trials.ts';
import { storageTrials } from './storage-trials.ts';
import { workloadTrials } from './workload-trials.ts';

/** One trial for each controller, by its name. */
export const usualTrials: Readonly<Record<string, ControllerTrial>> = {
  ...workloadTrials,
  ...networkTrials,
  ...nodeTrials,
  ...accountTrials,
  ...certificateTrials,
  ...storageTrials,
  ...cleanupTrials,
};
