import { errorMessage } from '../../base/errors.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import type { SandboxConfig } from '../../cri/client/messages.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { ImageError } from '../../kubelet/images/image-puller.ts';
import { containerSecurity } from '../../kubelet/pod/security.ts';
import { hookFailureMessage } from '../../kubelet/runtime/hooks.ts';
import { StartError } from '../../kubelet/runtime/start-error.ts';
import type { Volume } from './files.ts';
import type { NodeContext } from './node-context.ts';
import { executableNotFound } from './simulated-container.ts';
import type { PodContainers } from './pod-containers.ts';
import { imageRef, prepareContainer } from './prepare-container.ts';
import { runHook } from './run-hook.ts';

export interface StartInputs {
  readonly pod: Pod;
  readonly volumes: ReadonlyMap<string, Volume>;
  readonly containers: PodContainers;
  readonly restartCount: number;
  readonly node: NodeContext;
  /** Aborts when the pod starts terminating. */
  readonly signal: AbortSignal;
}

/** The image puller requires a sandbox config, but the simulated registry ignores it. */
const sandbox: SandboxConfig = {
  metadata: { name: '', uid: '', namespace: '' },
  log_directory: '',
  labels: {},
  annotations: {},
  linux: { cgroup_parent: '', security_context: {} },
};

/** Starts a container and records the kubelet's events. Rejects with ImageError or StartError. */
export async function startContainer(container: Container, inputs: StartInputs): Promise<void> {
  const { pod, containers, node, signal, restartCount, volumes } = inputs;
  const { events, images } = node;
  const recordEvent = (type: 'Normal' | 'Warning', reason: string, message: string): void =>
    events.container(pod, container.name, type, reason, message);
  const fail = (code: string, err: unknown): never => {
    const message = errorMessage(err);
    recordEvent('Warning', 'Failed', `Error: ${message}`);
    throw new StartError(code, message, { cause: err });
  };
  const image = await images.ensure(pod, container, [], sandbox, { signal }).catch((err: unknown) => {
    if (err instanceof ImageError)
      events.containerWaits(pod, container.name, 'Warning', 'Failed', `Error: ${err.code}`);
    throw err;
  });
  const config = await Promise.resolve()
    .then(() => containerSecurity(pod, container, image, { seccompRoot: '', seccompDefault: false }))
    .then(() => prepareContainer(pod, container, volumes, { ip: containers.ip, node }))
    .catch((err: unknown) => fail('CreateContainerConfigError', err));
  const full = normalizeImage(container.image ?? '') ?? '';
  recordEvent('Normal', 'Created', 'Container created');
  if (!config.isFound) {
    const message = `failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: ${executableNotFound(config.command[0] ?? '')}`;
    containers.recordTerminated(container, {
      exitCode: 128,
      reason: 'StartError',
      message: message,
      restartCount,
      imageRef: imageRef(full),
      startedAtNs: 0,
    });
    fail('RunContainerError', new Error(message));
  }
  const id = containers.start({ container, restartCount, imageRef: imageRef(full), config });
  recordEvent('Normal', 'Started', 'Container started');
  const hook = container.lifecycle?.postStart;
  if (hook === undefined) return;
  await runHook(hook, { container, id, containers, node, signal }).catch(async (err: unknown) => {
    signal.throwIfAborted();
    recordEvent('Warning', 'FailedPostStartHook', 'PostStartHook failed');
    recordEvent('Normal', 'Killing', 'FailedPostStartHook');
    await containers.stop(id, Number(pod.spec.terminationGracePeriodSeconds ?? 30) * 1000);
    throw new StartError('PostStartHookError', hookFailureMessage(hook, pod, container, err), { cause: err });
  });
}
