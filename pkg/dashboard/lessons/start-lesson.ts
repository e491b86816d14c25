import type { ApiObject } from '../../client/resource.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import type { Change } from '../../recording/history/change.ts';
import { ask, type Kubectl } from './lesson-kubectl.ts';
import { leaveLesson } from './clean-up-lesson.ts';
import { LessonError } from './lesson-error.ts';
import { namespaceOf, withNode, type Lesson, type NodeChange } from './lesson.ts';
import { findPlace, lessonManager, markLabel, nodeAnnotation, type Place } from './lesson-namespace.ts';

/** A lesson whose setup stands. */
export interface Begun extends Place {
  /** What the setup left, in the states that a watch must have told before a check may say anything. */
  readonly made: readonly ApiObject[];
}

interface List {
  readonly items: readonly ApiObject[];
}

/** Puts everything where the lesson begins. What an earlier beginning left is removed first, and what one leaves that fails. */
export async function beginLesson(lesson: Lesson, kubectl: Kubectl): Promise<Begun> {
  await leaveLesson(lesson, kubectl);
  try {
    return await prepare(lesson, kubectl);
  } catch (err) {
    // Why it failed matters more than what is left.
    await leaveLesson(lesson, kubectl).catch(() => undefined);
    throw err;
  }
}

async function prepare(lesson: Lesson, kubectl: Kubectl): Promise<Begun> {
  const node = lesson.node === undefined ? '' : await chooseNode(kubectl);
  const namespace = namespaceOf(lesson);
  const metadata = {
    name: namespace,
    labels: { [markLabel]: lesson.id },
    ...(node !== '' && { annotations: { [nodeAnnotation]: node } }),
  };
  await apply(kubectl, JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata }));
  if (lesson.node !== undefined) await changeNode(lesson.node, node, kubectl);
  let made: readonly ApiObject[] = [];
  for (const [turn, manifests] of [lesson.setup ?? []].flat().entries()) {
    if (turn > 0) await ask(kubectl, ['wait', 'deployments', '--all', '--for=condition=Available', '--timeout=3m']);
    made = await apply(kubectl, withNode(manifests, node));
  }
  return { namespace, node, made };
}

/** The lesson as it was left by a page that was closed; undefined if it is not under way. */
export async function resumeLesson(lesson: Lesson, kubectl: Kubectl): Promise<Begun | undefined> {
  const place = await findPlace(lesson, kubectl);
  return place && { ...place, made: [] };
}

async function apply(kubectl: Kubectl, manifests: string): Promise<readonly ApiObject[]> {
  const words = ['apply', '-f', '-', '-o', 'json', `--field-manager=${lessonManager}`];
  const applied = JSON.parse(await ask(kubectl, words, manifests)) as ApiObject | List;
  return 'items' in applied ? applied.items : [applied];
}

/** The last of the nodes that take any pod: those of the control plane, where they do, come first in most clusters. */
async function chooseNode(kubectl: Kubectl): Promise<string> {
  const { items } = JSON.parse(await ask(kubectl, ['get', 'nodes', '-o', 'json'])) as {
    readonly items: readonly Node[];
  };
  const open = items.filter(
    ({ spec, status }) =>
      spec?.unschedulable !== true &&
      (spec?.taints ?? []).length === 0 &&
      status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true,
  );
  // The pods of the lesson, and of others, need a second one to go to.
  if (open.length < 2)
    throw new LessonError('noNode', {
      en: 'This lesson needs two nodes that are ready and take any pod.',
      ko: '이 실습에는 준비되어 있고 모든 파드를 받는 노드가 두 개 필요합니다.',
    });
  return open.at(-1)?.metadata?.name ?? '';
}

async function changeNode(
  { labels = {}, taint, isCordoned }: NodeChange,
  node: string,
  kubectl: Kubectl,
): Promise<void> {
  for (const [key, value] of Object.entries(labels)) await ask(kubectl, ['label', 'node', node, `${key}=${value}`]);
  if (taint !== undefined) await ask(kubectl, ['taint', 'node', node, taint]);
  if (isCordoned === true) await ask(kubectl, ['cordon', node]);
}

/** Whether a history, which follows by watches, knows all that the setup left. `kinds` are those that it follows. */
export function hasArrived({ made }: Begun, changes: readonly Change[], kinds: ReadonlySet<string>): boolean {
  const expected = new Map(
    made
      .filter(({ kind }) => kinds.has(kind ?? ''))
      .map(({ metadata }) => [metadata.uid, Number(metadata.resourceVersion)]),
  );
  const oldest = Math.min(...expected.values());
  // It may have been changed or deleted since.
  for (let at = changes.length - 1; expected.size > 0 && at >= 0; at--) {
    const { revision, before, after } = changes[at] as Change;
    if (revision < oldest) return false;
    const uid = (after ?? before)?.metadata.uid;
    if (revision >= (expected.get(uid) ?? Infinity)) expected.delete(uid);
  }
  return expected.size === 0;
}
