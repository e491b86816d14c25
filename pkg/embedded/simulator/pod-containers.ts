import { type Clock, type Timer } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import type { SandboxStatus } from '../../cri/client/messages.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { containerHash, podName, podNamespace, podUid } from '../../kubelet/contracts/labels.ts';
import type { PodRuntimeState, RuntimeContainer } from '../../kubelet/pod/runtime-state.ts';
import { ContainerLog } from './container-log.ts';
import { type Ending, SimulatedContainer, type ContainerConfig } from './simulated-container.ts';
import type { Serve } from './http.ts';

interface Kept {
  status: RuntimeContainer;
  readonly log: ContainerLog;
  /** Undefined once it has ended. */
  played: SimulatedContainer | undefined;
}

export interface NewContainer {
  readonly container: Container;
  readonly restartCount: number;
  readonly imageRef: string;
  readonly what: ContainerConfig;
  /** Set if the container ran before this program began. */
  readonly known?: { readonly reference: string; readonly startedMs: number };
}

/** Ended containers that are kept of each name, for their logs. */
const endedMax = 2;
const messageLengthMax = 4096;
const fallback = { lines: 80, length: 2048 };

/** The containers of one pod, as a runtime has them: what runs, how it ended, and what it wrote. */
export class PodContainers {
  readonly ip: string;
  readonly #pod: Pod;
  readonly #deps: { readonly clock: Clock; readonly random: Random; readonly onChange: () => void };
  #sandboxes: readonly SandboxStatus[] = [];
  #kept: readonly Kept[] = [];
  constructor(
    pod: Pod,
    ip: string,
    deps: { readonly clock: Clock; readonly random: Random; readonly onChange: () => void },
  ) {
    this.#pod = pod;
    this.ip = ip;
    this.#deps = deps;
  }

