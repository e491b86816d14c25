import { errorText } from '../contracts/error-text.ts';

/** A warning event about a pod's volume. */
export interface VolumeProblem {
  readonly reason: 'FailedMount' | 'FailedMapVolume' | 'VolumeResizeFailed';
  readonly message: string;
}

/** Upstream's names of the steps, and the reasons of their events. */
const stepReasons = {
  'MountVolume.NodeAffinity check': 'FailedMount',
  'MountVolume.NewMounter initialization': 'FailedMount',
  'MountVolume.WaitForAttach': 'FailedMount',
  'MountVolume.MountDevice': 'FailedMount',
  'MountVolume.SetUp': 'FailedMount',
  'MapVolume.WaitForAttach': 'FailedMapVolume',
  'MapVolume.SetUpDevice': 'FailedMapVolume',
  'MapVolume.MapPodDevice': 'FailedMapVolume',
  'NodeExpandVolume.NodeExpandVolume': 'VolumeResizeFailed',
} as const;

export type MountStep = keyof typeof stepReasons;

export class MountStepError extends Error implements VolumeProblem {
  readonly reason: VolumeProblem['reason'];
  constructor(step: MountStep, volumeName: string, problem: string) {
    super(`${step} failed for volume "${volumeName}" : ${problem}`);
    this.reason = stepReasons[step];
  }
}

/** Attributes an error to this step, unless it already names one. */
export function mountStepError(step: MountStep, volumeName: string, err: unknown): MountStepError {
  return err instanceof MountStepError ? err : new MountStepError(step, volumeName, errorText(err));
}

export async function runMountStep<T>(step: MountStep, volumeName: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (err) {
    throw mountStepError(step, volumeName, err);
  }
}
