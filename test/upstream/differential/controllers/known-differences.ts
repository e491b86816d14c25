import { findKnown, type KnownDifference } from '../../known-difference.ts';
import type { Difference } from '../compare.ts';
import { matches, type ObservedDifference } from '../difference-patterns.ts';
import type { HistoryStep } from './history.ts';

export interface KnownCause extends KnownDifference<ObservedDifference> {
  /** The control planes part here. The other differences of the step are consequences, and the history ends. */
  readonly isFinal?: true;
}

const knownCauses: readonly KnownCause[] = [
  {
    reason: "Upstream leaves an endpoint's zone stale when its node is relabelled.",
    applies: matches({
      difference: /^EndpointSlice \w+ endpoints\.(zone|hints)/,
      steps: /"do":"patch","kind":"Node"[^}]*topology\.kubernetes\.io\/zone/,
    }),
  },
  {
    reason: 'A terminating namespace reports its remaining pods as content. Upstream reports a failure, or nothing.',
    applies: matches({
      difference: /^Namespace other status\.conditions\.Namespace(Content|Finalizers|DeletionContent)/,
      steps: /"terminationGracePeriodSeconds"/,
    }),
  },
  {
    reason: "Upstream leaves a DaemonSet's status stale when a node gains or loses a NoSchedule taint.",
    applies: matches({
      difference: /^DaemonSet \w+ status\.\w*([nN]umber|Scheduled)/,
      steps: /"taints":\[\{"key":"a","effect":"NoSchedule"/,
    }),
  },
  {
    reason: "Upstream updates a DaemonSet's nodes in random order, which shows once the nodes or their pods differ.",
    applies: matches({
      difference: /^Pod other (spec\.nodeName\n.*"NS-rank\d"$|status\.conditions\.Ready\.lastTransitionTime\n)/,
      steps: /"do":"patch","kind":"DaemonSet","target":"web","body":\{"spec":\{"template"/,
    }),
    isFinal: true,
  },
  {
    reason: 'If two autoscalers have the same target, either of them may be the first to enforce its limits.',
    applies: matches({
      difference: /^HorizontalPodAutoscaler \w+ status\.lastScaleTime\n/,
      steps: /"name":"twin".*"do":"patch","kind":"Deployment"/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream leaves a budget's status stale when a pod's labels stop matching it.",
    applies: matches({
      difference: /^PodDisruptionBudget \w+ status\./,
      condition: (_, steps) => /"do":"patch","kind":"Pod".*"labels"/.test(steps.at(-1) ?? ''),
    }),
    isFinal: true,
  },
  {
    reason: "Upstream leaves a CronJob's last schedule time unchanged if the Job for that time already exists.",
    applies: matches({
      difference: /^CronJob other status\.lastScheduleTime\n.*, Coxswain "\S+:00Z"$/,
      steps: /lastScheduleTime.*lastScheduleTime/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream's watches show the internalTrafficPolicy of an ExternalName Service, which its reads hide.",
    applies: matches({
      difference: /^Service missing spec\.internalTrafficPolicy\n/,
      steps: /"type":"ExternalName"/,
    }),
  },
  {
    reason: 'Upstream fails the scheduling of a pod if a request for all devices violates a constraint.',
    applies: matches({
      difference: /^Pod \w+ status\.conditions\.PodScheduled.*\n.*a claim constraint would not be satisfied/,
      steps: /"allocationMode":"All"/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream can try to schedule a pod before its second cache of claims has the pod's new claim.",
    applies: matches({
      difference: /(FailedScheduling|PodScheduled\.message)\n.*PreFilter plugin \S+VolumeBinding\S+ error getting PVC/,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream records a FailedScheduling event for a pod that is deleted while it is being scheduled.',
    applies: matches({
      difference: /^event missing Pod FailedScheduling\n.*(pod does not exist any more|skip schedule deleting pod)/,
    }),
  },
  {
    reason: 'Upstream records an event for a Service if the node of one of its pods has been deleted.',
    applies: matches({ difference: /^event missing Service FailedToUpdateEndpointSlices\n.*Node \S+ Not Found/ }),
  },
  {
    reason: "A Deployment's first new pod counts as progress only if a status without that pod was written before.",
    applies: matches({
      difference: /^Deployment other status\.conditions\.Progressing\.(message|reason)\n/,
      condition: (difference) =>
        /NewReplicaSetCreated|Created new replica set/.test(difference) &&
        /ReplicaSetUpdated|is progressing/.test(difference),
    }),
  },
  {
    reason: "While a Job waits to replace deleted pods, upstream's status has no active pods, and is rejected.",
    applies: matches({
      difference: /^Job other status\.terminating\n.*upstream 0, Coxswain 1$/,
      steps: /"do":"delete","kind":"Pod".*"do":"delete","kind":"Pod"/,
    }),
    isFinal: true,
  },
  {
    reason: 'A victim of preemption that is already terminating is left alone, as in 1.36.',
    applies: matches({
      difference: /^Pod missing status\.conditions\.DisruptionTarget\n.*"observedGeneration":2,"reason":"Preemption/,
    }),
    isFinal: true,
  },
  {
    reason: 'If a pod exceeds several quotas, upstream names one of them at random.',
    applies: matches({ difference: /exceeded quota: (\w+),.*, Coxswain .*exceeded quota: (?!\1,)/ }),
    isFinal: true,
  },
  {
    reason: 'If several budgets select a pod, upstream updates only one of them at once, and records an event.',
    applies: matches({ difference: /^event missing Pod MultiplePodDisruptionBudgets\n/ }),
    isFinal: true,
  },
  {
    reason: "If a pod without an owner had the name of a StatefulSet's replica, upstream waits for its back-off.",
    applies: matches({
      difference: /^Pod extra\nPod\/web-\d:/,
      steps: /"kind":"StatefulSet".*"do":"patch","kind":"Pod"[^}]*"app":"other".*"do":"delete","kind":"Pod"/,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream drops the generateName of a mirrored EndpointSlice when it updates the slice.',
    applies: matches({
      difference: /^EndpointSlice extra metadata\.generateName\n/,
      steps: /"kind":"Endpoints"/,
    }),
  },
  {
    reason: 'Upstream records an update of a pod when it changes only the owners of its claims.',
    applies: matches({
      difference: /^event missing StatefulSet SuccessfulUpdate\n/,
      steps: /"volumeClaimTemplates"/,
    }),
  },
  {
    reason: 'Upstream recreates the revisions of a StatefulSet that is being deleted in the foreground.',
    applies: matches({
      difference: /^ControllerRevision missing\n/,
      steps: /"do":"delete","kind":"StatefulSet","target":"web","options":\{"propagationPolicy":"Foreground"/,
    }),
  },
];

/** Returns the reason for a difference that is kept on purpose. `steps` are those that have been played. */
export function knownCause({ signature, detail }: Difference, steps: readonly HistoryStep[]): KnownCause | undefined {
  const stepTexts = steps.map((step) => JSON.stringify(step));
  return findKnown(knownCauses, { difference: `${signature}\n${detail}`, steps: stepTexts, upstream: '' });
}
