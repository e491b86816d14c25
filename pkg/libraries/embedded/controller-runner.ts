import type { User } from '../../apiserver/contracts/user.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import type { StepRecorder } from '../../base/tracing/step.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { runControllers } from '../../controller/controller-manager.ts';
import { controllers, selectControllers, type ControllerOptions } from '../../controller/registry.ts';
import { buildScheduler, type BuildOptions } from '../../scheduler/scheduler-parts.ts';
import { FakeKubelet, numberedNodes } from './fake-nodes/fake-kubelet.ts';
import { hasFakeNodeLabel } from './fake-nodes/fake-node.ts';
import type { Faults } from './faults/faults.ts';

/** The user of the controllers, the scheduler and the fake kubelets. */
export const managerName = 'system:kube-controller-manager';

/** Runs nodes with simulated containers. */
export interface NodeSimulator {
  nodes(
    client: ApiClient,
    options: { readonly count: number; readonly onlyKnownImages: boolean; readonly version: KubernetesVersion },
    deps: ClientDependencies,
  ): Runnable;
}

export interface ControllerRunnerOptions {
  /** Whether nodes with the label coxswain.io/fake are fake nodes. */
  readonly labelledNodes: boolean;
  /** In the syntax of kube-controller-manager's --controllers. */
  readonly controllers: readonly string[];
  readonly scheduler: boolean;
  readonly schedulerOptions: BuildOptions;
  /** The number of nodes to register. */
  readonly nodes: number;
  /** Runs the nodes. Without it, the fake kubelet does. */
  readonly simulator?: NodeSimulator | undefined;
  readonly onlyKnownImages: boolean;
  readonly controllerOptions: ControllerOptions;
}

interface ControllerRunnerDeps extends ClientDependencies {
  readonly faults: Faults;
  /** Receives the trace steps of the controllers and the scheduler. */
  readonly steps: StepRecorder;
}

/** Runs the controllers, the scheduler and the fake nodes. They can be stopped and restarted together. */
export class ControllerRunner {
  readonly #options: ControllerRunnerOptions;
  readonly #connect: () => ApiClient;
  readonly #deps: ControllerRunnerDeps;
  #running: { readonly stop: AbortController; readonly stopped: Promise<void> } | undefined;
  #writesUntilCrash = Infinity;
  #endCountdown: (hasCrashed: boolean) => void = () => undefined;
  constructor(options: ControllerRunnerOptions, connect: () => ApiClient, deps: ControllerRunnerDeps) {
    this.#options = options;
    this.#connect = connect;
    this.#deps = deps;
    deps.faults.onWrite = ({ user }) => this.#countWrite(user);
    deps.faults.onClear = () => this.#cancelCrash();
  }

  start(): void {
    const client = this.#connect();
    const stop = new AbortController();
    this.#running = {
      stop,
      stopped: runServices(this.#services(client), stop.signal).finally(() => client.close()),
    };
  }

  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = undefined;
    running?.stop.abort(new Error('the controllers were stopped'));
    await running?.stopped;
    // The API server may still be processing writes that the controllers sent.
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
  }

  async crashAfter(writes: number): Promise<void> {
    const hasCrashed = await new Promise<boolean>((resolve) => {
      this.#writesUntilCrash = writes;
      this.#endCountdown = resolve;
    });
    if (!hasCrashed) return;
    await this.stop();
    this.#writesUntilCrash = Infinity;
    this.start();
  }

  #cancelCrash(): void {
    this.#writesUntilCrash = Infinity;
    this.#endCountdown(false);
  }

  #countWrite(user: User): void {
    if (user.name !== managerName || --this.#writesUntilCrash >= 0) return;
    this.#endCountdown(true);
    throw new Error('the controllers have crashed');
  }

  #services(client: ApiClient): readonly Runnable[] {
    const { controllers: names, scheduler, schedulerOptions, nodes, simulator, onlyKnownImages } = this.#options;
    const { version } = this.#options.controllerOptions.features;
    const services: Runnable[] = [];
    if (names.length > 0) {
      const writer = client.named('kube-controller-manager');
      const selected = selectControllers(controllers, names);
      const manager = { client, clientOf: () => writer, selected, options: this.#options.controllerOptions };
      services.push({ name: 'controllers', run: (signal) => runControllers(manager, this.#deps, signal) });
    }
    const kubelet = client.named('kubelet');
    // Numbered nodes may exist too, so pods on labelled nodes use the upper half of the address range.
    if (this.#options.labelledNodes)
      services.push(
        new FakeKubelet(kubelet, { adopt: hasFakeNodeLabel, firstPodAddress: 0x8000, version }, this.#deps),
      );
    if (scheduler) {
      const parts = buildScheduler(client.named('kube-scheduler'), 'embedded', this.#deps, schedulerOptions);
      services.push(...parts.informers, { name: 'scheduler', run: (signal) => parts.scheduler.run(signal) });
    }
    if (nodes > 0)
      services.push(
        simulator?.nodes(kubelet, { count: nodes, onlyKnownImages, version }, this.#deps) ??
          new FakeKubelet(kubelet, { register: numberedNodes(nodes), version }, this.#deps),
      );
    return services;
  }
}
