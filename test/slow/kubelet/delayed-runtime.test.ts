import { sleep } from '../../../pkg/base/clock.ts';
import { randomInt, SeededRandom } from '../../../pkg/base/random.ts';
import { pods } from '../../../pkg/client/resources.ts';
import type { Container, Pod } from '../../../pkg/generated/types/core-v1.ts';
import { interceptRuntime } from '../../../pkg/kubelet/testing/intercept-runtime.ts';
import { KubeletRig } from '../../../pkg/kubelet/testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

/** `SEED=N` selects other histories, and `HISTORIES=N` runs more of them. */
const firstSeed = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['HISTORIES'] ?? 2) }, (_, index) => firstSeed + index);

const podsAtOnce = 12;
const busySeconds = 60;
const settleSeconds = 50;

/** Random pods and disruptions on a node whose runtime takes a random time to act, and again to answer. */
class History {
  readonly rig = new KubeletRig();
  readonly deleted = new Set<string>();
  readonly #random: SeededRandom;
  readonly #names: string[] = [];
  #isSlow = true;
  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
    interceptRuntime(this.rig.runtime, async ({ name, proceed }) => {
      // Probes are most of the calls, and change no state.
      if (name === 'execSync') return proceed();
      await this.#delay();
      return proceed().finally(() => this.#delay());
    });
  }

  async play(): Promise<void> {
    const { rig } = this;
    rig.settings = { crashLoopBackOff: { maxContainerRestartPeriod: '3s' } };
    await rig.start();
    for (let count = 0; count < podsAtOnce; count++) this.#addPod();
    for (let second = 0; second < busySeconds; second += 0.5) {
      this.#endInitContainers(() => this.#pick([0, 0, 0, 1]));
      await this.#disrupt();
      await rig.advanceSeconds(0.5);
    }
    rig.runtime.exitCodes.clear();
    for (let second = 0; second < settleSeconds; second += 2) {
      this.#isSlow = second < settleSeconds / 4;
      this.#endInitContainers(() => 0);
      await rig.advanceSeconds(2);
    }
  }

  async end(): Promise<void> {
    this.#isSlow = false;
    await this.rig.advanceSeconds(5);
    await this.rig.end();
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[randomInt(this.#random, 0, choices.length)] as T;
  }

  async #delay(): Promise<void> {
    const delayMs = this.#isSlow ? this.#pick([0, 0, 0, 0, 10, 50, 200, 700]) : 0;
    if (delayMs > 0) await sleep(this.rig.clock, delayMs);
  }

  #addPod(): void {
    const name = `pod${this.#names.length}`;
    this.#names.push(name);
    const probe = { exec: { command: ['check'] }, periodSeconds: 2, failureThreshold: 1 };
    const container = (role: string): Container => {
      if (this.#random.next() < 0.7) this.rig.runtime.polite.add(`${name}-${role}`);
      const probes =
        role === 'init' ? {} : { [this.#pick(['livenessProbe', 'livenessProbe', 'readinessProbe'])]: probe };
      return {
        name: `${name}-${role}`,
        image: 'app:0',
        ...probes,
        ...(role === 'side' && { restartPolicy: 'Always' }),
      };
    };
    this.rig.run(name, {
      restartPolicy: this.#pick(['Always', 'OnFailure', 'OnFailure', 'Never'] as const),
      initContainers: this.#pick([[], [], ['init'], ['side'], ['side', 'init']]).map(container),
      containers: this.#pick([['a'], ['a', 'b']]).map(container),
    });
  }

  #endInitContainers(exitCode: () => number): void {
    const { runtime } = this.rig;
    for (const { name } of runtime.running) {
      if (name.endsWith('-init')) runtime.exit(name, exitCode());
    }
  }

  async #disrupt(): Promise<void> {
    const { rig } = this;
    const { runtime } = rig;
    const chance = this.#random.next();
    if (runtime.running.length === 0) return;
    const { name: container } = this.#pick(runtime.running);
    const [name = ''] = container.split('-');
    if (chance < 0.35) {
      runtime.exitCodes.set(container, 1);
      rig.clock.after(3000, () => runtime.exitCodes.delete(container));
    } else if (chance < 0.5) {
      runtime.exit(container, this.#pick([0, 1]));
    } else if (chance < 0.7 && !this.deleted.has(name)) {
      this.#changeImage(name, container);
    } else if (chance < 0.78 && !this.deleted.has(name)) {
      this.deleted.add(name);
      await rig.delete(name);
      this.#addPod();
    } else if (chance > 0.99) {
      runtime.loseSandboxes({ areProcessesLeft: this.#pick([true, false]) });
    } else if (chance > 0.98) {
      const stopped = rig.stopKubelet();
      await rig.advanceSeconds(20);
      await stopped;
      rig.startKubelet();
    }
  }

  #changeImage(name: string, changed: string): void {
    const image = `app:${randomInt(this.#random, 1, 1000)}`;
    const edit = (container: Container): Container =>
      container.name === changed ? { ...container, image } : container;
    this.rig.server.change(pods, `default/${name}`, (pod) => {
      const { containers, initContainers } = pod.spec;
      return {
        ...pod,
        spec: { ...pod.spec, containers: containers.map(edit), initContainers: initContainers?.map(edit) },
      };
    });
  }
}

/** Returns the ways in which a settled pod's status differs from the runtime. */
function mismatches({ runtime }: KubeletRig, { metadata: { name }, status }: Pod): readonly string[] {
  const found: string[] = [];
  const statuses = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const isRunning = runtime.running.some((container) => container.name.startsWith(`${name}-`));
  const expectedPhases = isRunning ? ['Running'] : ['Succeeded', 'Failed'];
  if (!expectedPhases.includes(status?.phase ?? '')) found.push(`${name} is ${status?.phase}`);
  for (const shown of statuses) {
    const [actual] = runtime.named(shown.name);
    if (actual === undefined || actual.state === 'CONTAINER_CREATED') continue;
    const matches =
      actual.state === 'CONTAINER_RUNNING'
        ? shown.state?.running !== undefined && shown.ready
        : (shown.state?.terminated?.containerID === undefined && !isRunning ? shown.lastState : shown.state)?.terminated
            ?.exitCode === actual.exitCode;
    if (!matches || shown.containerID !== `memory://${actual.id}`) {
      found.push(`${actual.id} is ${actual.state} with code ${actual.exitCode}, but shows ${JSON.stringify(shown)}`);
    }
  }
  return found;
}

// The test runner also fails a history in which the API server rejects a status.
test.each(seeds)('with a slow runtime, every status settles at the state of the runtime (seed %i)', async (seed) => {
  const history = new History(seed);
  const { rig } = history;
  try {
    await history.play();
    const remaining = rig.server.all(pods);
    expect(remaining).toHaveLength(podsAtOnce);
    expect(remaining.flatMap((pod) => mismatches(rig, pod))).toEqual([]);
    expect(rig.runtime.running.filter(({ name }) => history.deleted.has(name.split('-')[0] ?? ''))).toEqual([]);
  } finally {
    await history.end();
  }
});
