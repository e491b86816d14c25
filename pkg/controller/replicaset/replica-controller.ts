import { errorMessage } from '../../base/errors.ts';
import type { ReconcileResult } from '../../base/workqueue.ts';
import { controllerOf, splitKey } from '../../api/meta/accessors.ts';
import { isPodActive } from '../../api/pod.ts';
import { hasCode, isNamespaceTerminating } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf, type ApiObject, type Resource } from '../../client/resource.ts';
import { pods } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { claimObjects, controllerIndex, controllerIndexValues } from '../claim.ts';
import type { ControllerContext } from '../contracts.ts';
import { Expectations } from '../expectations.ts';
import { ControllerLoop, enqueueChanges, forgetDeleted } from '../loop.ts';
import { followPods } from '../owned-pods.ts';
import { PodControl, podFromTemplate } from '../pod-control.ts';
import { podsToDelete } from '../pod-ranking.ts';
import { StatusWriter } from '../status-writer.ts';
import { slowStart } from '../slow-start.ts';
import type { ReplicaOwner } from './replica-owner.ts';
import { nextAvailabilityMs, replicaStatus, type ReplicaFailure } from './status.ts';

/** Maximum number of pods created or deleted in one sync; the next sync continues when these were observed. */
const burstMax = 500;
/** Delay before a sync that was skipped because of open expectations is repeated, in case an event was lost. */
const expectationCheckMs = 60_000;

export interface ReplicaKind<T extends ApiObject> {
  readonly name: string;
  readonly component: string;
  readonly resource: Resource<T>;
  readonly view: (object: T) => ReplicaOwner;
}

