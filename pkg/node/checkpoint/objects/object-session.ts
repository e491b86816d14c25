import { isPodActive, isPodReady } from '../../../api/pod.ts';
import { must } from '../../../base/assert.ts';
import type { Clock } from '../../../base/clock.ts';
import { sameJsonExcept } from '../../../base/same-json.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { keyOf } from '../../../client/resource.ts';
import { buildSuffix } from '../../../kubeadm/config/constants.ts';
import { rulesVersion } from '../../../proxy/rules-version.ts';
import {
  cannotRestartPods,
  type CheckpointPlan,
  type CheckpointSummary,
  type NodeExpectations,
  type NodeInspection,
  type ObjectCalls,
  type PlanSummary,
  type StartSummary,
  type VolumeUse,
} from '../../../cluster/checkpoint/contracts.ts';
import type { CheckpointStorage, SavedObjects } from '../../../cluster/checkpoint/stored/checkpoint-storage.ts';
import { withCurrentComponents } from './current-components.ts';
import { isInDiscovery } from './discovery.ts';
import { withoutElapsedTime } from './elapsed-time.ts';
import {
  collections,
  type ObjectStore,
  type StoreChange,
  type StoreEntries,
} from '../../../cluster/checkpoint/stored/object-store.ts';
import { planCheckpoint } from './plan-checkpoint.ts';
import { isRestarted, podsByUid, type PodsByUid, startingPods, uidsOf } from './plan-pods.ts';
import { planRollback, type RollbackPlan } from './plan-rollback.ts';
import { configuresItsNetwork, isAddOn } from './pod-roles.ts';
import { directoriesShowing } from './pod-volumes.ts';
import { comparedCollections, requireReadable, requireSameCluster } from './preconditions.ts';
import {
  describeObject,
  listUnreadyOwners,
  listUnreadyPods,
  listUnreadyServices,
  onlyServedPorts,
  replicatedCollections,
  requireNoFailedPod,
} from './readiness.ts';
import { describeVolumeUse } from './volume-directories.ts';

export interface ObjectSessionDependencies {
  readonly store: ObjectStore;
  readonly checkpoints: CheckpointStorage;
  readonly client: Pick<ApiClient, 'raw'>;
  readonly clock: Clock;
}

/** The work on the API objects during one checkpoint or one rollback. */
export class ObjectSession implements ObjectCalls {
  readonly #deps: ObjectSessionDependencies;
  readonly #startedMs: number;
  #captured: Pick<SavedObjects, 'entries' | 'takenAtMs'> | undefined;
  #selected: SavedObjects | undefined;
  /** What a checkpoint of another build has recorded. It tells how many pods of each add-on were ready. */
  #formerEntries: StoreEntries | undefined;
  #lastPlan: RollbackPlan | undefined;
  /** The pods at the last check of readiness. */
  #livePods: PodsByUid = new Map();
  /** The keys of the objects that the rollback has updated in more than their metadata. */
  readonly #editedKeys = new Set<string>();
  /** The last change to each CRD, until discovery shows it. */
  readonly #definitionChanges = new Map<string, StoreChange>();
  constructor(deps: ObjectSessionDependencies) {
    this.#deps = deps;
    this.#startedMs = deps.clock.nowMs();
  }

  get #checkpoint(): SavedObjects {
    return must(this.#selected, 'a rollback selects its checkpoint first');
  }

  get #plan(): RollbackPlan {
    return must(this.#lastPlan, 'a rollback makes a plan before it writes');
  }

