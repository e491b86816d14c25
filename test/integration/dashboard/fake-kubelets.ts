import { formatTime } from '../../../pkg/api/meta/time.ts';
import { sleep } from '../../../pkg/base/clock.ts';
import { type Runnable, runServices } from '../../../pkg/base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../../../pkg/client/api-client.ts';
import { EventRecorder } from '../../../pkg/client/event-recorder.ts';
import { Informer } from '../../../pkg/client/informer.ts';
import { leases, nodes, pods } from '../../../pkg/client/resources.ts';
import type { ContainerState, Pod, PodStatus } from '../../../pkg/generated/types/core-v1.ts';
import { failureOf, type Failure } from './pod-outcomes.ts';
import { missingSettings } from './missing-settings.ts';

const controlPlane = 'node-role.kubernetes.io/control-plane';
const fieldManager = 'kubelet';
const heartbeatMs = 10_000;

/** The time between two container states: short, but long enough for the dashboard to show each. */
const stepMs = 400;

/** The number of restarts or probe failures before a container stays in back-off. */
const startsMax = 3;

/**
 * Fake kubelets that report the same pod status as a kubelet with containerd, including failures. The embedded control
 * plane's fake nodes only report running pods.
 */
export class FakeKubelets implements Runnable {
  readonly name = 'paper kubelets';
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  readonly #events: EventRecorder;
  readonly #known = new Set<string>();
  #addresses = 1;
  constructor(client: ApiClient, deps: ClientDependencies) {
    this.#client = client;
    this.#deps = deps;
    this.#events = new EventRecorder(client, { component: 'kubelet', host: 'worker-1' }, deps);
  }

  async run(signal: AbortSignal): Promise<void> {
    const informer = new Informer(this.#client, pods, { fieldSelector: 'spec.nodeName!=' }, this.#deps);
    informer.onChange((event) => {
      if (event.kind === 'deleted') return;
      this.#follow(event.object, signal).catch((cause: unknown) => {
        // The pod may have been deleted in the meantime.
        if (!signal.aborted && (cause as { readonly status?: number }).status !== 404) throw cause;
      });
    });
    const names = ['cp-1', 'worker-1', 'worker-2'];
    await Promise.all(names.map((name) => this.#register(name)));
    const heartbeats = { name: 'heartbeats', run: (stop: AbortSignal) => this.#renew(names, stop) };
    await runServices([informer, heartbeats], signal);
  }

  async #register(name: string): Promise<void> {
    const now = formatTime(this.#deps.clock.nowMs());
    const amounts = { cpu: '4', memory: '8Gi', pods: '110', 'ephemeral-storage': '40Gi' };
    const isControlPlane = name.startsWith('cp-');
    const labels = {
      'kubernetes.io/hostname': name,
      'kubernetes.io/os': 'linux',
      ...(isControlPlane && { [controlPlane]: '' }),
    };
    await this.#client.create(
      nodes,
      {
        apiVersion: 'v1',
        kind: 'Node',
        metadata: { name, labels },
        spec: isControlPlane ? { taints: [{ key: controlPlane, effect: 'NoSchedule' }] } : {},
      },
      { fieldManager },
    );
    const ready = { type: 'Ready', status: 'True', reason: 'KubeletReady', message: 'kubelet is posting ready status' };
    const status = {
      capacity: amounts,
      allocatable: amounts,
      conditions: [{ ...ready, lastHeartbeatTime: now, lastTransitionTime: now }],
    };
    await this.#client.patch(
      nodes,
      { name },
      { type: 'merge', subresource: 'status', body: { status } },
      { fieldManager },
    );
  }

