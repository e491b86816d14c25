import type { Event } from '../../../generated/types/core-v1.ts';
import type { Change, ObjectId } from '../../history/change.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import { matchesUid } from './event-subject.ts';
import { isRoutine, describeChange } from './describe.ts';
import type { Problem } from '../../diagnosis/problems.ts';
import { lookup } from '../../diagnosis/model/lookup.ts';

/** The maximum number of changes to show. */
const linesMax = 8;

/** The maximum number of changes to scan. */
const scanMax = 20_000;

const plurals: Readonly<Record<string, string>> = {
  Pod: 'pods',
  Node: 'nodes',
  Deployment: 'deployments.apps',
  ReplicaSet: 'replicasets.apps',
  StatefulSet: 'statefulsets.apps',
  DaemonSet: 'daemonsets.apps',
  Job: 'jobs.batch',
  PersistentVolumeClaim: 'persistentvolumeclaims',
};

/** Returns the object that a change concerns. For an event, that is the involved object. */
function subjectOf({ id, after, before }: Change): ObjectId {
  if (!id.startsWith('events/')) return id;
  const { kind = '', namespace = '', name = '' } = ((after ?? before) as Event).involvedObject ?? {};
  return `${lookup(plurals, kind) ?? kind}/${namespace}/${name}`;
}

/** Reports whether a change concerns an earlier object of the same name, such as a replaced pod of a StatefulSet. */
function isAboutPredecessor(change: Change, cluster: ClusterState): boolean {
  const current = cluster.get(subjectOf(change));
  const changed = change.after ?? change.before;
  if (current === undefined) return false;
  if (change.id.startsWith('events/')) return !matchesUid(changed as Event, current);
  return changed?.metadata.uid !== current.metadata.uid;
}

/** Returns the distinct non-routine changes to the objects of a problem, oldest first. */
export function evidenceOf(
  { evidence }: Problem,
  changes: readonly Change[],
  count: number,
  cluster: ClusterState,
): readonly Change[] {
  const about = new Set(evidence);
  const found: Change[] = [];
  const said = new Set<string>();
  for (let place = count - 1; place >= Math.max(0, count - scanMax) && found.length < linesMax; place--) {
    const change = changes[place];
    if (change === undefined || !about.has(subjectOf(change)) || isRoutine(change)) continue;
    if (isAboutPredecessor(change, cluster)) continue;
    // Skip repeats, or a crash loop would fill the list.
    const { en } = describeChange(change);
    if (!said.has(en)) found.push(change);
    said.add(en);
  }
  return found.reverse();
}
