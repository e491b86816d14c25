/** Runs one sequence on a new cluster, and checks the cluster after each step. */
import { must } from '../../../pkg/base/assert.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { performApiStep } from './cluster/api-steps.ts';
import { checking, Checks, Mismatch } from './cluster/checks.ts';
import { ClusterApi } from './cluster/cluster-api.ts';
import type { DrivenCluster, Driver } from './cluster/driver.ts';
import { application } from './cluster/manifests.ts';
import { initialModel, type Model, modelAfter, usableCheckpoint } from './model/model.ts';
import { places } from './model/places.ts';
import { type Copy, creatingRelease, describeStep, type Sequence, type Step } from './model/sequence.ts';

export interface Failure {
  /** The sequence up to the step that has failed. A later upgrade stays, because it selects the creating release. */
  readonly sequence: Sequence;
  readonly subject: string;
  readonly message: string;
}

export interface RunOptions {
  readonly log?: (line: string) => void;
  /** The cluster is deleted when this resolves. */
  readonly onFailure?: (failure: Failure) => Promise<void>;
}

/** A cluster with its connection. */
interface Target {
  readonly cluster: DrivenCluster;
  readonly api: ClusterApi;
}

class SequenceRun implements AsyncDisposable {
  /** All clusters of this run that still exist. */
  readonly #clusters = new Set<DrivenCluster>();
  readonly #connections = new DisposableStack();
  #state: { target: Target; readonly checks: Checks; readonly dataNode: string } | undefined;

  async start(driver: Driver, sequence: Sequence, model: Model): Promise<void> {
    const target = await this.#connect(await driver.create(sequence.setup, creatingRelease(sequence)));
    const dataNode = must((await target.api.nodeNames()).at(-1), 'the cluster has a node');
    this.#state = { target, dataNode, checks: new Checks(sequence.setup, dataNode) };
    await target.cluster.perform({ kind: 'load', image: 'app:1', build: must(model.images['app:1'], 'it is loaded') });
    for (const manifest of application(sequence.setup, dataNode)) await target.api.apply(manifest);
  }

  async perform(step: Step, before: Model): Promise<void> {
    const state = must(this.#state, 'the run has started');
    const { target, dataNode } = state;
    switch (step.kind) {
      case 'change-files':
      case 'set-object':
      case 'restart-container':
      case 'replace-pod':
        return performApiStep(target.api, step, before.stepNumber + 1, dataNode);
      case 'save-and-restore':
      case 'fork':
        return this.#moveToCopy(step, before);
      case 'rollback':
        if (usableCheckpoint(before, step.name) === undefined) return requireRefusal(target.cluster.perform(step));
        return target.cluster.perform(step);
      case 'delete-checkpoint':
        if (step.name in before.checkpoints) await target.cluster.perform(step);
        return;
      case 'stop-and-start':
        await target.cluster.perform(step);
        // A container can get another port.
        state.target = await this.#connect(target.cluster);
        return;
      default:
        return target.cluster.perform(step);
    }
  }

  check(model: Model, mustBeReady: boolean): Promise<void> {
    const { target, checks } = must(this.#state, 'the run has started');
    return checks.checkAll(target.api, model, mustBeReady);
  }

  async describeProblems(): Promise<readonly string[]> {
    return (await this.#state?.target.api.describeProblems().catch((err: unknown) => [errorMessage(err)])) ?? [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#connections.dispose();
    for (const cluster of this.#clusters) await cluster[Symbol.asyncDispose]();
  }

  async #connect(cluster: DrivenCluster): Promise<Target> {
    this.#clusters.add(cluster);
    return { cluster, api: this.#connections.use(new ClusterApi(await cluster.kubeconfig())) };
  }

  /** The source must be unchanged, and the copy must not notice what happens to the source afterwards. */
  async #moveToCopy(step: Copy, before: Model): Promise<void> {
    const state = must(this.#state, 'the run has started');
    const source = state.target;
    const copy = await this.#connect(await source.cluster.copy(step));
    await state.checks.checkWorkloads(source.api, before, false);
    const names = places.filter(({ writer }) => writer !== 'visitor').map(({ name }) => name);
    const changes = [{ action: 'write', file: 'a', text: 'source', owner: '1:1', mode: '666' }] as const;
    await performApiStep(source.api, { kind: 'change-files', places: names, changes }, 0, state.dataNode);
    state.target = copy;
    this.#clusters.delete(source.cluster);
    await source.cluster[Symbol.asyncDispose]();
  }
}

async function requireRefusal(rollback: Promise<void>): Promise<void> {
  const outcome = await rollback.then(() => 'it has succeeded', errorMessage);
  if (!/cannot roll back|has no checkpoint named/.test(outcome)) throw new Error(`expected a refusal: ${outcome}`);
}

/** Whether the step returns only when the workloads run. */
function promisesReadyPods(step: Step, model: Model): boolean {
  return (step.kind === 'checkpoint' || step.kind === 'rollback') && model.checkpoints[step.name]?.wasReady === true;
}

/** Returns the first difference from the model, if there is one. */
export async function runSequence(
  driver: Driver,
  sequence: Sequence,
  options: RunOptions = {},
): Promise<Failure | undefined> {
  await using run = new SequenceRun();
  let model = initialModel(sequence.setup, creatingRelease(sequence) ?? 'current');

  async function timed(what: string, perform: () => Promise<void>, check: () => Promise<void>): Promise<void> {
    const startMs = performance.now();
    await perform();
    const performedMs = performance.now();
    await check();
    const seconds = (ms: number): string => (ms / 1000).toFixed(1);
    options.log?.(`${seconds(performedMs - startMs)} s, checks ${seconds(performance.now() - performedMs)} s: ${what}`);
  }

  try {
    const start = () => checking('setup', () => run.start(driver, sequence, model));
    await timed(`setup ${JSON.stringify(sequence.setup)}`, start, () => run.check(model, false));
    for (const step of sequence.steps) {
      const before = model;
      model = modelAfter(before, step);
      const perform = () => checking(step.kind, () => run.perform(step, before));
      await timed(describeStep(step), perform, () => run.check(model, promisesReadyPods(step, model)));
    }
    return undefined;
  } catch (err) {
    const failure = {
      sequence: {
        ...sequence,
        steps: sequence.steps.filter((step, index) => index < model.stepNumber || step.kind === 'upgrade'),
      },
      subject: err instanceof Mismatch ? err.subject : 'error',
      message: [errorMessage(err), ...(await run.describeProblems())].join('\n'),
    };
    await options.onFailure?.(failure);
    return failure;
  }
}
