import type { PodOwner } from '../../diagnosis/model/owners.ts';
import type { PodState } from '../../diagnosis/model/pod-view.ts';
import type { Workload } from '../../diagnosis/model/workloads.ts';
import type { Problem } from '../../diagnosis/problems.ts';
import type { StatefulSet } from '../../../generated/types/apps-v1.ts';
import type { PodSpec } from '../../../generated/types/core-v1.ts';

type Pod = Workload['pods'][number];

export const imagesIn = (spec: PodSpec | undefined): string =>
  (spec?.containers ?? []).map(({ image }) => image).join(', ');

/**
 * Reports whether a pod is from an earlier template of its workload. It never compares the pod's spec, which admission
 * webhooks may have changed.
 */
export function isOutdated({ kind, object, versions }: Workload, { pod, version }: Pod): boolean {
  const { labels = {} } = pod.metadata;
  const { annotations = {} } = object?.metadata ?? {};
  const differs = (own?: string, latest?: string): boolean => !!own && !!latest && own !== latest;
  if (kind === 'StatefulSet')
    return differs(labels['controller-revision-hash'], (object as StatefulSet).status?.updateRevision);
  if (kind === 'DaemonSet')
    return differs(labels['pod-template-generation'], annotations['deprecated.daemonset.template.generation']);
  if (kind !== 'Deployment') return false;
  // A paused Deployment has no revision for its latest template.
  const images = versions.find(({ number }) => number === version)?.images.join(', ');
  return (
    version < Number(annotations['deployment.kubernetes.io/revision']) ||
    differs(images, imagesIn((object as PodOwner).spec?.template?.spec))
  );
}

/** Returns the images of a workload's outdated pods, followed by those of its template. */
export function imageChain(workload: Workload): readonly string[] {
  const { kind, object, versions, pods } = workload;
  const template = imagesIn((object as PodOwner | undefined)?.spec?.template?.spec);
  const old = kind === 'Deployment' ? [] : pods.filter((pod) => isOutdated(workload, pod));
  const all = [...old.map(({ pod }) => imagesIn(pod.spec)), ...versions.map(({ images }) => images.join(', '))];
  const latest = template || all.at(-1) || '';
  return [...new Set(all.filter((images) => images !== latest)), latest];
}

/** Returns the state to draw. A pod in a crash loop is failing even in the moments in which its container runs. */
export function shownState({ id, state, pod }: Pod, problem: Problem | undefined): PodState {
  if (state !== 'ready' && state !== 'starting') return state;
  if (problem?.severity !== 'error' || problem.container === undefined) return state;
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const status = [...initContainerStatuses, ...containerStatuses].find(({ name }) => name === problem.container);
  const exit = status?.state?.terminated ?? status?.lastState?.terminated;
  if (exit === undefined || (status?.state?.terminated !== undefined && status.ready)) return state;
  return id === problem.pod || Date.parse(exit.finishedAt ?? '') >= (problem.since ?? Infinity) ? 'failing' : state;
}