  get state(): PodRuntimeState {
    return {
      uid: podUid(this.#pod),
      name: podName(this.#pod),
      namespace: podNamespace(this.#pod),
      sandboxes: this.#sandboxes,
      containers: this.#kept.map(({ status }) => status),
    };
  }

  openSandbox(attempt: number): void {
    const uid = podUid(this.#pod);
    const metadata = { name: podName(this.#pod), namespace: podNamespace(this.#pod), uid, attempt };
    const isHosted = this.#pod.spec.hostNetwork === true;
    const sandbox: SandboxStatus = {
      id: this.#newId(),
      metadata,
      state: 'SANDBOX_READY',
      createdAtNs: this.#nowNs(),
      labels: {},
      annotations: {},
      ips: isHosted ? [] : [this.ip],
      hostNetwork: isHosted,
    };
    this.#sandboxes = [sandbox];
  }

  closeSandbox(): void {
    this.#sandboxes = this.#sandboxes.map((sandbox) => ({ ...sandbox, state: 'SANDBOX_NOTREADY' }));
  }

  #newId = (): string => this.#deps.random.bytes(32).toString('hex');
  #nowNs = (): number => this.#deps.clock.nowMs() * 1e6;

  /** Starts a container, and returns its id. */
  start({ container, restartCount, imageRef, what, known }: NewContainer): string {
    const log = new ContainerLog();
    const startedAtNs = known === undefined ? this.#nowNs() : known.startedMs * 1e6;
    const reference = known?.reference ?? `containerd://${this.#newId()}`;
    const status = this.#statusOf(container, { reference, restartCount, imageRef, startedAtNs });
    const kept: Kept = { status, log, played: undefined };
    this.#keep(kept);
    const played = new SimulatedContainer(what, log, this.#deps.clock);
    kept.played = played;
    void played.ended.then((ending) => {
      log.end(this.#deps.clock.nowMs());
      const message = what.files.read(container.terminationMessagePath ?? '/dev/termination-log') ?? '';
      const isFromLog = container.terminationMessagePolicy === 'FallbackToLogsOnError' && ending.exitCode !== 0;
      this.#ended(kept, ending, message === '' && isFromLog ? log.tail(fallback.lines, fallback.length) : message);
    });
    return status.id;
  }

  /** Notes a container that could not be started, or that had ended before this program began. */
  note(container: Container, more: Partial<RuntimeContainer> & Pick<RuntimeContainer, 'exitCode' | 'reason'>): void {
    const base = {
      reference: `containerd://${this.#newId()}`,
      restartCount: 0,
      imageRef: '',
      startedAtNs: this.#nowNs(),
    };
    const status = this.#statusOf(container, base);
    const finished = { state: 'CONTAINER_EXITED', finishedAtNs: this.#nowNs() } as const;
    const log = new ContainerLog();
    log.end(0);
    const all = { ...status, ...finished, ...more };
    this.#keep({ status: { ...all, id: all.reference.replace(/^.*:\/\//, '') }, log, played: undefined });
  }

  #statusOf(
    container: Container,
    some: Pick<RuntimeContainer, 'reference' | 'restartCount' | 'imageRef' | 'startedAtNs'>,
  ): RuntimeContainer {
    return {
      ...some,
      id: some.reference.replace(/^.*:\/\//, ''),
      sandboxId: this.#sandboxes[0]?.id ?? '',
      name: container.name,
      attempt: some.restartCount,
      state: 'CONTAINER_RUNNING',
      createdAtNs: some.startedAtNs,
      image: '',
      labels: {},
      annotations: {},
      finishedAtNs: 0,
      exitCode: 0,
      reason: '',
      message: '',
      logPath: '',
      mounts: [],
      stopSignal: '',
      hash: containerHash(container),
    };
  }

  #keep(kept: Kept): void {
    const same = this.#kept.filter(({ status }) => status.name === kept.status.name);
    const old = new Set(same.slice(endedMax - 1));
    this.#kept = [kept, ...this.#kept.filter((one) => !old.has(one))];
  }

  #ended(kept: Kept, ending: Ending, message: string): void {
    kept.played = undefined;
    kept.status = {
      ...kept.status,
      ...ending,
      state: 'CONTAINER_EXITED',
      finishedAtNs: this.#nowNs(),
      message: message.slice(0, messageLengthMax),
    };
    this.#deps.onChange();
  }

  /** Marks a container that is stopped only to be started again. */
  replace(id: string): void {
    for (const kept of this.#kept) if (kept.status.id === id) kept.status = { ...kept.status, isReplaced: true };
  }

  /** Tells a container to end, and kills it after the grace period. Resolves when it has ended. */
  async stop(id: string, graceMs: number, signal = 'TERM'): Promise<void> {
    const played = this.#kept.find(({ status }) => status.id === id)?.played;
    if (played === undefined) return;
    const timer: Timer = this.#deps.clock.after(graceMs, () => played.kill());
    played.signal(signal);
    await played.ended;
    timer.cancel();
  }

  /** Removes what has ended, as if it had never run. */
  forgetEnded(): void {
    this.#kept = this.#kept.filter(({ played }) => played !== undefined);
  }

  killAll(): void {
    for (const { played } of this.#kept) played?.kill();
  }

  newest(name: string): Readonly<Kept> | undefined {
    return this.#kept.find(({ status }) => status.name === name);
  }

  /** Finds a container by the id that statuses have. */
  byReference(reference: string | undefined): Readonly<Kept> | undefined {
    return this.#kept.find(({ status }) => status.reference === reference);
  }

  byId(id: string): SimulatedContainer | undefined {
    return this.#kept.find(({ status }) => status.id === id)?.played;
  }

  /** What answers at a port of the pod, in whichever container. */
  served(port: number): Serve | undefined {
    return this.#kept.map(({ played }) => played?.served(port)).find((serve) => serve !== undefined);
  }

  /** What each running container uses. */
  memory(): readonly { readonly name: string; readonly bytes: number }[] {
    return this.#kept.flatMap(({ status, played }) =>
      played === undefined ? [] : [{ name: status.name, bytes: played.memoryBytes }],
    );
  }
}
