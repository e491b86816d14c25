import { noteCluster, recordCluster, type RecordOptions } from '../recording/record-on-failure.ts';
import {
  startControlPlane as start,
  type ControlPlane as CoreControlPlane,
  type ControlPlaneOptions,
} from './control-plane.ts';

/** A control plane whose past can be kept as a file. */
export interface ControlPlane extends CoreControlPlane {
  /** Writes what it did since its start, or since a revision. `coxswain page FILE` shows it in a browser. */
  record(file: string, options?: RecordOptions): Promise<void>;
  fork(options?: ControlPlaneOptions): Promise<ControlPlane>;
}

function recorded(plane: CoreControlPlane): ControlPlane {
  const { beforeLoss } = noteCluster(plane);
  const stop = (): Promise<void> => beforeLoss(true).then(() => plane.stop());
  return {
    ...plane,
    record: (file, options) => recordCluster(plane, file, options),
    restore: (snapshot) => beforeLoss(false).then(() => plane.restore(snapshot)),
    reset: () => beforeLoss(false).then(() => plane.reset()),
    stop,
    [Symbol.asyncDispose]: stop,
    fork: async (options) => recorded(await plane.fork(options)),
  };
}

/** Starts a control plane in this process and resolves when it is ready. Needs neither root nor any other program. */
export async function startControlPlane(options?: ControlPlaneOptions): Promise<ControlPlane> {
  return recorded(await start(options));
}
