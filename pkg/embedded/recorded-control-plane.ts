import { noteCluster, recordCluster, type RecordOptions } from '../recording/record-on-failure.ts';
import {
  startControlPlane as start,
  type ControlPlane as UnrecordedControlPlane,
  type ControlPlaneOptions,
} from './control-plane.ts';

/** An in-process control plane whose history can be saved as a recording. */
export interface ControlPlane extends UnrecordedControlPlane {
  /** Writes the history since startup, or since a revision, to a file. Open it with `coxswain dashboard FILE`. */
  record(file: string, options?: RecordOptions): Promise<void>;
  fork(options?: ControlPlaneOptions): Promise<ControlPlane>;
}

function withRecording(controlPlane: UnrecordedControlPlane): ControlPlane {
  const { beforeLoss } = noteCluster(controlPlane);
  const stop = (): Promise<void> => beforeLoss(true).then(() => controlPlane.stop());
  const additions: Pick<ControlPlane, 'record' | 'restore' | 'reset' | 'stop' | 'fork' | typeof Symbol.asyncDispose> = {
    record: (file, options) => recordCluster(controlPlane, file, options),
    restore: (snapshot) => beforeLoss(false).then(() => controlPlane.restore(snapshot)),
    reset: () => beforeLoss(false).then(() => controlPlane.reset()),
    stop,
    [Symbol.asyncDispose]: stop,
    fork: async (options) => withRecording(await controlPlane.fork(options)),
  };
  // A spread would read `kubeconfig`, which generates a key.
  const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(controlPlane)) as UnrecordedControlPlane;
  return Object.assign(copy, additions);
}

/**
 * Starts a control plane in this process and resolves when it is ready. It needs no root privileges or other binaries.
 */
export async function startControlPlane(options?: ControlPlaneOptions): Promise<ControlPlane> {
  return withRecording(await start(options));
}
