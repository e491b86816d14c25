import { findKnown, type KnownDifference } from '../../known-difference.ts';
import type { Difference } from '../compare.ts';
import { lastOf, matches, sidesOf, type ObservedDifference } from '../difference-patterns.ts';
import type { HistoryStep } from './history.ts';

export interface KnownCause extends KnownDifference<ObservedDifference> {
  /** The control planes part here. The other differences of the step are consequences, and the history ends. */
  readonly isFinal?: true;
}

/**
 * A foreground deletion checks the dependents of all levels concurrently. So whether an object with several owners sees
 * one of them waiting is a matter of timing, unless it blocks the very object that was deleted.
 */
function isRaceOfForegroundDeletion(difference: string, steps: readonly string[]): boolean {
  const target = /"do":"delete".*"target":"([^"]+)".*"Foreground"/.exec(lastOf(steps))?.[1];
  if (target === undefined) return false;
  const blocksTarget = new RegExp(`"blockOwnerDeletion":true[^}]*"name":"${target.replace('$ns', 'NS')}"`);
  const { upstream, coxswain } = sidesOf(difference);
  return blocksTarget.test(upstream) === blocksTarget.test(coxswain);
}

/** Compares the sides' numbers of changes with each other, because the numbers depend on the speed of the host. */
function isOnlyUpstreamRestless(difference: string): boolean {
  const [, upstream, coxswain] = /(\d+) changes upstream, and (\d{2,3}) in Coxswain/.exec(difference) ?? [];
  return Number(upstream) > 5 * Number(coxswain);
}

