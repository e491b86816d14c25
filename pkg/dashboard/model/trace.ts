import type { ApiObject } from '../../client/resource.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { partsOf, type Change, type ObjectId } from '../../recording/history/change.ts';
import type { Steps } from '../../recording/history/steps.ts';
import { podState } from './pod-view.ts';
import { isRoutine } from './describe.ts';

/** One write that followed from another. */
export interface TraceWrite {
  readonly change: Change;
  /** The write whose news set it off. Absent for the first. */
  readonly cause?: Change;
}

export interface Trace {
  readonly writes: readonly TraceWrite[];
  /** The pod that is followed, if the way leads to one. */
  readonly pod?: ObjectId;
  /** All pods that go the same way, the followed one included. */
  readonly pods: readonly ObjectId[];
}

/** The longest chain of owners: a CronJob's Jobs' pods. */
const ownersMax = 4;
/** How many changes behind a write are looked through, so that a busy cluster's page stays quick. */
const changesMax = 20_000;

const objectOf = ({ before, after }: Change): ApiObject => (after ?? before) as ApiObject;
const podOf = (object: ApiObject | undefined): (Pod & ApiObject) | undefined => object as (Pod & ApiObject) | undefined;
const isPod = ({ id }: Change): boolean => id.startsWith('pods/');
const nodeOf = (object: ApiObject | undefined): string => podOf(object)?.spec?.nodeName ?? '';
const endsIn = ({ before, after }: Change): boolean =>
  after === undefined ||
  (before?.metadata.deletionTimestamp === undefined && after.metadata.deletionTimestamp !== undefined);

/** A write that asks for something: not a count, not a heartbeat. */
const asks = (change: Change): boolean =>
  change.verb !== 'update' ||
  endsIn(change) ||
  change.before?.metadata.generation !== change.after?.metadata.generation;

const isOwnedBy = (change: Change, uid: string | undefined): boolean =>
  objectOf(change).metadata.ownerReferences?.some((owner) => owner.uid === uid) === true;

/**
 * What a write set off, write by write. A process that tells its steps says which news it heard; of the others the
 * owners and the order say it: what an object owns changes after the object.
 *
 *     kubectl scales `web` -> its ReplicaSet grows -> a pod -> a machine for it -> it runs -> the Service leads to it
 */
export function traceChange(changes: readonly Change[], start: Change, steps: Steps, wanted?: ObjectId): Trace {
  const from = changes.indexOf(start) + 1;
  const later = changes.slice(from, from + changesMax);
  const writes: TraceWrite[] = [{ change: start }];
  let last = start;
  let pods: readonly ObjectId[] = [];
  for (let depth = 0; depth < ownersMax && !isPod(last); depth++) {
    const effects = effectsOf(later, last, steps);
    const ofPods = effects.filter(isPod);
    // A Deployment has old ReplicaSets, too, and nothing follows from them.
    const next =
      ofPods.find(({ id }) => id === wanted) ??
      effects.find((effect) => isPod(effect) || effectsOf(later, effect, steps).some(isPod)) ??
      effects[0];
    if (next === undefined) break;
    pods = [...new Set(ofPods.filter((change) => endsIn(change) === endsIn(next)).map(({ id }) => id))];
    writes.push({ change: next, cause: last });
    last = next;
  }
  if (!isPod(last)) return { writes, pods: [] };
  const life = endsIn(last) ? endOf(later, last) : lifeOf(later, last);
  return { writes: [...writes, ...life], pod: last.id, pods: pods.length === 0 ? [last.id] : pods };
}

/** What the owner's controller asked for because of this change, until the next wish for the same object. */
function effectsOf(later: readonly Change[], cause: Change, steps: Steps): readonly Change[] {
  const { uid } = objectOf(cause).metadata;
  const until = later.find((change) => change.id === cause.id && change.revision > cause.revision && asks(change));
  const effects = later.filter(
    (change) =>
      change.revision > cause.revision &&
      change.revision < (until?.revision ?? Infinity) &&
      change.author.role !== 'person' &&
      asks(change) &&
      isOwnedBy(change, uid),
  );
  const told = effects.filter(({ revision }) =>
    steps.ofRevision(revision).some(({ heard }) => heard === cause.revision),
  );
  return told.length > 0 ? [...told, ...effects.filter((change) => !told.includes(change))] : effects;
}

/** From a new pod to the traffic that it gets. */
function lifeOf(later: readonly Change[], born: Change): readonly TraceWrite[] {
  const writes: TraceWrite[] = [];
  const add = (find: (change: Change) => boolean): boolean => {
    const cause = writes.at(-1)?.change ?? born;
    const change = later.find((one) => one.revision > cause.revision && find(one));
    if (change !== undefined) writes.push({ change, cause: cause });
    return change !== undefined;
  };
  const own = ({ id }: Change): boolean => id === born.id;
  const stateAfter = ({ after }: Change): string => (after === undefined ? 'gone' : podState(podOf(after) as Pod));
  if (nodeOf(born.after) === '' && !add((one) => own(one) && nodeOf(one.before) === '' && nodeOf(one.after) !== ''))
    return writes;
  if (!add((one) => own(one) && one.author.role === 'node')) return writes;
  const first = writes.at(-1)?.change as Change;
  if (stateAfter(first) === 'starting' && !add((one) => own(one) && stateAfter(one) !== 'starting')) return writes;
  if (stateAfter(writes.at(-1)?.change as Change) === 'ready') add((one) => leadsTo(one.after, born.id));
  return writes;
}

/** From the wish that a pod should end until it is gone. */
function endOf(later: readonly Change[], asked: Change): readonly TraceWrite[] {
  if (asked.after === undefined) return [];
  const { revision, id } = asked;
  const left = later.find((one) => one.revision > revision && leadsTo(one.before, id) && !leadsTo(one.after, id));
  const gone = later.find((one) => one.revision > revision && one.id === id && one.after === undefined);
  return [left, gone]
    .filter((change) => change !== undefined)
    .sort((a, b) => a.revision - b.revision)
    .map((change) => ({ change, cause: asked }));
}

interface Slice {
  readonly endpoints?: readonly {
    readonly targetRef?: { readonly name?: string; readonly namespace?: string };
    readonly conditions?: { readonly ready?: boolean };
  }[];
}

/** Whether an EndpointSlice sends traffic to a pod. */
function leadsTo(object: ApiObject | undefined, pod: ObjectId): boolean {
  const { namespace, name } = partsOf(pod);
  if (object?.kind !== 'EndpointSlice') return false;
  return ((object as Slice).endpoints ?? []).some(
    ({ targetRef, conditions }) =>
      targetRef?.name === name && targetRef.namespace === namespace && conditions?.ready !== false,
  );
}

/** Writes that begin a journey: what people asked for. Where nobody did, the beginnings of workloads and pods. */
export function traceRoots(changes: readonly Change[]): readonly Change[] {
  const latest = changes.slice(-changesMax);
  const userChanges = latest.filter((change) => change.author.role === 'person' && asks(change) && !isRoutine(change));
  return userChanges.length > 0
    ? userChanges
    : latest.filter(
        (change) =>
          change.verb !== 'update' && objectOf(change).metadata.ownerReferences === undefined && !isRoutine(change),
      );
}
