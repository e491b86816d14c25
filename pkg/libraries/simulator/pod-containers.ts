import { type Clock, type Timer } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import type { SandboxStatus } from '../../cri/client/messages.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { containerHash, podName, podNamespace, podUid } from '../../kubelet/contracts/labels.ts';
import type { PodRuntimeState, RuntimeContainer } from '../../kubelet/pod/runtime-state.ts';
import { ContainerLog } from './container-log.ts';
import { type ExitStatus, SimulatedContainer, type ContainerSetup } from './simulated-container.ts';
import type { HttpHandler } from './http.ts';

interface ContainerRecord {
  status: RuntimeContainer;
  readonly log: ContainerLog;
  /** Undefined after the container has exited. */
  simulated: SimulatedContainer | undefined;
}

export interface NewContainer {
  readonly container: Container;
  readonly restartCount: number;
  readonly imageRef: string;
  readonly config: ContainerSetup;
  /** Set when adopting a container from a restored snapshot. */
  readonly known?: { readonly reference: string; readonly startedMs: number };
}

/** The number of containers kept per name, for `logs --previous`. */
const endedMax = 2;
const messageLengthMax = 4096;
const fallback = { lines: 80, length: 2048 };

/** The container runtime's state for one pod: running and exited containers, and their logs. */
export class PodContainers {
  readonly ip: string;
  readonly #pod: Pod;
  readonly #deps: { readonly clock: Clock; readonly random: Random; readonly onChange: () => void };
  #sandboxes: readonly SandboxStatus[] = [];
  #records: readonly ContainerRecord[] = [];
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
      containers: this.#records.map(({ status }) => status),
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

  /** Starts a container and returns its ID. */
  start({ container, restartCount, imageRef, config, known }: NewContainer): string {
    const log = new ContainerLog();
    const startedAtNs = known === undefined ? this.#nowNs() : known.startedMs * 1e6;
    const reference = known?.reference ?? `containerd://${this.#newId()}`;
    const status = this.#statusOf(container, { reference, restartCount, imageRef, startedAtNs });
    const record: ContainerRecord = { status, log, simulated: undefined };
    this.#add(record);
    const simulated = new SimulatedContainer(config, log, this.#deps.clock);
    record.simulated = simulated;
    void simulated.ended.then((ending) => {
      log.end(this.#deps.clock.nowMs());
      const message = config.files.read(container.terminationMessagePath ?? '/dev/termination-log') ?? '';
      const isFromLog = container.terminationMessagePolicy === 'FallbackToLogsOnError' && ending.exitCode !== 0;
      this.#ended(record, ending, message === '' && isFromLog ? log.tail(fallback.lines, fallback.length) : message);
    });
    return status.id;
  }

  /** Records a container that failed to start, or that exited before a restore. */
  recordTerminated(
    container: Container,
    more: Partial<RuntimeContainer> & Pick<RuntimeContainer, 'exitCode' | 'reason'>,
  ): void {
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
    this.#add({ status: { ...all, id: all.reference.replace(/^.*:\/\//, '') }, log, simulated: undefined });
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

  #add(record: ContainerRecord): void {
    const same = this.#records.filter(({ status }) => status.name === record.status.name);
    const old = new Set(same.slice(endedMax - 1));
    this.#records = [record, ...this.#records.filter((one) => !old.has(one))];
  }

  #ended(record: ContainerRecord, ending: ExitStatus, message: string): void {
    record.simulated = undefined;
    record.status = {
      ...record.status,
      ...ending,
      state: 'CONTAINER_EXITED',
      finishedAtNs: this.#nowNs(),
      message: message.slice(0, messageLengthMax),
    };
    this.#deps.onChange();
  }

  /** Marks a container that is being stopped in order to be restarted. */
  replace(id: string): void {
    for (const record of this.#records)
      if (record.status.id === id) record.status = { ...record.status, isReplaced: true };
  }

  /** Sends the stop signal, and kills the container after the grace period. Resolves when it has exited. */
  async stop(id: string, graceMs: number, signal = 'TERM'): Promise<void> {
    const simulated = this.#records.find(({ status }) => status.id === id)?.simulated;
    if (simulated === undefined) return;
    const timer: Timer = this.#deps.clock.after(graceMs, () => simulated.kill());
    simulated.signal(signal);
    await simulated.ended;
    timer.cancel();
  }

  /** Removes all instances of these containers, which must have exited. */
  remove(names: readonly string[]): void {
    this.#records = this.#records.filter(({ status }) => !names.includes(status.name));
  }

  killAll(): void {
    for (const { simulated } of this.#records) simulated?.kill();
  }

  newest(name: string): Readonly<ContainerRecord> | undefined {
    return this.#records.find(({ status }) => status.name === name);
  }

  /** Finds a container by the `containerID` in its status. */
  byReference(reference: string | undefined): Readonly<ContainerRecord> | undefined {
    return this.#records.find(({ status }) => status.reference === reference);
  }

  byId(id: string): SimulatedContainer | undefined {
    return this.#records.find(({ status }) => status.id === id)?.simulated;
  }

  /** Returns the handler of the container that listens on a port. */
  handler(port: number): HttpHandler | undefined {
    return this.#records.map(({ simulated }) => simulated?.handler(port)).find((serve) => serve !== undefined);
  }

  /** Returns the memory usage of each running container. */
  memory(): readonly { readonly name: string; readonly bytes: number }[] {
    return this.#records.flatMap(({ status, simulated }) =>
      simulated === undefined ? [] : [{ name: status.name, bytes: simulated.memoryBytes }],
    );
  }
}