/** Reports whether the last step scaled a workload, and Coxswain's value is the new number of replicas. */
function hasNewScale(difference: string, steps: readonly string[]): boolean {
  const replicas = /"body":\{"spec":\{"replicas":(\d+)\}/.exec(lastOf(steps))?.[1];
  return replicas !== undefined && difference.endsWith(`, Coxswain ${replicas}`);
}

/** Reports whether Coxswain's claim has the owner that the last step, a scale-up or a new policy, asks for. */
function followsLatestRetentionChange(difference: string, steps: readonly string[]): boolean {
  const step = lastOf(steps);
  const { upstream, coxswain } = sidesOf(difference);
  const whenDeleted = /"do":"patch".*"whenDeleted":"(\w+)"/.exec(step)?.[1];
  if (whenDeleted !== undefined) {
    const isOwnedBySet = (owners: string): boolean => owners.includes('"kind":"StatefulSet"');
    return isOwnedBySet(coxswain) === (whenDeleted === 'Delete') && isOwnedBySet(upstream) !== isOwnedBySet(coxswain);
  }
  const ordinal = Number(/data-web-(\d+)/.exec(difference)?.[1]);
  const replicas = Number(/"body":\{"spec":\{"replicas":(\d+)/.exec(step)?.[1]);
  return ordinal < replicas && upstream.includes('"kind":"Pod"') && !coxswain.includes('"kind":"Pod"');
}

/** Reports whether the driver has not acted since the creation of the pod that a Multi-Attach error names. */
function isStillAttaching(difference: string, steps: readonly string[]): boolean {
  const name = /already used by pod\(s\) (\w+)/.exec(difference)?.[1];
  const createdAt = steps.findLastIndex((step) => step.includes(`"do":"create","kind":"Pod","name":"${name}"`));
  return createdAt > steps.findLastIndex((step) => step.includes('"do":"drive"'));
}

function hasFewerPodsInCoxswain(difference: string): boolean {
  const { upstream, coxswain } = sidesOf(difference);
  return coxswain.split('"targetRef"').length < upstream.split('"targetRef"').length;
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
      steps: /"name":"twin".*"do":"patch","kind":"(Deployment|StatefulSet|ReplicaSet)"/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream leaves a budget's status stale when a pod's labels stop matching it.",
    applies: matches({
      difference: /^PodDisruptionBudget \w+ status\./,
      lastStep: /"do":"patch","kind":"Pod".*"labels"/,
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
    reason: "While a Job waits to replace deleted pods, upstream's status has no active pods, and can be rejected.",
    applies: matches({
      difference: /^Job (other status\.terminating\n.*upstream 0, Coxswain 1$|extra status\.active\n)/,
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
    reason: 'If several quotas reject a pod, upstream names one of them at random.',
    applies: matches({
      difference: /(?:exceeded|failed) quota: (\w+)[,:].*, Coxswain .*(?:exceeded|failed) quota: (?!\1[,:])/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream's cache keeps a claim that it generated after its deletion, so it generates no new one.",
    applies: matches({
      difference: /^ResourceClaim extra\nResourceClaim\/p\d-gpu-/,
      lastStep: /"do":"delete","kind":"ResourceClaim"/,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream keeps reserving a shared claim for a pod that has terminated, and releasing it again.',
    applies: matches({
      difference: /^never settles\n/,
      condition: isOnlyUpstreamRestless,
      steps: /^(?=.*"resourceClaimName".*"resourceClaimName").*"phase":"(Succeeded|Failed)"/,
    }),
    isFinal: true,
  },
  {
    reason: 'On both sides, a foreground deletion checks an object concurrently with its other owners.',
    applies: matches({ difference: /^\w+ other metadata\.ownerReferences\n/, condition: isRaceOfForegroundDeletion }),
    isFinal: true,
  },
  {
    reason: "Upstream leaves a budget's status stale when a workload is scaled and none of its pods changes.",
    applies: matches({ difference: /^PodDisruptionBudget other status\.expectedPods\n/, condition: hasNewScale }),
    isFinal: true,
  },
  {
    reason: "Upstream updates the owners of a StatefulSet's claims only below the first unhealthy replica.",
    applies: matches({
      difference: /^PersistentVolumeClaim \w+ metadata\.ownerReferences\n/,
      condition: followsLatestRetentionChange,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream records the success of an attachment only for the pods that waited when it began.',
    applies: matches({
      difference: /^event extra Pod SuccessfulAttachVolume\n/,
      steps: /"claimName":"(\w+)".*"claimName":"\1"/,
    }),
  },
  {
    reason: 'Upstream waits for an attachment to succeed or time out before it deletes it.',
    applies: matches({
      difference: /^VolumeAttachment missing\n.*"status":\{"attached":false\}/,
      lastStep: /"do":"delete","kind":"Pod"/,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream reports a Multi-Attach error only when the attachment to the first node has succeeded.',
    applies: matches({
      difference: /^event extra Pod FailedAttachVolume\n.*Multi-Attach/,
      condition: isStillAttaching,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream reports at its next periodic sync that the volume which a claim names is being deleted.',
    applies: matches({ difference: /^event extra PersistentVolumeClaim VolumeMismatch\n.*is marked for deletion/ }),
  },
  {
    reason: 'Upstream leaves the endpoints stale when a pod terminates that was not ready.',
    applies: matches({
      difference: /^(Endpoints|EndpointSlice) \w+ (subsets|endpoints)/,
      steps: /"isReady":false/,
      lastStep: /"phase":"(Succeeded|Failed)"/,
      condition: hasFewerPodsInCoxswain,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream leaves the usage of a quota stale after a pod was admitted, and then not created.',
    applies: matches({
      difference: /^ResourceQuota other status\.used\./,
      steps: /"do":"create","kind":"Pod","name":"(\w+)".*"do":"create","kind":"Pod","name":"\1"/,
      lastStep: /"do":"patch","kind":"Pod"/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream can try to replace a pod before its quota's usage has dropped.",
    applies: matches({
      difference: /^event missing \w+ FailedCreate\n.*exceeded quota/,
      steps: /"phase":"(Succeeded|Failed)"/,
    }),
  },
  {
    reason: 'On both sides, the scheduler may or may not see that a claim is gone before it is created again.',
    applies: matches({
      difference: /(FailedScheduling|PodScheduled\.message)\n.*selectedNode annotation reset/,
      lastStep: /"do":"delete","kind":"PersistentVolumeClaim"/,
    }),
    isFinal: true,
  },
  {
    reason: "More events retry a pod in Coxswain, so an older pod's longer back-off can let a newer one go first.",
    applies: matches({
      difference: /^Pod extra spec\.nodeName\nPod\/web-\{v\d\}.*"NS-rank\d"$/,
      steps: /"podAntiAffinity".*"do":"patch","kind":"Deployment","target":"web","body":\{"spec":\{"template"/,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream records an event for a pod whose shared claim is being allocated for another pod.',
    applies: matches({ difference: /^event missing Pod FailedScheduling\n.*is in the process of being allocated/ }),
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
