import type { ApiObject } from '../../../client/resource.ts';
import type { PersistentVolume } from '../../../generated/types/core-v1.ts';
import { authorOf } from '../../history/author.ts';
import { untranslated } from '../../diagnosis/model/language.ts';
import { LessonError } from './lesson-error.ts';
import { runOrThrow, type Kubectl } from './lesson-kubectl.ts';
import { withNode, type Lesson, type NodeChange } from './lesson.ts';
import { findLocation, lessonManager, type LessonLocation } from './lesson-namespace.ts';

/** Resources that only reflect other objects, and never hold a user's work. */
const derivedResources = new Set(['events', 'events.events.k8s.io', 'endpoints', 'leases.coordination.k8s.io']);

/** Objects that every namespace has. */
const defaultObjects = new Set(['serviceaccount/default', 'configmap/kube-root-ca.crt']);

/** Lists the objects, such as `deployment/web`, that the user created or changed and that a cleanup would delete. */
export async function findUserChanges(lesson: Lesson, kubectl: Kubectl): Promise<readonly string[]> {
  const location = await findLocation(lesson, kubectl);
  if (location === undefined) return [];
  // If an aggregated API is unavailable, this fails but still lists the other resources.
  const { out: listed, err } = await kubectl(['api-resources', '--namespaced', '--verbs=list,delete', '-o', 'name']);
  if (listed === '') throw new LessonError('refused', untranslated(err.trim()));
  const resources = listed.split('\n').filter((name) => name !== '' && !derivedResources.has(name));
  const items = await listAllowed<ApiObject>(kubectl, [resources.join(), '--show-managed-fields']);
  const volumes = (await volumesOf(location, kubectl)).map((name) => `persistentvolume/${name}`);
  const own = items.filter(isWrittenByUser).map(({ kind, metadata }) => `${kind?.toLowerCase()}/${metadata.name}`);
  return [...own.filter((name) => !defaultObjects.has(name)), ...volumes];
}

/** Skips resources that the user may not list. Any other failure throws: it does not mean that nothing is there. */
async function listAllowed<T>(kubectl: Kubectl, args: readonly string[]): Promise<readonly T[]> {
  const { code, out, err } = await kubectl(['get', ...args, '-o', 'json']);
  const failures = err.split('\n').filter((line) => !/^$|^Warning:|^Error from server \(Forbidden\)/.test(line));
  if (code !== 0 && failures.length > 0) throw new LessonError('refused', untranslated(failures.join('\n')));
  return out === '' ? [] : (JSON.parse(out) as { readonly items: readonly T[] }).items;
}

/** Reports whether a user wrote an object after the setup. Objects with a controller are covered by their owner. */
function isWrittenByUser(object: ApiObject): boolean {
  const { managedFields = [], ownerReferences = [] } = object.metadata;
  if (ownerReferences.some(({ controller }) => controller === true)) return false;
  // An object with nothing but a name has no field managers.
  if (managedFields.length === 0) return true;
  return managedFields.some(
    (entry) =>
      entry.manager !== lessonManager &&
      authorOf('', undefined, { ...object, metadata: { ...object.metadata, managedFields: [entry] } }).role ===
        'person',
  );
}

/** Lists the PersistentVolumes that are bound to the lesson's claims and would outlive them. */
async function volumesOf({ namespace }: LessonLocation, kubectl: Kubectl): Promise<readonly string[]> {
  const items = await listAllowed<PersistentVolume>(kubectl, ['persistentvolumes']);
  return items
    .filter(({ spec }) => spec?.claimRef?.namespace === namespace && spec.persistentVolumeReclaimPolicy !== 'Delete')
    .map(({ metadata }) => metadata?.name ?? '');
}

/** Deletes the lesson's namespace and cluster-scoped objects, and restores its node. Does nothing if it has not started. */
export async function cleanUpLesson(lesson: Lesson, kubectl: Kubectl): Promise<void> {
  const location = await findLocation(lesson, kubectl);
  if (location === undefined) return;
  const { namespace, node } = location;
  if (node !== '') await restoreNode(lesson.node ?? {}, node, kubectl);
  const volumes = await volumesOf(location, kubectl);
  await runOrThrow(kubectl, ['delete', 'namespace', namespace, '--wait=false']);
  await removeFinalizers(lesson, kubectl);
  // Containers that ignore SIGTERM would otherwise take the default grace period of 30 seconds.
  await kubectl(['delete', 'pods', '--all', '--grace-period=1', '--wait=false']);
  await runOrThrow(kubectl, ['wait', '--for=delete', `namespace/${namespace}`, '--timeout=3m']);
  // Delete the cluster-scoped objects of the setup.
  for (const manifests of [lesson.setup ?? []].flat())
    await runOrThrow(kubectl, ['delete', '-f', '-', '--ignore-not-found'], withNode(manifests, node));
  if (volumes.length > 0) await runOrThrow(kubectl, ['delete', 'persistentvolumes', '--ignore-not-found', ...volumes]);
}

/** A finalizer from the setup would block the namespace's deletion forever. */
async function removeFinalizers({ setup = [] }: Lesson, kubectl: Kubectl): Promise<void> {
  for (const manifests of [setup].flat())
    if (manifests.includes('finalizers:'))
      await kubectl(['patch', '-f', '-', '--type=merge', '-p', '{"metadata":{"finalizers":null}}'], manifests);
}

/** The node was schedulable and untainted when it was chosen. */
async function restoreNode({ labels = {}, taint }: NodeChange, node: string, kubectl: Kubectl): Promise<void> {
  const [key = ''] = (taint ?? '').split('=');
  // Ignore failures: the user may have removed the label, the taint or the node.
  for (const label of Object.keys(labels)) await kubectl(['label', 'node', node, `${label}-`]);
  if (key !== '') await kubectl(['taint', 'node', node, `${key}-`]);
  await kubectl(['uncordon', node]);
}