/** Maintains the desired number of pods for a ReplicaSet or ReplicationController. */
export class ReplicaController<T extends ApiObject> {
  readonly name: string;
  readonly #context: ControllerContext;
  readonly #kind: ReplicaKind<T>;
  readonly #owners: Informer<T>;
  readonly #pods: Informer<Pod>;
  readonly #expectations: Expectations;
  readonly #control: PodControl;
  readonly #events: EventRecorder;
  readonly #status: StatusWriter<T>;
  readonly loop: ControllerLoop;
  constructor(context: ControllerContext, kind: ReplicaKind<T>) {
    this.name = kind.name;
    this.#context = context;
    this.#kind = kind;
    this.#expectations = new Expectations(context.clock);
    this.#events = context.recorder(kind.component);
    this.#control = new PodControl(context.client, this.#events);
    this.#owners = context.informers.informer(kind.resource, { indexes: { [controllerIndex]: controllerIndexValues } });
    this.#pods = context.informers.informer(pods, { indexes: { [controllerIndex]: controllerIndexValues } });
    this.#status = new StatusWriter(context, kind.resource, ['replicas', 'terminatingReplicas']);
    this.loop = new ControllerLoop(context, {
      name: kind.name,
      waitFor: [this.#owners, this.#pods],
      reconcile: (key, signal) => this.#reconcile(key, signal),
    });
    forgetDeleted(this.#owners, (key) => this.#expectations.forget(key));
    enqueueChanges(this.#owners, this.loop.queue, keyOf);
    followPods({
      pods: this.#pods,
      owners: this.#owners,
      queue: this.loop.queue,
      expectations: this.#expectations,
      selectorOf: (owner) => kind.view(owner).selector,
    });
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    const object = this.#owners.get(key);
    if (object === undefined) {
      this.#expectations.forget(key);
      return undefined;
    }
    const owner = this.#kind.view(object);
    // Checked before the pods are read: events that arrive in between can only make the cache newer.
    const expectationsMet = this.#expectations.satisfied(key);
    const claimed = await this.#claim(object, owner, signal);
    let failure: ReplicaFailure | undefined;
    let thrown: unknown;
    const isDeleted = object.metadata.deletionTimestamp !== undefined;
    if (expectationsMet && !isDeleted) {
      try {
        failure = await this.#scale(key, owner, claimed.filter(isPodActive), signal);
      } catch (err) {
        thrown = err;
      }
    } else if (!isDeleted) {
      failure = keptFailure(owner);
    }
    await this.#status.write(object, replicaStatus(owner, claimed, failure, this.#context.clock.nowMs()), signal);
    if (thrown !== undefined) throw thrown as Error;
    if (failure !== undefined && expectationsMet) throw new Error(failure.message);
    if (!expectationsMet) return { requeueAfterMs: expectationCheckMs };
    const dueMs = nextAvailabilityMs(owner, claimed, this.#context.clock.nowMs());
    return dueMs === undefined ? undefined : { requeueAfterMs: dueMs + 10 };
  }

  async #claim(object: T, owner: ReplicaOwner, signal: AbortSignal): Promise<readonly Pod[]> {
    return claimObjects(
      {
        client: this.#context.client,
        resource: pods,
        informer: this.#pods,
        owner: object,
        selector: owner.selector,
        mayChangeOwner: isPodActive,
        readOwner: (inner) => this.#context.client.get(this.#kind.resource, splitKey(keyOf(object)), { signal: inner }),
      },
      signal,
    );
  }

  /** Creates or deletes pods to reach the desired number. Returns the failure to report in the status, if any. */
  async #scale(
    key: string,
    owner: ReplicaOwner,
    active: readonly Pod[],
    signal: AbortSignal,
  ): Promise<ReplicaFailure | undefined> {
    const missing = owner.replicas - active.length;
    if (missing > 0) return this.#create(key, owner, Math.min(missing, burstMax), signal);
    if (missing < 0) return this.#delete(key, owner, active, Math.min(-missing, burstMax), signal);
    return undefined;
  }

  async #create(
    key: string,
    owner: ReplicaOwner,
    count: number,
    signal: AbortSignal,
  ): Promise<ReplicaFailure | undefined> {
    this.#expectations.expect(key, count);
    const { succeeded, failure } = await slowStart(count, async () => {
      await this.#control.create(owner.object, podFromTemplate(owner.template, owner.object), signal);
    });
    if (failure === undefined) return undefined;
    // The expectation stays open, as upstream's does. Otherwise each event of a terminating pod would cause a request.
    if (isNamespaceTerminating(failure)) return undefined;
    this.#expectations.creationObserved(key, count - succeeded);
    return { reason: 'FailedCreate', message: errorMessage(failure) };
  }

  async #delete(
    key: string,
    owner: ReplicaOwner,
    active: readonly Pod[],
    count: number,
    signal: AbortSignal,
  ): Promise<ReplicaFailure | undefined> {
    const toDelete = podsToDelete(active, this.#relatedPods(owner), count, this.#context.clock.nowMs());
    this.#expectations.expect(
      key,
      0,
      toDelete.map((pod) => pod.metadata.uid ?? ''),
    );
    let failure: unknown;
    let conflict: unknown;
    await Promise.all(
      toDelete.map(async (pod) => {
        try {
          await this.#control.delete(owner.object, pod, signal);
        } catch (err) {
          this.#expectations.deletionObserved(key, pod.metadata.uid ?? '');
          if (hasCode(err, 'conflict')) conflict ??= err;
          else if (!hasCode(err, 'notFound')) failure ??= err;
        }
      }),
    );
    // A conflict is retried, but not reported in the status: the pod has usually been replaced.
    if (failure === undefined && conflict !== undefined) throw conflict as Error;
    return failure === undefined ? undefined : { reason: 'FailedDelete', message: errorMessage(failure) };
  }

  /** Returns the pods of all ReplicaSets with the same controller, for example the old and new ones of a Deployment. */
  #relatedPods(owner: ReplicaOwner): readonly Pod[] {
    const parent = controllerOf(owner.object)?.uid;
    const siblings = parent === undefined ? [owner.object] : this.#owners.byIndex(controllerIndex, parent);
    return siblings.flatMap((sibling) => this.#pods.byIndex(controllerIndex, sibling.metadata.uid ?? ''));
  }
}

function keptFailure(owner: ReplicaOwner): ReplicaFailure | undefined {
  const condition = owner.status.conditions?.find(({ type }) => type === 'ReplicaFailure');
  return condition === undefined ? undefined : { reason: 'FailedCreate', message: condition.message ?? '' };
}
