import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { pods } from '../../../pkg/client/resources.ts';
import { criError } from '../../../pkg/cri/client/cri-error.ts';
import type { SandboxConfig } from '../../../pkg/cri/client/messages.ts';
import type { Container, Pod } from '../../../pkg/generated/types/core-v1.ts';
import { podUidLabel } from '../../../pkg/kubelet/contracts/labels.ts';
import { interceptRuntime, type RuntimeCall } from '../../../pkg/kubelet/testing/intercept-runtime.ts';
import { KubeletRig } from '../../../pkg/kubelet/testing/kubelet-rig.ts';

/** Upstream's attempts in an hour, by the back-off that applies. */
const upstream = {
  /** A pod worker waits at least 10 seconds after a failure. */
  worker: 361,
  /** 10 seconds, doubling up to 5 minutes. */
  crash: 17,
  /** Half a second, doubling up to 122 seconds. The first retry here comes one step sooner. */
  volume: 38,
  /** At least a minute between periodic syncs, and the quick retries at first. */
  sync: 70,
  /** One second while the network is not ready. */
  network: 3601,
};
/** Every pod also has periodic syncs, at least 45 seconds apart. */
const periodicSyncs = 80;

interface StuckPod {
  /** The runtime call, API request or kubelet step that counts as an attempt. */
  readonly attempt: string;
  readonly attemptsMax: number;
  /** Whether the attempt fails, with a new message each time. By default it does. */
  readonly fails?: false;
  /** The container's waiting reason, or the reason of an event. */
  readonly reason?: string;
  readonly container?: Partial<Container>;
  readonly spec?: Partial<Pod['spec']>;
  /** Runs when the pod has started. */
  readonly then?: (rig: KubeletRig, name: string) => unknown;
  /** Runs after each successful attempt. */
  readonly afterAttempt?: (rig: KubeletRig, name: string, result: unknown) => unknown;
  /** Whether the attempt takes effect although it fails. */
  readonly leavesRemains?: true;
}

const check = { exec: { command: ['check'] }, periodSeconds: 1, failureThreshold: 1 };
const withMemory = (memory: string): Partial<Container> => ({
  resources: { limits: { memory }, requests: { memory } },
});
const deletePod = (rig: KubeletRig, name: string): Promise<void> => rig.delete(name);

function resize(rig: KubeletRig, name: string): void {
  rig.server.change(pods, `default/${name}`, (pod) => {
    const containers = pod.spec.containers.map((container) => ({ ...container, ...withMemory('20Mi') }));
    return { ...pod, spec: { ...pod.spec, containers } };
  });
}

/** By the name of the pod, its container and its image. */
const stuckPods: Readonly<Record<string, StuckPod>> = {
  sandbox: { attempt: 'runPodSandbox', attemptsMax: upstream.worker, reason: 'FailedCreatePodSandBox' },
  'sandbox-with-remains': {
    attempt: 'runPodSandbox',
    attemptsMax: upstream.worker,
    leavesRemains: true,
    afterAttempt: (rig, _, id) => rig.runtime.stopPodSandbox(String(id)),
  },
  'dying-sandbox': {
    attempt: 'runPodSandbox',
    attemptsMax: upstream.worker,
    fails: false,
    reason: 'SandboxChanged',
    afterAttempt: (rig, _, id) => rig.runtime.stopPodSandbox(String(id)),
  },
  'runtime-class': {
    attempt: 'GET runtimeclasses',
    attemptsMax: upstream.worker,
    spec: { runtimeClassName: 'runtime-class' },
  },
  'resource-claim': {
    attempt: 'GET resourceclaims',
    attemptsMax: upstream.worker,
    reason: 'FailedPrepareDynamicResources',
    spec: { resourceClaims: [{ name: 'gpu', resourceClaimName: 'resource-claim' }] },
  },
  cgroup: { attempt: 'ensure', attemptsMax: upstream.worker, reason: 'FailedToCreatePodContainer' },
  'image-inspection': { attempt: 'imageStatus', attemptsMax: upstream.worker, reason: 'ImageInspectError' },
  'image-pull': {
    attempt: 'pullImage',
    attemptsMax: upstream.crash,
    reason: 'ImagePullBackOff',
    container: { imagePullPolicy: 'Always' },
  },
  config: {
    attempt: 'GET secrets',
    attemptsMax: upstream.worker,
    reason: 'CreateContainerConfigError',
    container: { envFrom: [{ secretRef: { name: 'config' } }] },
  },
  create: { attempt: 'createContainer', attemptsMax: upstream.worker, reason: 'CreateContainerError' },
  'create-with-remains': { attempt: 'createContainer', attemptsMax: upstream.worker, leavesRemains: true },
  start: { attempt: 'startContainer', attemptsMax: upstream.worker, reason: 'RunContainerError' },
  crash: {
    attempt: 'startContainer',
    attemptsMax: upstream.crash,
    fails: false,
    reason: 'CrashLoopBackOff',
    afterAttempt: (rig, name) => rig.runtime.exit(name, 1),
  },
  hook: {
    attempt: 'execSync',
    attemptsMax: upstream.crash,
    reason: 'FailedPostStartHook',
    container: { lifecycle: { postStart: { exec: check.exec } } },
  },
  'config-map': {
    attempt: 'GET configmaps',
    attemptsMax: upstream.volume,
    reason: 'FailedMount',
    spec: { volumes: [{ name: 'settings', configMap: { name: 'config-map', items: [] } }] },
  },
  claim: {
    attempt: 'GET persistentvolumeclaims',
    // The event's message reads the claim again.
    attemptsMax: 2 * upstream.volume,
    reason: 'FailedMount',
    spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'claim' } }] },
  },
  resize: {
    attempt: 'updateContainerResources',
    attemptsMax: upstream.worker,
    reason: 'ResizeError',
    container: withMemory('10Mi'),
    then: resize,
  },
  restart: {
    attempt: 'stopContainer',
    attemptsMax: upstream.worker,
    container: { livenessProbe: check },
    then: (rig, name) => rig.runtime.exitCodes.set(name, 1),
  },
  kill: { attempt: 'stopContainer', attemptsMax: upstream.worker, reason: 'FailedToKillPod', then: deletePod },
  'sandbox-stop': { attempt: 'stopPodSandbox', attemptsMax: upstream.worker, then: deletePod },
  'volume-teardown': { attempt: 'tearDown', attemptsMax: upstream.volume, then: deletePod },
  removal: { attempt: 'removeContainer', attemptsMax: upstream.worker, then: deletePod },
  deletion: { attempt: 'DELETE pods', attemptsMax: upstream.worker, then: deletePod },
  // The first seven retries come sooner.
  'rejected-status': { attempt: 'PATCH pods', attemptsMax: upstream.worker + 7 },
  admission: { attempt: 'PATCH pods', attemptsMax: 1, fails: false, spec: { nodeSelector: { disk: 'none' } } },
};

