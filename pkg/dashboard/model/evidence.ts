import type { Event } from '../../generated/types/core-v1.ts';
import { partsOf, type Change, type ObjectId } from '../../recording/history/change.ts';
import { isRoutine, describeChange } from './describe.ts';
import type { Problem } from './problems.ts';
import { lookup } from './lookup.ts';

/** As many as one reads. */
const linesMax = 8;

/** What is older says less than what came after it. */
const lookedAtMax = 20_000;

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

/** The object that a change is about: for an event, the one of which it tells. */
function subjectOf({ id, after, before }: Change): ObjectId {
  if (!id.startsWith('events/')) return id;
  const { kind = '', namespace = '', name = '' } = ((after ?? before) as Event).involvedObject ?? {};
  return `${lookup(plurals, kind) ?? kind}/${namespace}/${name}`;
}

/** The changes that show a trouble, the oldest first: those of its objects that are more than counts, and each once. */
export function evidenceOf({ evidence }: Problem, changes: readonly Change[], count: number): readonly Change[] {
  const about = new Set(evidence);
  const found: Change[] = [];
  const said = new Set<string>();
  for (let place = count - 1; place >= Math.max(0, count - lookedAtMax) && found.length < linesMax; place--) {
    const change = changes[place];
    if (change === undefined || !about.has(subjectOf(change)) || isRoutine(change)) continue;
    // What starts and fails all day would fill the list.
    const { en } = describeChange(change);
    if (!said.has(en)) found.push(change);
    said.add(en);
  }
  return found.reverse();
}

/** What a trouble stops, as people call it. */
export const subjectName = ({ workload }: Problem): string => partsOf(workload).name;
