import type { ApiObject } from '../../client/resource.ts';
import type { PersistentVolume } from '../../generated/types/core-v1.ts';
import { authorOf } from '../../recording/history/author.ts';
import { untranslated } from '../../diagnosis/model/language.ts';
import { LessonError } from './lesson-error.ts';
import { ask, type Kubectl } from './lesson-kubectl.ts';
import { withNode, type Lesson, type NodeChange } from './lesson.ts';
import { findPlace, lessonManager, type Place } from './lesson-namespace.ts';

/** Resources that tell of others, and hold nothing of anybody's. */
const records = new Set(['events', 'events.events.k8s.io', 'endpoints', 'leases.coordination.k8s.io']);

/** Each namespace has these by itself. */
const given = new Set(['serviceaccount/default', 'configmap/kube-root-ca.crt']);

/** What somebody made or changed where the lesson takes place, as `deployment/web`. Leaving removes it, too. */
export async function findOwnWork(lesson: Lesson, kubectl: Kubectl): Promise<readonly string[]> {
  const place = await findPlace(lesson, kubectl);
  if (place === undefined) return [];
  // It fails when one of several servers is away, and lists what the others have.
  const { out: listed, err } = await kubectl(['api-resources', '--namespaced', '--verbs=list,delete', '-o', 'name']);
  if (listed === '') throw new LessonError('refused', untranslated(err.trim()));
  const resources = listed.split('\n').filter((name) => name !== '' && !records.has(name));
  const items = await listAllowed<ApiObject>(kubectl, [resources.join(), '--show-managed-fields']);
  const volumes = (await volumesOf(place, kubectl)).map((name) => `persistentvolume/${name}`);
  const own = items.filter(isOfPerson).map(({ kind, metadata }) => `${kind?.toLowerCase()}/${metadata.name}`);
  return [...own.filter((name) => !given.has(name)), ...volumes];
}

/** Skips resources that the user may not list. Any other failure throws: it does not mean that nothing is there. */
async function listAllowed<T>(kubectl: Kubectl, args: readonly string[]): Promise<readonly T[]> {
  const { code, out, err } = await kubectl(['get', ...args, '-o', 'json']);
  const failures = err.split('\n').filter((line) => !/^$|^Warning:|^Error from server \(Forbidden\)/.test(line));
  if (code !== 0 && failures.length > 0) throw new LessonError('refused', untranslated(failures.join('\n')));
  return out === '' ? [] : (JSON.parse(out) as { readonly items: readonly T[] }).items;
}

/** Whether a person wrote it, other than as this lesson's setup. What a controller keeps for others counts as theirs. */
function isOfPerson(object: ApiObject): boolean {
  const { managedFields = [], ownerReferences = [] } = object.metadata;
  if (ownerReferences.some(({ controller }) => controller === true)) return false;
  // Nobody is a manager of an object that has a name only.
  if (managedFields.length === 0) return true;
  return managedFields.some(
    (entry) =>
      entry.manager !== lessonManager &&
      authorOf('', undefined, { ...object, metadata: { ...object.metadata, managedFields: [entry] } }).role ===
        'person',
  );
}

/** Volumes of the cluster that hold the data of the lesson's claims, and would outlive them. */
async function volumesOf({ namespace }: Place, kubectl: Kubectl): Promise<readonly string[]> {
  const items = await listAllowed<PersistentVolume>(kubectl, ['persistentvolumes']);
  return items
    .filter(({ spec }) => spec?.claimRef?.namespace === namespace && spec.persistentVolumeReclaimPolicy !== 'Delete')
    .map(({ metadata }) => metadata?.name ?? '');
}

/** Removes what the lesson made, and what was made in its namespace since. A lesson that was not begun stays so. */
export async function leaveLesson(lesson: Lesson, kubectl: Kubectl): Promise<void> {
  const place = await findPlace(lesson, kubectl);
  if (place === undefined) return;
  const { namespace, node } = place;
  if (node !== '') await restoreNode(lesson.node ?? {}, node, kubectl);
  const volumes = await volumesOf(place, kubectl);
  await ask(kubectl, ['delete', 'namespace', namespace, '--wait=false']);
  await releaseHeld(lesson, kubectl);
  // Programs that do not listen to signals would have half a minute each.
  await kubectl(['delete', 'pods', '--all', '--grace-period=1', '--wait=false']);
  await ask(kubectl, ['wait', '--for=delete', `namespace/${namespace}`, '--timeout=3m']);
  // What belongs to no namespace is still there.
  for (const manifests of [lesson.setup ?? []].flat())
    await ask(kubectl, ['delete', '-f', '-', '--ignore-not-found'], withNode(manifests, node));
  if (volumes.length > 0) await ask(kubectl, ['delete', 'persistentvolumes', '--ignore-not-found', ...volumes]);
}

/** A finalizer that a lesson is about would hold its namespace for ever. */
async function releaseHeld({ setup = [] }: Lesson, kubectl: Kubectl): Promise<void> {
  for (const manifests of [setup].flat())
    if (manifests.includes('finalizers:'))
      await kubectl(['patch', '-f', '-', '--type=merge', '-p', '{"metadata":{"finalizers":null}}'], manifests);
}

/** The node took any pod when it was chosen. */
async function restoreNode({ labels = {}, taint }: NodeChange, node: string, kubectl: Kubectl): Promise<void> {
  const [key = ''] = (taint ?? '').split('=');
  // Each may have been taken away meanwhile, and the node, too.
  for (const label of Object.keys(labels)) await kubectl(['label', 'node', node, `${label}-`]);
  if (key !== '') await kubectl(['taint', 'node', node, `${key}-`]);
  await kubectl(['uncordon', node]);
}
