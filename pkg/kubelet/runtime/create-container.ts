import { chmod, mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import type { Random } from '../../base/random.ts';
import { untilAborted } from '../../base/signals.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { containerErrorText, errorText } from '../contracts/error-text.ts';
import type { SandboxConfig } from '../../cri/client/messages.ts';
import type { PullCredential } from '../images/pull-secrets.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import type { LimitFiles } from '../cgroups/limit-files.ts';
import type { ClusterObjects } from '../cluster/cluster-objects.ts';
import { ImageError, type ImagePuller } from '../images/image-puller.ts';
import type { PodPlacement } from '../placement/pod-placement.ts';
import { type ClusterDns, hostsFile, podHostname } from '../pod/dns.ts';
import type { DeviceProvider } from '../pod/device-provider.ts';
import type { NodeFacts } from '../pod/downward.ts';
import { sortPodIps } from '../pod/pod-ips.ts';
import { formatPod, podUid } from '../contracts/labels.ts';
import type { PodAllocations } from '../placement/pod-allocations.ts';
import { containerAmounts, containerResources, requirementsOf, type ResourceRules } from '../pod/resources.ts';
import { type PodRuntimeState, readySandbox } from '../pod/runtime-state.ts';
import { inUserNamespace } from '../pod/sandbox-config.ts';
import { containerSecurity, type SecurityRules, shareTargetProcesses } from '../pod/security.ts';
import type { ImageMounts, ImageVolumes } from '../volumes/image-volumes.ts';
import type { Mounter } from '../volumes/mounts.ts';
import type { SeLinuxLabels } from '../volumes/selinux-labels.ts';
import { containerConfig } from './container-config.ts';
import { blockDevices, containerMounts } from './container-mounts.ts';
import type { ContainerKiller } from './container-killer.ts';
import { containerEnvironment } from './environment.ts';
import type { PodEvents } from '../contracts/events.ts';
import { hookFailureMessage, runHook, type HookDeps } from './hooks.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import { StartError } from './start-error.ts';
import type { StartGate } from './start-gate.ts';
import { rejectUserSwitches, type UserSwitchDeps } from './user-switches.ts';

export interface CreateContainerDeps extends Pick<HookDeps, 'version'>, ServiceDependencies, UserSwitchDeps {
  readonly cri: Pick<ContainerRuntime, 'createContainer' | 'execSync'>;
  readonly random: Random;
  readonly events: PodEvents;
  readonly cache: RuntimeCache;
  readonly killer: ContainerKiller;
  readonly images: ImagePuller;
  readonly imageVolumes: ImageVolumes;
  readonly objects: ClusterObjects;
  readonly mounter: Mounter;
  readonly seLinux?: SeLinuxLabels | undefined;
  readonly gate: StartGate;
  readonly rules: ResourceRules;
  readonly limitFiles: Pick<LimitFiles, 'create'>;
  readonly allocations: PodAllocations;
  readonly devices: Pick<DeviceProvider, 'forContainer' | 'prepare'>;
  readonly placement: Pick<PodPlacement, 'resources'>;
  readonly security: SecurityRules;
  readonly dns: () => ClusterDns;
  readonly nodeHosts: () => string;
  /** Aborts when this kubelet exits; its pods keep running. */
  readonly stopping: AbortSignal;
}

export interface ContainerInputs {
  readonly pod: Pod;
  readonly podDir: string;
  readonly volumes: ReadonlyMap<string, string>;
  readonly persistentNames: ReadonlyMap<string, string>;
  readonly facts: (podIps: readonly string[]) => NodeFacts;
  readonly pullSecrets: (image: string) => Promise<readonly PullCredential[]>;
  /** Called when an image cannot be pulled. */
  readonly onPullFailure?: () => void;
  /** Aborts when the pod must terminate, which stops waiting for image pulls and hooks. */
  readonly signal: AbortSignal;
}

/** Creates a container in its sandbox and returns its id. Throws ImageError, StartError or the signal's reason. */
export async function createContainer(
  deps: CreateContainerDeps,
  inputs: ContainerInputs,
  container: Container,
  {
    sandboxId,
    config,
    state,
    restartCount,
  }: {
    readonly sandboxId: string;
    readonly config: SandboxConfig;
    readonly state: PodRuntimeState;
    readonly restartCount: number;
  },
): Promise<string> {
  const { pod } = inputs;
  const { events, cri, images } = deps;
  const notify = (err: unknown): never => {
    if (err instanceof ImageError)
      events.containerWaits(pod, container.name, 'Warning', 'Failed', `Error: ${err.code}`);
    if (err instanceof ImageError && err.code === 'ErrImagePull') inputs.onPullFailure?.();
    throw err;
  };
  const mountedImages = await imageMounts(deps, inputs, container, config).catch(notify);
  const image = await images
    .ensure(pod, container, await inputs.pullSecrets(container.image ?? ''), config, inputs)
    .catch(notify);
  const ips = readySandbox(state)?.ips ?? [];
  let request;
  try {
    const given = await deps.devices.forContainer(pod, container);
    const environment = new Map([
      ...given.environment,
      ...(await containerEnvironment(pod, container, deps, inputs.facts(ips), inputs.volumes)),
    ]);
    const security = shareTargetProcesses(containerSecurity(pod, container, image, deps.security), container, state);
    const mounts = await containerMounts({
      pod,
      container,
      volumes: inputs.volumes,
      persistentNames: inputs.persistentNames,
      images: mountedImages,
      environment,
      podDir: inputs.podDir,
      hostsFile: await writeHosts(deps, inputs, ips),
      mounter: deps.mounter,
      random: deps.random,
      seLinux: deps.seLinux,
    });
    const resources = {
      ...containerResources(pod, container, deps.rules),
      ...deps.placement.resources(pod, container),
    };
    await mkdir(path.join(config.log_directory, container.name), { recursive: true, mode: 0o755 });
    const own = containerConfig({
      pod,
      container,
      restartCount,
      imageRef: image.ref,
      environment,
      mounts: [...mounts, ...deps.limitFiles.create({ podUid: podUid(pod), name: container.name }, resources, mounts)],
      devices: blockDevices({ pod, container, volumes: inputs.volumes }),
      resources,
      security,
      annotations: await rejectUserSwitches(deps, inputs, container, image.ref),
    });
    request = inUserNamespace(given.addTo(own), config);
  } catch (err) {
    const message = errorText(err);
    events.container(pod, container.name, 'Warning', 'Failed', `Error: ${message}`);
    throw new StartError('CreateContainerConfigError', message, { cause: err });
  }
  try {
    const id = await deps.gate.run(pod, async () => cri.createContainer(sandboxId, request, config));
    await deps.allocations.holdContainer(
      podUid(pod),
      container.name,
      requirementsOf(containerAmounts(container.resources, pod.spec.resources)),
    );
    events.container(pod, container.name, 'Normal', 'Created', `Container created`);
    return id;
  } catch (err) {
    const message = containerErrorText(err);
    events.container(pod, container.name, 'Warning', 'Failed', `Error: ${message}`);
    throw new StartError('CreateContainerError', message, { cause: err });
  }
}

async function imageMounts(
  deps: CreateContainerDeps,
  inputs: ContainerInputs,
  container: Container,
  sandbox: SandboxConfig,
): Promise<ImageMounts> {
  const { pod, volumes, signal } = inputs;
  try {
    return await deps.imageVolumes.prepare(pod, container, volumes, { secrets: inputs.pullSecrets, sandbox, signal });
  } catch (err) {
    signal.throwIfAborted();
    if (err instanceof ImageError) throw err;
    const message = errorText(err);
    deps.events.container(pod, container.name, 'Warning', 'Failed', `Error: ${message}`);
    throw new StartError('CreateContainerError', message, { cause: err });
  }
}

async function writeHosts(deps: CreateContainerDeps, inputs: ContainerInputs, ips: readonly string[]): Promise<string> {
  const target = path.join(inputs.podDir, 'etc-hosts');
  const { hostname, domain } = podHostname(inputs.pod, deps.dns().domain);
  await mkdir(inputs.podDir, { recursive: true, mode: 0o750 });
  await writeFile(
    target,
    hostsFile(inputs.pod, {
      ips: sortPodIps(ips, inputs.facts(ips).hostIps),
      hostname,
      domain,
      nodeHosts: deps.nodeHosts(),
    }),
  );
  // Every user must be able to read it, whatever the kubelet's umask is.
  await chmod(target, 0o644);
  return target;
}

/** Runs the hook; a container whose hook fails is killed. Throws StartError, or the signal's reason. */
export async function runPostStart(
  deps: CreateContainerDeps,
  { pod, signal }: Pick<ContainerInputs, 'pod' | 'signal'>,
  container: Container,
  hook: NonNullable<NonNullable<Container['lifecycle']>['postStart']>,
  id: string,
  podIp: string,
): Promise<void> {
  try {
    const stopping = AbortSignal.any([deps.stopping, signal]);
    await untilAborted(runHook({ ...deps, stopping }, hook, { containerId: id, container, podIp, pod }), signal);
  } catch (err) {
    signal.throwIfAborted();
    deps.events.container(pod, container.name, 'Warning', 'FailedPostStartHook', 'PostStartHook failed');
    deps.logger.debug(
      { pod: formatPod(pod), container: container.name, cause: errorMessage(err) },
      'postStart hook failed',
    );
    const state = await deps.cache.refresh(podUid(pod));
    const made = state.containers.find((candidate) => candidate.id === id);
    if (made !== undefined) await deps.killer.kill(podUid(pod), made, { pod, message: 'FailedPostStartHook' }, podIp);
    throw new StartError('PostStartHookError', hookFailureMessage(hook, pod, container, err), { cause: err });
  }
}
