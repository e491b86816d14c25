import type { Clock } from '../../base/clock.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Logger } from '../../base/log.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ContainerRuntime } from '../../kubelet/contracts/container-runtime.ts';
import { PodEvents } from '../../kubelet/contracts/events.ts';
import { configMirrorAnnotation, podUid } from '../../kubelet/contracts/labels.ts';
import { RuntimeCache } from '../../kubelet/observed/runtime-cache.ts';
import { runningContainers, type PodRuntimeState } from '../../kubelet/pod/runtime-state.ts';
import { ContainerKiller, graceSecondsOf } from '../../kubelet/runtime/container-killer.ts';
import { criticalPriority } from '../../kubelet/shutdown/grace-periods.ts';
import { isComponentImage } from '../../cluster/images/store/built-in-images.ts';
import { graceSecondsMax, type PodReport } from '../../cluster/model/contracts/pod-report.ts';

export interface StopPodsDeps {
  readonly cri: ContainerRuntime;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns the node's pods, or none if the API server does not respond. Only their order depends on it. */
  readonly listPods: () => Promise<readonly Pod[]>;
  /** Returns the cluster's version, which HTTP hooks send in their User-Agent header. */
  readonly readVersion: () => Promise<KubernetesVersion>;
  /** Stops the kubelet, which would otherwise restart the containers. */
  readonly stopKubelet: () => Promise<void>;
  readonly sendSignal: (pid: number, signal: number) => void;
  readonly report: (report: PodReport) => void;
}

const killedExitCode = 137;

/**
 * The cluster's own components keep running, so that a preStop hook can use DNS, Services and the API. They lose
 * nothing when the node is powered off: etcd has synced every write that it acknowledged.
 */
function isWorkload(state: PodRuntimeState): boolean {
  return runningContainers(state).some(({ image }) => state.namespace !== 'kube-system' || !isComponentImage(image));
}

/**
 * Stops a node's workloads as the kubelet stops a deleted pod: preStop hooks, stop signals with sidecars last, and
 * SIGKILL after the grace period. Unlike the kubelet's graceful node shutdown, it does not mark the pods as failed, so
 * they run again after the next boot. It tries every pod, and then rejects with the first failure.
 */
export async function stopPods(deps: StopPodsDeps): Promise<void> {
  const { cri, clock, logger, sendSignal, report } = deps;
  const replaced = { add: () => Promise.resolve(), has: () => Promise.resolve(false) };
  const runtime = new RuntimeCache({ cri, clock, logger, replaced, onChange: () => undefined });
  const listWorkloads = async (): Promise<readonly PodRuntimeState[]> => {
    const uids = new Set((await cri.listPodSandboxes()).map(({ metadata }) => metadata.uid));
    return (await Promise.all([...uids].map((uid) => runtime.refresh(uid)))).filter(isWorkload);
  };
  if ((await listWorkloads()).length === 0) return;

  const [pods, version] = await Promise.all([deps.listPods(), deps.readVersion()]);
  const specs = new Map(pods.map((pod) => [runtimeUid(pod), pod]));
  await deps.stopKubelet();
  const stopping = new AbortController().signal;
  const killer = new ContainerKiller({
    cri,
    clock,
    logger,
    sendSignal,
    stopping,
    version,
    events: new PodEvents(clock),
  });
  const stop = async (state: PodRuntimeState, secondsMax: number): Promise<void> => {
    const [pod, running] = [specs.get(state.uid), runningContainers(state)];
    const name = `${state.namespace}/${state.name}`;
    report({ state: 'stopping', pod: name });
    const graceSeconds = Math.min(graceSecondsOf({ pod }, running[0]), secondsMax);
    await killer.killAll(state.uid, state, { pod, graceSeconds });
    const exited = await Promise.all(running.map(({ id }) => cri.containerStatus(id)));
    report({ state: exited.some(({ exitCode }) => exitCode === killedExitCode) ? 'killed' : 'stopped', pod: name });
  };

  const workloads = await listWorkloads();
  const groupOf = ({ uid }: PodRuntimeState): keyof typeof graceSecondsMax =>
    (specs.get(uid)?.spec.priority ?? 0) >= criticalPriority ? 'critical' : 'regular';
  const results: PromiseSettledResult<void>[] = [];
  for (const group of ['regular', 'critical'] as const) {
    const members = workloads.filter((state) => groupOf(state) === group);
    results.push(...(await Promise.allSettled(members.map((state) => stop(state, graceSecondsMax[group])))));
  }
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

/** The runtime knows a static pod by the hash of its manifest, not by the UID of its mirror pod. */
function runtimeUid(pod: Pod): string {
  return pod.metadata.annotations?.[configMirrorAnnotation] ?? podUid(pod);
}
