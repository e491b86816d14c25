import type { ApiObject } from '../../../client/resource.ts';
import type { Node } from '../../../generated/types/core-v1.ts';
import type { Change } from '../../history/change.ts';
import { runOrThrow, type Kubectl } from './lesson-kubectl.ts';
import { cleanUpLesson } from './clean-up-lesson.ts';
import { LessonError } from './lesson-error.ts';
import { namespaceOf, withNode, type Lesson, type NodeChange } from './lesson.ts';
import {
  findLocation,
  lessonManager,
  lessonLabel,
  nodeAnnotation,
  preparingAnnotation,
  type LessonLocation,
} from './lesson-namespace.ts';

export interface StartedLesson extends LessonLocation {
  /** The objects that the setup applied. Checks must wait until the dashboard's watches have seen them. */
  readonly created: readonly ApiObject[];
}

interface List {
  readonly items: readonly ApiObject[];
}

/** Sets up a lesson. It first removes an earlier attempt, and cleans up if the setup fails. */
export async function startLesson(lesson: Lesson, kubectl: Kubectl): Promise<StartedLesson> {
  await cleanUpLesson(lesson, kubectl);
  try {
    return await prepare(lesson, kubectl);
  } catch (err) {
    // Report the setup's error, even if the cleanup fails too.
    await cleanUpLesson(lesson, kubectl).catch(() => undefined);
    throw err;
  }
}

async function prepare(lesson: Lesson, kubectl: Kubectl): Promise<StartedLesson> {
  const node = lesson.node === undefined ? '' : await chooseNode(kubectl);
  const namespace = namespaceOf(lesson);
  const metadata = {
    name: namespace,
    labels: { [lessonLabel]: lesson.id },
    annotations: { [preparingAnnotation]: 'true', ...(node !== '' && { [nodeAnnotation]: node }) },
  };
  await apply(kubectl, JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata }));
  if (lesson.node !== undefined) await changeNode(lesson.node, node, kubectl);
  let created: readonly ApiObject[] = [];
  for (const [index, manifests] of [lesson.setup ?? []].flat().entries()) {
    if (index > 0)
      await runOrThrow(kubectl, ['wait', 'deployments', '--all', '--for=condition=Available', '--timeout=3m']);
    created = await apply(kubectl, withNode(manifests, node));
  }
  await runOrThrow(kubectl, ['annotate', 'namespace', namespace, `${preparingAnnotation}-`]);
  return { namespace, node, created };
}

/** Returns a lesson that was started earlier, or undefined if it was not or its setup was interrupted. */
export async function resumeLesson(lesson: Lesson, kubectl: Kubectl): Promise<StartedLesson | undefined> {
  const location = await findLocation(lesson, kubectl);
  return location?.isPrepared === true ? { ...location, created: [] } : undefined;
}

async function apply(kubectl: Kubectl, manifests: string): Promise<readonly ApiObject[]> {
  const args = ['apply', '-f', '-', '-o', 'json', `--field-manager=${lessonManager}`];
  const applied = JSON.parse(await runOrThrow(kubectl, args, manifests)) as ApiObject | List;
  return 'items' in applied ? applied.items : [applied];
}

/** Picks the last ready, untainted node. In most clusters, the control plane nodes sort first. */
async function chooseNode(kubectl: Kubectl): Promise<string> {
  const { items } = JSON.parse(await runOrThrow(kubectl, ['get', 'nodes', '-o', 'json'])) as {
    readonly items: readonly Node[];
  };
  const candidates = items.filter(
    ({ spec, status }) =>
      spec?.unschedulable !== true &&
      (spec?.taints ?? []).length === 0 &&
      status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true,
  );
  // Evicted pods need a second node.
  if (candidates.length < 2)
    throw new LessonError('noNode', {
      en: 'This lesson needs two nodes that are Ready, schedulable and untainted.',
      ko: '이 실습에는 준비되어 있고 모든 파드를 받는 노드가 두 개 필요합니다.',
    });
  return candidates.at(-1)?.metadata?.name ?? '';
}

async function changeNode(
  { labels = {}, taint, isCordoned }: NodeChange,
  node: string,
  kubectl: Kubectl,
): Promise<void> {
  for (const [key, value] of Object.entries(labels))
    await runOrThrow(kubectl, ['label', 'node', node, `${key}=${value}`]);
  if (taint !== undefined) await runOrThrow(kubectl, ['taint', 'node', node, taint]);
  if (isCordoned === true) await runOrThrow(kubectl, ['cordon', node]);
}

/** Reports whether the watched history includes the setup's writes. `kinds` are the kinds that it watches. */
export function isSetupObserved(
  { created }: StartedLesson,
  changes: readonly Change[],
  kinds: ReadonlySet<string>,
): boolean {
  const expected = new Map(
    created
      .filter(({ kind }) => kinds.has(kind ?? ''))
      .map(({ metadata }) => [metadata.uid, Number(metadata.resourceVersion)]),
  );
  const oldest = Math.min(...expected.values());
  // An object may have been updated or deleted since the setup.
  for (let at = changes.length - 1; expected.size > 0 && at >= 0; at--) {
    const { revision, before, after } = changes[at] as Change;
    if (revision < oldest) return false;
    const uid = (after ?? before)?.metadata.uid;
    if (revision >= (expected.get(uid) ?? Infinity)) expected.delete(uid);
  }
  return expected.size === 0;
}