/** Counts what the kubelet does for each pod, and makes the attempts of the stuck pods fail. */
class Meter {
  readonly #rig: KubeletRig;
  readonly #counts = new Map<string, number>();
  /** Pod names by pod UID, sandbox ID and container ID. */
  readonly #owners = new Map<unknown, string>();
  readonly reasons = new Map<string, Set<string>>();
  #serial = 0;
  constructor(rig: KubeletRig) {
    this.#rig = rig;
    interceptRuntime(rig.runtime, (call) => this.#runtimeCall(call));
    const { events, cgroups, volumes, records } = rig.kubelet.parts;
    records.onChange((uid) => {
      const { pod, status } = records.get(uid) ?? {};
      if (pod?.metadata.name === undefined) return;
      this.#owners.set(uid, pod.metadata.name);
      this.#noteReason(pod.metadata.name, status?.containerStatuses?.[0]?.state?.waiting?.reason);
    });
    const connect = events.connect.bind(events);
    events.connect = (sink) =>
      connect({
        record: (regarding, event) => {
          this.#add(regarding.name, 'events');
          this.#noteReason(regarding.name ?? '', event.reason);
          sink.record(regarding, event);
        },
      });
    const ensure = cgroups.ensure.bind(cgroups);
    cgroups.ensure = async (pod) => {
      this.#attempt(pod.metadata.name, 'ensure');
      return ensure(pod);
    };
    const tearDown = volumes.tearDown.bind(volumes);
    volumes.tearDown = async (uid) => {
      this.#attempt(this.#owners.get(uid), 'tearDown');
      return tearDown(uid);
    };
    const send = rig.transport.send.bind(rig.transport);
    rig.transport.send = async (request) => {
      // Objects are named after their pod, and events after the pod and a time.
      const [, plural, name] = /\/(\w+)\/([\w-]+)(?:\/status|\.\w+)?$/.exec(request.path) ?? [];
      const what = `${request.method} ${plural ?? ''}`;
      this.#add(name, 'requests');
      if (this.#isFailing(name, what)) rig.server.failNext(1, 403, `Forbidden${this.#serial++}`);
      this.#add(name, what);
      return send(request);
    };
  }

  count(pod: string, what: string): number {
    return this.#counts.get(`${pod} ${what}`) ?? 0;
  }

  #add(pod: string | undefined, what: string): void {
    this.#counts.set(`${pod ?? ''} ${what}`, this.count(pod ?? '', what) + 1);
  }
  #noteReason(pod: string, reason = ''): void {
    this.reasons.getOrInsertComputed(pod, () => new Set<string>()).add(reason);
  }
  #isFailing(pod: string | undefined, what: string): boolean {
    const stuck = stuckPods[pod ?? ''];
    return stuck?.attempt === what && stuck.fails !== false;
  }
  #attempt(pod: string | undefined, what: string): void {
    this.#add(pod, what);
    if (this.#isFailing(pod, what)) throw criError(2, `failed in /tmp/mount${this.#serial++}`);
  }

  async #runtimeCall({ name, args: [subject], proceed }: RuntimeCall): Promise<unknown> {
    const pod = this.#ownerOf(subject);
    const stuck = stuckPods[pod ?? ''];
    this.#add(pod, 'runtime calls');
    if (stuck?.leavesRemains !== true) this.#attempt(pod, name);
    const result = await proceed();
    if (pod !== undefined && typeof result === 'string') this.#owners.set(result, pod);
    if (stuck?.attempt === name) await stuck.afterAttempt?.(this.#rig, pod ?? '', result);
    if (stuck?.leavesRemains === true) this.#attempt(pod, name);
    return result;
  }

  /** The first argument of a call is an ID, an image, a label selector or a sandbox's configuration. */
  #ownerOf(subject: unknown): string | undefined {
    return (
      this.#owners.get(subject) ??
      this.#owners.get((subject as Record<string, string> | undefined)?.[podUidLabel]) ??
      (subject as Partial<SandboxConfig> | undefined)?.metadata?.name ??
      /library\/([\w-]+):1/.exec(JSON.stringify(subject ?? ''))?.[1]
    );
  }
}

