import type { Difference } from '../compare.ts';
import type { KnownDifference } from '../known-differences.ts';
import type { HistoryStep } from './history.ts';

export interface KnownCause extends KnownDifference {
  /** The control planes part here. The other differences of the step are consequences, and the history ends. */
  readonly isFinal?: true;
}

const knownCauses: readonly KnownCause[] = [
  {
    reason: "Upstream leaves an endpoint's zone stale when its node is relabelled.",
    difference: /^EndpointSlice \w+ endpoints\.(zone|hints)/,
    steps: /"do":"patch","kind":"Node"[^}]*topology\.kubernetes\.io\/zone/,
  },
  {
    reason: 'A terminating namespace reports its remaining pods as content. Upstream reports a failure, or nothing.',
    difference: /^Namespace other status\.conditions\.Namespace(Content|Finalizers|DeletionContent)/,
    steps: /"terminationGracePeriodSeconds"/,
  },
  {
    reason: "Upstream leaves a DaemonSet's status stale when a node gains or loses a NoSchedule taint.",
    difference: /^DaemonSet \w+ status\.\w*([nN]umber|Scheduled)/,
    steps: /"taints":\[\{"key":"a","effect":"NoSchedule"/,
  },
  {
    reason: "Upstream updates a DaemonSet's nodes in random order, which shows once the nodes differ.",
    difference: /^Pod other spec\.(nodeName|affinity\S+matchFields\.values)\n.*"NS-rank\d", Coxswain "NS-rank\d"$/,
    steps: /"kind":"DaemonSet".*"do":"patch","kind":"Node"/,
  },
  {
    reason: "Upstream leaves a CronJob's last schedule time unchanged if the Job for that time already exists.",
    difference: /^CronJob other status\.lastScheduleTime\n.*, Coxswain "\S+:00Z"$/,
    steps: /lastScheduleTime.*lastScheduleTime/,
    isFinal: true,
  },
  {
    reason: "Upstream's watches show the internalTrafficPolicy of an ExternalName Service, which its reads hide.",
    difference: /^Service missing spec\.internalTrafficPolicy\n/,
    steps: /"type":"ExternalName"/,
  },
  {
    reason: 'Upstream fails the scheduling of a pod if a request for all devices violates a constraint.',
    difference: /^Pod \w+ status\.conditions\.PodScheduled.*\n.*a claim constraint would not be satisfied/,
    steps: /"allocationMode":"All"/,
    isFinal: true,
  },
  {
    reason: "Upstream can try to schedule a pod before its second cache of claims has the pod's ephemeral claim.",
    difference: /(FailedScheduling|PodScheduled\.message)\n.*PreFilter plugin \S+VolumeBinding\S+ error getting PVC/,
    steps: /"ephemeral"/,
    isFinal: true,
  },
  {
    reason: 'Upstream drops the generateName of a mirrored EndpointSlice when it updates the slice.',
    difference: /^EndpointSlice extra metadata\.generateName\n/,
    steps: /"kind":"Endpoints"/,
  },
  {
    reason: 'Upstream records an update of a pod when it changes only the owners of its claims.',
    difference: /^event missing StatefulSet SuccessfulUpdate\n/,
    steps: /"volumeClaimTemplates"/,
  },
  {
    reason: 'Upstream recreates the revisions of a StatefulSet that is being deleted in the foreground.',
    difference: /^ControllerRevision missing\n/,
    steps: /"do":"delete","kind":"StatefulSet","target":"web","options":\{"propagationPolicy":"Foreground"/,
  },
];

/** Returns the reason for a difference that is kept on purpose. `steps` are those that have been played. */
export function knownCause({ signature, detail }: Difference, steps: readonly HistoryStep[]): KnownCause | undefined {
  return knownCauses.find(
    (known) => known.difference.test(`${signature}\n${detail}`) && (known.steps?.test(JSON.stringify(steps)) ?? true),
  );
}
