import { findImageId } from '../contracts/container-image.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { stopSignalAnnotation } from '../contracts/labels.ts';
import type { RuntimeContainer } from '../pod/runtime-state.ts';
import { imageSignalNumber } from '../pod/stop-signal.ts';

export interface StopSignalDeps {
  readonly cri: Pick<ContainerRuntime, 'containerPid' | 'imageStopSignal' | 'listContainers'>;
  readonly ignoresSignal: (pid: number, signal: number) => Promise<boolean>;
}

/** Whether the container's main process is known to ignore the stop signal of its spec, or else that of its image. */
export async function ignoresStopSignal(
  { cri, ignoresSignal }: StopSignalDeps,
  container: RuntimeContainer,
): Promise<boolean> {
  const { id, annotations } = container;
  const name = annotations[stopSignalAnnotation] ?? (await cri.imageStopSignal(await findImageId(cri, container)));
  const signal = name === undefined ? undefined : imageSignalNumber(name);
  if (signal === undefined) return false;
  const pid = await cri.containerPid(id);
  return pid !== undefined && ignoresSignal(pid, signal);
}
