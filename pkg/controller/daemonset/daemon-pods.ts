import { findUntoleratedTaint } from '../../api/tolerations.ts';
import type { NewObject } from '../../client/resource.ts';
import type { DaemonSet } from '../../generated/types/apps-v1.ts';
import type { Affinity, Node, Pod, PodSpec, Toleration } from '../../generated/types/core-v1.ts';
import { revisionHashLabel } from '../history/revisions.ts';
import { fitsNode } from '../../api/selectors/node-affinity.ts';
import { podFromTemplate } from '../pod-control.ts';

const generationLabel = 'pod-template-generation';
const generationAnnotation = 'deprecated.daemonset.template.generation';

/** Tolerations that every daemon pod gets. */
const daemonTolerations: readonly Toleration[] = [
  { key: 'node.kubernetes.io/not-ready', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/disk-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/memory-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/pid-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/unschedulable', operator: 'Exists', effect: 'NoSchedule' },
];
const hostNetworkToleration: Toleration = {
  key: 'node.kubernetes.io/network-unavailable',
  operator: 'Exists',
  effect: 'NoSchedule',
};

export interface DaemonPlacement {
  /** The node should run a pod. */
  readonly run: boolean;
  /** An existing pod may keep running. */
  readonly stay: boolean;
}

/**
 * Decides by node selector and affinity first, then by taints: NoSchedule prevents new pods, NoExecute also removes
 * existing ones.
 */
export function placement(set: DaemonSet, node: Node): DaemonPlacement {
  const spec = set.spec.template.spec ?? ({} as PodSpec);
  const elsewhere = (spec.nodeName ?? '') !== '' && spec.nodeName !== node.metadata.name;
  if (elsewhere || !fitsNode(spec, node)) return { run: false, stay: false };
  const tolerations = tolerationsOf(spec);
  const untolerated = (effects: readonly string[]): boolean =>
    findUntoleratedTaint(node.spec?.taints, tolerations, effects) !== undefined;
  if (!untolerated(['NoSchedule', 'NoExecute'])) return { run: true, stay: true };
  return { run: false, stay: !untolerated(['NoExecute']) };
}

/** A daemon toleration replaces the same toleration in the template, regardless of tolerationSeconds. */
function tolerationsOf(spec: PodSpec): readonly Toleration[] {
  const extra = spec.hostNetwork === true ? [...daemonTolerations, hostNetworkToleration] : daemonTolerations;
  return extra.reduce((all: readonly Toleration[], added) => {
    const same = (one: Toleration): boolean =>
      one.key === added.key && one.operator === added.operator && one.effect === added.effect && !one.value;
    if (!all.some(same)) return [...all, added];
    return all.some((one) => same(one) && one.tolerationSeconds === undefined)
      ? all
      : all.map((one) => (same(one) ? added : one));
  }, spec.tolerations ?? []);
}

/** Returns the pod for one node. The scheduler still binds it; a node affinity makes that node the only candidate. */
export function daemonPod(set: DaemonSet, nodeName: string, hash: string): NewObject<Pod> {
  const pod = podFromTemplate(set.spec.template, set);
  const generation = set.metadata.annotations?.[generationAnnotation];
  const labels = {
    ...pod.metadata.labels,
    [revisionHashLabel]: hash,
    ...(generation === undefined ? {} : { [generationLabel]: generation }),
  };
  return {
    ...pod,
    metadata: { ...pod.metadata, labels },
    spec: { ...pod.spec, affinity: pinnedTo(pod.spec.affinity, nodeName), tolerations: tolerationsOf(pod.spec) },
  };
}

function pinnedTo(affinity: Affinity | undefined, nodeName: string): Affinity {
  const term = { matchFields: [{ key: 'metadata.name', operator: 'In' as const, values: [nodeName] }] };
  return {
    ...affinity,
    nodeAffinity: {
      ...affinity?.nodeAffinity,
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] },
    },
  };
}

/** Returns the name of the node that a daemon pod runs on or is pinned to; empty when it has none. */
export function nodeOfDaemonPod(pod: Pod): string {
  if ((pod.spec.nodeName ?? '') !== '') return pod.spec.nodeName ?? '';
  const terms =
    pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  for (const term of terms) {
    const field = term.matchFields?.find(
      ({ key, operator, values }) => key === 'metadata.name' && operator === 'In' && values?.length === 1,
    );
    if (field !== undefined) return field.values?.[0] ?? '';
  }
  return '';
}

/**
 * Returns whether the pod has the current template. The revision hash or the template generation is enough: which label
 * a pod has depends on the controller that created it.
 */
export function isUpdated(set: DaemonSet, pod: Pod, hash: string): boolean {
  const generation = set.metadata.annotations?.[generationAnnotation];
  const labels = pod.metadata.labels ?? {};
  return (
    (hash !== '' && labels[revisionHashLabel] === hash) ||
    (generation !== undefined && labels[generationLabel] === generation)
  );
}