describe('in an hour, a pod that is stuck', () => {
  const rig = new KubeletRig();
  let meter: Meter;
  afterAll(() => rig.end());
  beforeAll(async () => {
    await rig.prepare();
    const manifest = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'static' } };
    const spec = { containers: [{ name: 'static', image: 'static:1' }] };
    await writeFile(path.join(rig.directory, 'manifests/static.json'), JSON.stringify({ ...manifest, spec }));
    rig.settings = { staticPodPath: path.join(rig.directory, 'manifests') };
    rig.server.failNext(Infinity, 403, 'Forbidden', (method, url) => method === 'POST' && url.endsWith('/pods'));
    rig.startKubelet();
    meter = new Meter(rig);
    for (const [name, stuck] of Object.entries(stuckPods)) {
      rig.run(name, { containers: [{ name, image: `${name}:1`, ...stuck.container }], ...stuck.spec });
    }
    await rig.advanceSeconds(2);
    for (const [name, { then }] of Object.entries(stuckPods)) await then?.(rig, name);
    // A loop without a pause would take hours to simulate, so stop once it has exceeded its limit.
    const isSpinning = ([name, { attempt, attemptsMax }]: [string, StuckPod]): boolean =>
      meter.count(name, attempt) > attemptsMax;
    for (let second = 2; second < 3600 && !Object.entries(stuckPods).some(isSpinning); second += 2) {
      await rig.advanceSeconds(2);
    }
  });

  test.each(Object.entries(stuckPods))("at %s stays within upstream's back-off", (name, stuck) => {
    const { attempt, attemptsMax, reason } = stuck;
    const attempts = meter.count(name, attempt);
    expect(attempts).toBeLessThanOrEqual(attemptsMax);
    expect(attempts).toBeGreaterThanOrEqual(attemptsMax / 4);
    expect(meter.count(name, 'runtime calls')).toBeLessThanOrEqual(25 * attemptsMax + 6 * periodicSyncs);
    expect(meter.count(name, 'requests')).toBeLessThanOrEqual(3 * attemptsMax + periodicSyncs);
    expect(meter.count(name, 'events')).toBeLessThanOrEqual(6 * attemptsMax + 2 * periodicSyncs);
    if (reason !== undefined) expect(meter.reasons.get(name)).toContain(reason);
  });

  test('without a mirror pod stays within the periodic syncs of upstream', () => {
    const creations = rig.server.requests.filter((request) => request === 'POST /api/v1/namespaces/default/pods');
    expect(creations.length).toBeLessThanOrEqual(upstream.sync);
    expect(creations.length).toBeGreaterThanOrEqual(upstream.sync / 4);
  });

  test('leaves no more than the remains of its last attempts', async () => {
    const sandboxes = await rig.runtime.listPodSandboxes();
    for (const name of Object.keys(stuckPods)) {
      expect(sandboxes.filter(({ metadata }) => metadata.name === name).length).toBeLessThanOrEqual(3);
      expect(rig.runtime.named(name).length).toBeLessThanOrEqual(2);
    }
  });
});

test('a pod without a network is as cheap as upstream, and starts when the network is ready', async () => {
  const rig = new KubeletRig();
  await rig.start();
  const status = await rig.runtime.status();
  let checks = 0;
  const spy = jest.spyOn(rig.runtime, 'status').mockImplementation(async () => {
    const broken = { status: false, reason: 'NetworkPluginNotReady', message: `check ${checks++}` };
    const conditions = status.conditions.map((each) => (each.type === 'NetworkReady' ? { ...each, ...broken } : each));
    return { ...status, conditions };
  });
  await rig.until('the node has noticed', () => checks > 0);
  const events = jest.spyOn(rig.kubelet.parts.events, 'pod');
  rig.run('web');
  await rig.advanceSeconds(3600);
  expect(events.mock.calls.length).toBeLessThanOrEqual(upstream.network);
  // Upstream checks ten times a second for two minutes and then every five seconds, and reports every ten seconds.
  expect(checks).toBeLessThanOrEqual(1200 + 720);
  expect(rig.transport.takeCalls()['patch nodes/status']).toBeLessThanOrEqual(362);
  spy.mockRestore();
  await rig.advanceSeconds(6);
  expect(rig.isReady('web')).toBe(true);
  await rig.end();
});
