import type { Event } from '../../generated/types/core-v1.ts';
import type { Change, ObjectId } from '../../history/change.ts';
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

/** Returns the distinct non-routine changes to the objects of a problem, oldest first. */
export function evidenceOf({ evidence }: Problem, changes: readonly Change[], count: number): readonly Change[] {
  const about = new Set(evidence);
  const found: Change[] = [];
  const said = new Set<string>();
  for (let place = count - 1; place >= Math.max(0, count - scanMax) && found.length < linesMax; place--) {
    const change = changes[place];
    if (change === undefined || !about.has(subjectOf(change)) || isRoutine(change)) continue;
    // Skip repeats, or a crash loop would fill the list.
    const { en } = describeChange(change);
    if (!said.has(en)) found.push(change);
    said.add(en);
  }
  return found.reverse();
}
