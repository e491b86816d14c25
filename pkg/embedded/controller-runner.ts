import type { User } from '../apiserver/contracts/user.ts';
import { type Runnable as Service, runServices } from '../base/lifecycle.ts';
import type { StepRecorder } from '../base/step.ts';
import type { ApiClient, ClientDependencies } from '../client/api-client.ts';
import { runControllers } from '../controller/controller-manager.ts';
import { controllers, selectControllers, type ControllerOptions } from '../controller/registry.ts';
import { buildScheduler, type BuildOptions } from '../scheduler/scheduler-parts.ts';
import type { Faults } from './faults/faults.ts';
import { FakeKubelet } from './fake-nodes/fake-kubelet.ts';

/** The user whose writes are those of the loops. */
export const managerName = 'system:kube-controller-manager';

/** Makes nodes whose containers do something. */
export interface NodeSimulator {
  nodes(
    client: ApiClient,
    options: { readonly count: number; readonly onlyKnownImages: boolean },
    deps: ClientDependencies,
  ): Service;
}

export interface ControllerRunnerOptions {
  /** Nodes with the label for it are without a machine, too. */
  readonly labelledNodes: boolean;
  /** Names as kube-controller-manager's --controllers takes them. */
  readonly controllers: readonly string[];
  readonly scheduler: boolean;
  readonly schedulerOptions?: BuildOptions | undefined;
  /** Nodes without a machine. */
  readonly nodes: number;
  /** Absent: every pod runs at once. */
  readonly withContainers?: NodeSimulator;
  readonly onlyKnownImages?: boolean;
  readonly options: ControllerOptions;
}

interface ControllerRunnerDeps extends ClientDependencies {
  readonly faults: Faults;
  /** Where the loops note their steps. */
  readonly steps: StepRecorder;
}

/** The controllers and the scheduler: all that writes by itself. They can be ended and started anew. */
export class ControllerRunner {
  readonly #wanted: ControllerRunnerOptions;
  readonly #connect: () => ApiClient;
  readonly #deps: ControllerRunnerDeps;
  #running: { readonly stop: AbortController; readonly ended: Promise<void> } | undefined;
  #budget = Infinity;
  #spent: () => void = () => undefined;
  constructor(wanted: ControllerRunnerOptions, connect: () => ApiClient, deps: ControllerRunnerDeps) {
    this.#wanted = wanted;
    this.#connect = connect;
    this.#deps = deps;
    deps.faults.onWrite = ({ user }) => this.#count(user);
  }

  start(): void {
    const client = this.#connect();
    const stop = new AbortController();
    this.#running = {
      stop,
      ended: runServices(this.#services(client), stop.signal).finally(() => client.close()),
    };
  }

  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    running?.stop.abort(new Error('the controllers were stopped'));
    await running?.ended;
    // Writes whose senders are gone may still be on their way through the server.
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
  }

  async crashAfter(writes: number): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#budget = writes;
      this.#spent = resolve;
    });
    await this.stop();
    this.#budget = Infinity;
    this.start();
  }

  #count(user: User): void {
    if (user.name !== managerName || --this.#budget >= 0) return;
    this.#spent();
    throw new Error('the controllers have crashed');
  }

  #services(client: ApiClient): readonly Service[] {
    const { controllers: names, scheduler, nodes, options, withContainers, onlyKnownImages = false } = this.#wanted;
    const services: Service[] = [];
    if (names.length > 0) {
      const writer = client.named('kube-controller-manager');
      const selected = selectControllers(controllers, names);
      const manager = { client, clientOf: () => writer, selected, options };
      services.push({ name: 'controllers', run: (signal) => runControllers(manager, this.#deps, signal) });
    }
    if (this.#wanted.labelledNodes) services.push(new FakeKubelet(client.named('kubelet'), 'labelled', this.#deps));
    if (scheduler) {
      const parts = buildScheduler(
        client.named('kube-scheduler'),
        'embedded',
        this.#deps,
        this.#wanted.schedulerOptions,
      );
      services.push(...parts.informers, { name: 'scheduler', run: (signal) => parts.scheduler.run(signal) });
    }
    const kubelet = client.named('kubelet');
    if (nodes > 0)
      services.push(
        withContainers?.nodes(kubelet, { count: nodes, onlyKnownImages }, this.#deps) ??
          new FakeKubelet(kubelet, nodes, this.#deps),
      );
    return services;
  }
}
