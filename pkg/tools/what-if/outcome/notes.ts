import { isPodScheduled } from '../../../api/pod.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { HorizontalPodAutoscaler } from '../../../generated/types/autoscaling-v2.ts';
import type { Node } from '../../../generated/types/core-v1.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Outcome, Workload } from './outcome.ts';

/** Node labels and Deployment names that indicate a node autoscaler. */
const nodePoolLabels =
  /^(?:eks\.amazonaws\.com\/nodegroup|cloud\.google\.com\/gke-nodepool|kubernetes\.azure\.com\/agentpool|karpenter\.sh\/nodepool)$/;
const autoscalerNames = /^(?:cluster-autoscaler|karpenter)/;
const shownMax = 5;

/** Joins the first few names, and counts the rest. */
export function abbreviate(names: readonly string[]): string {
  const more = names.length - shownMax;
  return more > 0 ? `${names.slice(0, shownMax).join(', ')} and ${more} more` : names.join(', ');
}

function hasNodeAutoscaler(view: ClusterView): boolean {
  return (
    view
      .list<Node>('nodes')
      .some(({ metadata }) => Object.keys(metadata.labels ?? {}).some((key) => nodePoolLabels.test(key))) ||
    view.list<ApiObject>('deployments.apps').some(({ metadata }) => autoscalerNames.test(metadata.name ?? ''))
  );
}

/** Returns the HorizontalPodAutoscalers of resized workloads. */
function autoscalersOf(view: ClusterView, resized: readonly Workload[]): readonly string[] {
  return view
    .list<HorizontalPodAutoscaler>('horizontalpodautoscalers.autoscaling')
    .filter(({ metadata, spec }) =>
      resized.some(
        ({ kind, namespace, name }) =>
          kind === spec.scaleTargetRef.kind && name === spec.scaleTargetRef.name && namespace === metadata.namespace,
      ),
    )
    .map(({ metadata }) => `${metadata.namespace ?? ''}/${metadata.name ?? ''}`);
}

/** Returns notes on the limits of the simulation that apply to this cluster and this change. */
export function notesOn(
  outcome: Pick<Outcome, 'moved' | 'added' | 'ended' | 'waiting'>,
  before: ClusterView,
  webhooks: readonly string[],
): readonly string[] {
  const { moved, added, ended, waiting } = outcome;
  const notes: string[] = [];
  const waited = before.pods.filter((pod) => !isPodScheduled(pod)).length;
  if (waited > 0)
    notes.push(`${waited} ${waited === 1 ? 'pod was' : 'pods were'} already unscheduled before the change.`);
  if (webhooks.length > 0 && moved.length + added.length > 0)
    notes.push(`These admission webhooks are not called, and might reject or modify pods: ${abbreviate(webhooks)}.`);
  const operators = [...new Set(ended.flatMap(({ operator }) => operator ?? []))];
  if (operators.length > 0)
    notes.push(`Operators are not simulated, so pods owned by ${abbreviate(operators)} are not replaced.`);
  const autoscalers = autoscalersOf(
    before,
    [...added, ...ended].map(({ workload }) => workload),
  );
  if (autoscalers.length > 0)
    notes.push(
      `Metrics are not simulated, so these autoscalers might choose a different size: ${abbreviate(autoscalers)}.`,
    );
  if (waiting.length > 0 && hasNodeAutoscaler(before))
    notes.push(
      'A node autoscaler might add nodes for the unschedulable pods. The simulation uses only the current nodes.',
    );
  return notes;
}