  async planCheckpoint(restartPods: boolean): Promise<CheckpointPlan> {
    return planCheckpoint(await this.#deps.store.read(), restartPods);
  }

  async capture(): Promise<void> {
    const { store, clock } = this.#deps;
    this.#captured = { takenAtMs: clock.nowMs(), entries: await store.read() };
    requireReadable(this.#captured.entries);
  }

  commit(name: string, summary: Omit<CheckpointSummary, 'takenAtMs'>): Promise<void> {
    const { checkpoints, store } = this.#deps;
    const captured = must(this.#captured, 'a checkpoint captures the objects first');
    const servedPorts = onlyServedPorts(summary.servedPorts, captured.entries);
    const origin = { storeFingerprint: store.fingerprint, build: buildSuffix };
    return checkpoints.save(name, { ...summary, ...captured, ...origin, servedPorts });
  }

  async has(name: string): Promise<boolean> {
    return (await this.#deps.checkpoints.listNames()).includes(name);
  }

  remove(name: string): Promise<void> {
    return this.#deps.checkpoints.remove(name);
  }

  listVolumesIds(): Promise<readonly string[]> {
    return this.#deps.checkpoints.listVolumesIds();
  }

  async select(name: string, nodes: readonly string[]): Promise<CheckpointSummary> {
    const { checkpoints, store, clock } = this.#deps;
    const saved = await checkpoints.load(name, store);
    const entries = await store.read(comparedCollections);
    requireSameCluster(saved, { nodes, storeFingerprint: store.fingerprint, entries });
    const { restartPods, hasEmptyDirs, takenAtMs, volumesId, servedPorts } = saved;
    const hasOtherBuild = saved.build !== buildSuffix;
    const recorded = withoutElapsedTime(saved.entries, takenAtMs, clock.nowMs());
    const wanted = hasOtherBuild ? withCurrentComponents(recorded, await store.read()) : recorded;
    this.#selected = { ...saved, entries: wanted };
    this.#formerEntries = hasOtherBuild ? saved.entries : undefined;
    this.#lastPlan = undefined;
    return { restartPods, hasEmptyDirs, takenAtMs, volumesId, nodes, servedPorts };
  }

  async listVolumes(): Promise<VolumeUse> {
    const { entries: saved, restartPods } = this.#checkpoint;
    const live = await this.#deps.store.read([collections.pods, collections.volumes]);
    return describeVolumeUse(saved, live, restartPods);
  }

  async plan(inspections: readonly NodeInspection[]): Promise<PlanSummary> {
    const { entries: saved, restartPods } = this.#checkpoint;
    const unheld = inspections.find(({ isHeld }) => !isHeld);
    if (unheld !== undefined && [...podsByUid(saved).values()].some((pod) => isRestarted(pod, saved, restartPods))) {
      throw cannotRestartPods(unheld.node);
    }
    const { store, clock } = this.#deps;
    const live = await store.read();
    const previous = this.#lastPlan;
    this.#lastPlan = planRollback({ saved, live, inspections, store, restartPods, previous }, clock.nowMs());
    const { changes, podsToKill, restarting, losingSandbox } = this.#lastPlan;
    for (const change of changes) this.#noteChange(change, live);
    return {
      hasChanges: changes.some(({ entry }) => !entry.key.startsWith(collections.events)),
      podsToKill,
      podsToClear: [...restarting.keys()].filter((uid) => previous?.restarting.has(uid) !== true),
      losingSandbox,
    };
  }

  #noteChange(change: StoreChange, live: StoreEntries): void {
    const { key, object } = change.entry;
    if (key.startsWith(collections.definitions)) this.#definitionChanges.set(key, change);
    const before = live.get(key)?.object;
    if (change.type === 'delete' || before === undefined || object === undefined) return;
    if (!sameJsonExcept(before, object, 'metadata')) this.#editedKeys.add(key);
  }

  applyPlan(): Promise<void> {
    return this.#deps.store.write(this.#plan.changes);
  }

  async startPods(): Promise<StartSummary> {
    await this.#deps.store.trimHistory?.();
    await this.#createReturningPods();
    const { entries: saved, restartPods } = this.#checkpoint;
    const startingUids = startingPods(this.#plan);
    const starting = [...podsByUid(saved).values()].filter(({ metadata }) => startingUids.has(metadata.uid));
    const reusable = starting.filter((pod) => isRestarted(pod, saved, restartPods) && !configuresItsNetwork(pod));
    const kept = [...this.#plan.survivors.values()].filter((pod) => pod.status?.phase === 'Running' && !isAddOn(pod));
    return {
      startingPods: uidsOf(starting),
      awaitedPods: uidsOf(starting.filter(isPodReady)),
      reusablePods: uidsOf(reusable),
      keptPods: kept.map(keyOf).sort(),
    };
  }

  async #createReturningPods(): Promise<void> {
    const { store } = this.#deps;
    const { podCreations } = this.#plan;
    if (podCreations.length === 0) return;
    // An operator may have replaced a missing pod with another of the same name.
    const livePods = await store.read([collections.pods]);
    const replacements = podCreations.flatMap(({ entry }) => livePods.get(entry.key) ?? []);
    await store.write([...replacements.map((entry): StoreChange => ({ type: 'delete', entry })), ...podCreations]);
  }

  async listNotReady(): Promise<readonly string[]> {
    const { store } = this.#deps;
    const saved = this.#checkpoint.entries;
    const pods = await store.read([collections.pods]);
    this.#livePods = podsByUid(pods);
    requireNoFailedPod(saved, pods);
    const unreadyPods = listUnreadyPods(saved, pods);
    if (unreadyPods.length > 0) return unreadyPods;
    const mayLackPods = startingPods(this.#plan).size > 0 || this.#formerEntries !== undefined;
    const ownerCollections = mayLackPods ? replicatedCollections : [];
    const others = await store.read([collections.services, collections.endpointSlices, ...ownerCollections]);
    return [
      ...listUnreadyServices(new Map([...pods, ...others])),
      ...listUnreadyOwners(this.#formerEntries ?? saved, others),
      ...(await this.#listUndiscoveredDefinitions()),
    ];
  }

  async #listUndiscoveredDefinitions(): Promise<readonly string[]> {
    if (this.#definitionChanges.size === 0) return [];
    const live = await this.#deps.store.read([collections.definitions]);
    for (const [key, change] of this.#definitionChanges) {
      // An operator can create its CRDs again.
      const isSuperseded = live.has(key) !== (change.type === 'put');
      if (isSuperseded || (await isInDiscovery(this.#deps.client, change))) this.#definitionChanges.delete(key);
    }
    return [...this.#definitionChanges.keys()].map((key) => `CRD ${key.slice(collections.definitions.length)}`);
  }

  async nodeExpectations(): Promise<NodeExpectations> {
    const { survivors } = this.#plan;
    const starting = startingPods(this.#plan);
    const proxied = await this.#deps.store.read([collections.services, collections.endpointSlices]);
    const servedPorts = Object.entries(this.#checkpoint.servedPorts).filter(([uid]) => {
      const pod = this.#livePods.get(uid);
      return starting.has(uid) && pod !== undefined && isPodActive(pod);
    });
    return {
      servedPorts: Object.fromEntries(servedPorts),
      rulesVersion: rulesVersion([...proxied.values()].map(({ revision }) => revision)),
      refreshedVolumes: [...survivors.values()].flatMap((pod) => directoriesShowing(pod, this.#editedKeys)),
      refreshedAfterMs: this.#startedMs,
    };
  }

  async describePods(uids: readonly string[]): Promise<readonly string[]> {
    const savedPods = uids.length === 0 ? undefined : podsByUid(this.#checkpoint.entries);
    return uids.map((uid) => describeObject('pod', must(savedPods?.get(uid), 'a starting pod is in the checkpoint')));
  }
}
