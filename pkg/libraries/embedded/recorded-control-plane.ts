import { methodsWithClusterErrors, withClusterErrors } from '../../base/library-errors.ts';
import type { ClusterHandle } from '../../tools/recording/cluster-handle.ts';
import { recordCluster, type RecordOptions } from '../../tools/recording/record-on-failure.ts';
import { noteCluster } from '../../tools/recording/running-tests.ts';
import { checkOptions } from './check-options.ts';
import {
  startControlPlane as start,
  type ControlPlane as UnrecordedControlPlane,
  type ControlPlaneOptions,
  type Snapshot,
} from './control-plane.ts';

/** An in-process control plane whose history can be saved as a recording. */
export interface ControlPlane extends UnrecordedControlPlane {
  /** Writes the history since startup, or since a revision, to a file. Open it with `coxswain dashboard FILE`. */
  record(file: string, options?: RecordOptions): Promise<void>;
  fork(options?: ControlPlaneOptions): Promise<ControlPlane>;
}

function withRecording(controlPlane: UnrecordedControlPlane): ControlPlane {
  const { beforeLoss } = noteCluster(controlPlane);
  let stopping: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopping ??= beforeLoss(true).then(() => controlPlane.stop()));
  // A hook may reset a control plane that its test has stopped.
  const unlessStopped = async (restore: () => Promise<void>): Promise<void> => {
    await beforeLoss(false);
    if (stopping === undefined) await restore();
  };
  const additions: Pick<ControlPlane, 'record' | 'restore' | 'reset' | 'stop' | 'fork' | typeof Symbol.asyncDispose> = {
    record: (file, options) => recordCluster(controlPlane, file, options),
    restore: (snapshot) => unlessStopped(() => controlPlane.restore(snapshot)),
    reset: () => unlessStopped(() => controlPlane.reset()),
    stop,
    [Symbol.asyncDispose]: stop,
    fork: async (options) => {
      checkOptions(options);
      return withRecording(await controlPlane.fork(options));
    },
  };
  // A spread would read `kubeconfig`, which generates a key.
  const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(controlPlane)) as UnrecordedControlPlane;
  const helpers = { faults: methodsWithClusterErrors(copy.faults), exec: methodsWithClusterErrors(copy.exec) };
  return methodsWithClusterErrors(Object.assign(copy, additions, helpers)) satisfies ClusterHandle<Snapshot>;
}

/**
 * Starts a control plane in this process and resolves when it is ready. It needs no root privileges or other binaries.
 */
export function startControlPlane(options?: ControlPlaneOptions): Promise<ControlPlane> {
  return withClusterErrors(async () => {
    checkOptions(options);
    return withRecording(await start(options));
  })();
}
