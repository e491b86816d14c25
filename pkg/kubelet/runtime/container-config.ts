import { jsonText } from '../../base/json-text.ts';
import type { LinuxContainerSecurityContext } from '../../generated/grpc/cri.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import type { ContainerConfig, LinuxResources, Mount } from '../../cri/client/messages.ts';
import { runtimeSignalName } from '../pod/stop-signal.ts';
import { expand } from '../pod/expand.ts';
import {
  containerHash,
  containerHashAnnotation,
  containerNameLabel,
  messagePathAnnotation,
  messagePolicyAnnotation,
  podGraceAnnotation,
  podLabels,
  portsAnnotation,
  preStopAnnotation,
  restartCountAnnotation,
  stopSignalAnnotation,
} from '../contracts/labels.ts';
import { messagePathDefault } from './container-mounts.ts';

export interface ContainerConfigInputs {
  readonly pod: Pod;
  readonly container: Container;
  readonly restartCount: number;
  readonly imageRef: string;
  readonly environment: ReadonlyMap<string, string>;
  readonly mounts: readonly Mount[];
  readonly devices: NonNullable<ContainerConfig['devices']>;
  readonly resources: LinuxResources;
  readonly security: LinuxContainerSecurityContext;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** Returns the path of a container's log, relative to the pod's log directory. */
export function containerLogPath(name: string, restartCount: number): string {
  return `${name}/${restartCount}.log`;
}

/** Returns the CRI config of one container. Its annotations contain what a later kubelet needs to stop it correctly. */
export function containerConfig(inputs: ContainerConfigInputs): ContainerConfig {
  const { pod, container, restartCount, environment } = inputs;
  const { preStop, stopSignal } = container.lifecycle ?? {};
  return {
    metadata: { name: container.name, attempt: restartCount },
    image: { image: inputs.imageRef, user_specified_image: container.image ?? '' },
    command: (container.command ?? []).map((word) => expand(word, environment)),
    args: (container.args ?? []).map((word) => expand(word, environment)),
    working_dir: container.workingDir ?? '',
    envs: [...environment].map(([key, value]) => ({ key, value })),
    mounts: inputs.mounts,
    devices: inputs.devices,
    labels: { ...podLabels(pod), [containerNameLabel]: container.name },
    annotations: {
      ...inputs.annotations,
      [containerHashAnnotation]: containerHash(container),
      [restartCountAnnotation]: String(restartCount),
      [messagePathAnnotation]: container.terminationMessagePath ?? messagePathDefault,
      [messagePolicyAnnotation]: container.terminationMessagePolicy ?? 'File',
      [podGraceAnnotation]: String(pod.spec.terminationGracePeriodSeconds ?? 30),
      ...(preStop === undefined ? {} : { [preStopAnnotation]: jsonText(preStop) }),
      ...(stopSignal === undefined ? {} : { [stopSignalAnnotation]: stopSignal }),
      ...((container.ports ?? []).length === 0 ? {} : { [portsAnnotation]: JSON.stringify(container.ports) }),
    },
    log_path: containerLogPath(container.name, restartCount),
    stdin: container.stdin === true,
    stdin_once: container.stdinOnce === true,
    tty: container.tty === true,
    ...(stopSignal === undefined ? {} : { stop_signal: runtimeSignalName(stopSignal) }),
    linux: { resources: inputs.resources, security_context: inputs.security },
  };
}
