import { errorText } from '../contracts/error-text.ts';

/** A failure that upstream reports under another step than SetUp. The message is used for the event. */
export class MountStepError extends Error {}

/** Runs one of upstream's steps, such as `MountVolume.MountDevice`, and names it in the error. */
export async function runMountStep<T>(step: string, volumeName: string, work: () => Promise<T> | T): Promise<T> {
  try {
    return await work();
  } catch (err) {
    throw new MountStepError(`${step} failed for volume "${volumeName}" : ${errorText(err)}`);
  }
}
