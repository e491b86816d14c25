import type { ApiObject } from '../../../client/resource.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { partsOf, type Change, type ObjectId } from '../../history/change.ts';
import type { Steps } from '../../history/steps.ts';
import { podState } from '../../diagnosis/model/pod-view.ts';
import { isRoutine } from './describe.ts';

/** One write in a trace. */
export interface TraceWrite {
  readonly change: Change;
  /** The write whose watch event triggered this one. Absent for the root. */
  readonly cause?: Change;
}

export interface Trace {
  readonly writes: readonly TraceWrite[];
  /** The pod that the trace follows, if it reaches one. */
  readonly pod?: ObjectId;
  /** All pods that the root affected in the same way, including `pod`. */
  readonly pods: readonly ObjectId[];
}

/** The maximum depth of an ownership chain, such as CronJob, Job, Pod. */
const ownersMax = 4;
/** The maximum number of changes to scan after a write, which bounds the cost on a busy cluster. */
const changesMax = 20_000;

const objectOf = ({ before, after }: Change): ApiObject => (after ?? before) as ApiObject;
const podOf = (object: ApiObject | undefined): (Pod & ApiObject) | undefined => object as (Pod & ApiObject) | undefined;
const isPod = ({ id }: Change): boolean => id.startsWith('pods/');
const nodeOf = (object: ApiObject | undefined): string => podOf(object)?.spec?.nodeName ?? '';
const isDeletion = ({ before, after }: Change): boolean =>
  after === undefined ||
  (before?.metadata.deletionTimestamp === undefined && after.metadata.deletionTimestamp !== undefined);

/** Reports whether a write changes the desired state, rather than only the status. */
const changesSpec = (change: Change): boolean =>
  change.verb !== 'update' ||
  isDeletion(change) ||
  change.before?.metadata.generation !== change.after?.metadata.generation;

const isOwnedBy = (change: Change, uid: string | undefined): boolean =>
  objectOf(change).metadata.ownerReferences?.some((owner) => owner.uid === uid) === true;

/**
 * Traces the writes that a change caused. Reported steps name the revision that triggered them. Without steps, causes
 * are inferred from owner references and revision order.
 *
 *     scale Deployment -> scale ReplicaSet -> create pod -> bind -> start -> update EndpointSlice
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
    // Prefer an effect that leads to a pod, because a Deployment also updates its old ReplicaSets.
    const next =
      ofPods.find(({ id }) => id === wanted) ??
      effects.find((effect) => isPod(effect) || effectsOf(later, effect, steps).some(isPod)) ??
      effects[0];
    if (next === undefined) break;
    pods = [...new Set(ofPods.filter((change) => isDeletion(change) === isDeletion(next)).map(({ id }) => id))];
    writes.push({ change: next, cause: last });
    last = next;
  }
  if (!isPod(last)) return { writes, pods: [] };
  const podWrites = isDeletion(last) ? traceShutdown(later, last) : traceStartup(later, last);
  return { writes: [...writes, ...podWrites], pod: last.id, pods: pods.length === 0 ? [last.id] : pods };
}

/** Returns the spec changes to objects that the cause owns, up to the next spec change of the cause itself. */
function effectsOf(later: readonly Change[], cause: Change, steps: Steps): readonly Change[] {
  const { uid } = objectOf(cause).metadata;
  const until = later.find(
    (change) => change.id === cause.id && change.revision > cause.revision && changesSpec(change),
  );
  const effects = later.filter(
    (change) =>
      change.revision > cause.revision &&
      change.revision < (until?.revision ?? Infinity) &&
      change.author.role !== 'person' &&
      changesSpec(change) &&
      isOwnedBy(change, uid),
  );
  const reported = effects.filter(({ revision }) =>
    steps.ofRevision(revision).some(({ heard }) => heard === cause.revision),
  );
  return reported.length > 0 ? [...reported, ...effects.filter((change) => !reported.includes(change))] : effects;
}

/** Traces a new pod until it becomes a ready endpoint. */
function traceStartup(later: readonly Change[], created: Change): readonly TraceWrite[] {
  const writes: TraceWrite[] = [];
  const add = (find: (change: Change) => boolean): boolean => {
    const cause = writes.at(-1)?.change ?? created;
    const change = later.find((one) => one.revision > cause.revision && find(one));
    if (change !== undefined) writes.push({ change, cause: cause });
    return change !== undefined;
  };
  const own = ({ id }: Change): boolean => id === created.id;
  const stateAfter = ({ after }: Change): string => (after === undefined ? 'gone' : podState(podOf(after) as Pod));
  if (nodeOf(created.after) === '' && !add((one) => own(one) && nodeOf(one.before) === '' && nodeOf(one.after) !== ''))
    return writes;
  if (!add((one) => own(one) && one.author.role === 'node')) return writes;
  const first = writes.at(-1)?.change as Change;
  if (stateAfter(first) === 'starting' && !add((one) => own(one) && stateAfter(one) !== 'starting')) return writes;
  if (stateAfter(writes.at(-1)?.change as Change) === 'ready') add((one) => listsPod(one.after, created.id));
  return writes;
}

/** Traces a pod from the deletion request until it is removed. */
function traceShutdown(later: readonly Change[], deletion: Change): readonly TraceWrite[] {
  if (deletion.after === undefined) return [];
  const { revision, id } = deletion;
  const left = later.find((one) => one.revision > revision && listsPod(one.before, id) && !listsPod(one.after, id));
  const gone = later.find((one) => one.revision > revision && one.id === id && one.after === undefined);
  return [left, gone]
    .filter((change) => change !== undefined)
    .sort((a, b) => a.revision - b.revision)
    .map((change) => ({ change, cause: deletion }));
}

interface Slice {
  readonly endpoints?: readonly {
    readonly targetRef?: { readonly name?: string; readonly namespace?: string };
    readonly conditions?: { readonly ready?: boolean };
  }[];
}

/** Reports whether an EndpointSlice lists a pod as ready. */
function listsPod(object: ApiObject | undefined, pod: ObjectId): boolean {
  const { namespace, name } = partsOf(pod);
  if (object?.kind !== 'EndpointSlice') return false;
  return ((object as Slice).endpoints ?? []).some(
    ({ targetRef, conditions }) =>
      targetRef?.name === name && targetRef.namespace === namespace && conditions?.ready !== false,
  );
}

/**
 * Returns the changes that can start a trace: those made by users or, if there are none, creations and deletions of
 * objects without an owner.
 */
export function traceRoots(changes: readonly Change[]): readonly Change[] {
  const latest = changes.slice(-changesMax);
  const userChanges = latest.filter(
    (change) => change.author.role === 'person' && changesSpec(change) && !isRoutine(change),
  );
  return userChanges.length > 0
    ? userChanges
    : latest.filter(
        (change) =>
          change.verb !== 'update' && objectOf(change).metadata.ownerReferences === undefined && !isRoutine(change),
      );
}