  async #renew(names: readonly string[], signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const renewTime = `${new Date(this.#deps.clock.nowMs()).toISOString().slice(0, -1)}000Z`;
      for (const name of names) {
        const metadata = { name, namespace: 'kube-node-lease' };
        const spec = { holderIdentity: name, leaseDurationSeconds: 40, renewTime };
        const body = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata, spec };
        await this.#client.patch(leases, metadata, { type: 'apply', fieldManager, force: true, body }, { signal });
      }
      await sleep(this.#deps.clock, heartbeatMs, { signal }).catch(() => undefined);
    }
  }

  async #follow(pod: Pod, signal: AbortSignal): Promise<void> {
    const { uid = '', deletionTimestamp } = pod.metadata;
    const key = { namespace: pod.metadata.namespace, name: pod.metadata.name ?? '' };
    if (deletionTimestamp !== undefined) {
      await this.#client.delete(pods, key, { gracePeriodSeconds: 0, preconditions: { uid } }, { signal });
      return;
    }
    if (this.#known.has(uid)) return;
    this.#known.add(uid);
    const failure = failureOf(pod);
    const wait = (times: number): Promise<void> => sleep(this.#deps.clock, stepMs * times, { signal });
    const write = async (state: ContainerState, more: Partial<Told> = {}): Promise<void> => {
      const status = this.#status(pod, { state, ready: false, restarts: 0, ...more });
      await this.#client.patch(
        pods,
        key,
        { type: 'merge', subresource: 'status', body: { status } },
        { signal, fieldManager },
      );
    };
    await write({ waiting: { reason: 'ContainerCreating' } });
    await wait(1);
    for (let told = ''; ; await wait(2)) {
      const message = await missingSettings(this.#client, pod);
      if (message === undefined) break;
      if (message !== told) await write({ waiting: { reason: 'CreateContainerConfigError', message } });
      told = message;
    }
    await this.#fulfil(pod, failure, write, wait);
  }

  async #fulfil(
    pod: Pod,
    failure: Failure | undefined,
    write: (state: ContainerState, more?: Partial<Told>) => Promise<void>,
    wait: (times: number) => Promise<void>,
  ): Promise<void> {
    const now = (): string => formatTime(this.#deps.clock.nowMs());
    const image = pod.spec.containers[0]?.image ?? '';
    const podIP = `198.19.0.${String(this.#addresses++)}`;
    switch (failure?.kind) {
      case undefined: {
        const startedAt = now();
        await write({ running: { startedAt } }, { ready: true, podIP });
        if (pod.spec.restartPolicy === 'Always') return;
        await wait(1);
        return write({ terminated: { exitCode: 0, reason: 'Completed', startedAt, finishedAt: now() } }, { podIP });
      }
      case 'not ready':
        await write({ running: { startedAt: now() } }, { podIP });
        for (let times = 0; times < startsMax; times++) {
          this.#events.record(pod, { type: 'Warning', reason: 'Unhealthy', message: failure.message });
          await wait(2);
        }
        return;
      case 'no image': {
        const text = `rpc error: code = NotFound desc = ${failure.message}`;
        await write({ waiting: { reason: 'ErrImagePull', message: text } }, { podIP });
        await wait(3);
        const message = `Back-off pulling image "${image}": ErrImagePull: ${text}`;
        return write({ waiting: { reason: 'ImagePullBackOff', message } }, { podIP });
      }
      case 'exits': {
        const container = pod.spec.containers[0]?.name ?? '';
        const { name = '', namespace = '', uid = '' } = pod.metadata;
        for (let restarts = 0; restarts < startsMax; restarts++) {
          const startedAt = now();
          await write({ running: { startedAt } }, { podIP, restarts });
          await wait(1);
          const terminated = { exitCode: failure.exitCode, reason: failure.reason, startedAt, finishedAt: now() };
          await write({ terminated }, { podIP, restarts });
          await wait(1);
          const message = `back-off ${10 * 2 ** restarts}s restarting failed container=${container} pod=${name}_${namespace}(${uid})`;
          await write({ waiting: { reason: 'CrashLoopBackOff', message } }, { podIP, restarts, last: { terminated } });
          await wait(2);
        }
      }
    }
  }

  #status(pod: Pod, { state, ready, restarts, last, podIP }: Told): PodStatus {
    const now = formatTime(this.#deps.clock.nowMs());
    const [container] = pod.spec.containers;
    const name = container?.name ?? '';
    const condition = (type: string, isTrue: boolean) => ({
      type,
      status: isTrue ? ('True' as const) : ('False' as const),
      lastTransitionTime: now,
      ...(!isTrue && { reason: 'ContainersNotReady', message: `containers with unready status: [${name}]` }),
    });
    return {
      phase:
        state.terminated?.exitCode === 0
          ? 'Succeeded'
          : state.running !== undefined || restarts > 0 || last !== undefined
            ? 'Running'
            : 'Pending',
      startTime: now,
      ...(podIP !== undefined && { podIP, podIPs: [{ ip: podIP }] }),
      conditions: [
        condition('PodScheduled', true),
        condition('Initialized', true),
        condition('ContainersReady', ready),
        condition('Ready', ready),
      ],
      containerStatuses: [
        {
          name,
          image: container?.image ?? '',
          imageID: '',
          ready,
          started: state.running !== undefined,
          restartCount: restarts,
          state,
          lastState: last ?? {},
        },
      ],
    };
  }
}

interface Told {
  readonly state: ContainerState;
  readonly ready: boolean;
  readonly restarts: number;
  readonly last?: ContainerState;
  readonly podIP?: string;
}
