import { findKnown, type KnownDifference } from '../../known-difference.ts';
import type { Difference } from '../compare.ts';
import {
  anyOf,
  matches,
  nothing,
  onEitherSide,
  type AnswerTexts,
  type ObservedDifference,
} from '../difference-patterns.ts';
import type { HistoryStep } from './history.ts';
import {
  differsByTaintedNodes,
  followsLatestRetentionChange,
  hasFewerPodsInCoxswain,
  hasLostPods,
  hasNewScale,
  isLowerInCoxswain,
  isOnlyUpstreamRestless,
  isRaceOfForegroundDeletion,
  isStillAttaching,
  isWithinParallelism,
} from './known-conditions.ts';

export interface KnownCause extends KnownDifference<ObservedDifference> {
  /** The control planes part here. The other differences of the step are consequences, and the history ends. */
  readonly isFinal?: true;
}

const count = /^\d+$/;
const time = /^"(TIME|\d{4}-\S+Z)"$/;
const equalNode = /^"NS-rank\d"$/;
const owners = /^\[\{"apiVersion":.*"uid":"[^"]*"\}\]$/;
const noFittingNode = /0\/N nodes are available: /;
const conditionStatus = /^"(True|False)"$/;
const namespaceProgress = anyOf(
  conditionStatus,
  /"(Content(Deleted|Removed|HasNoFinalizers)|Some(Resources|Finalizers)Remain)"/,
  /^"(All content|Some resources are remaining|Some content in the namespace has finalizers)/,
);

export const knownCauses: readonly KnownCause[] = [
  {
    reason: "Upstream leaves an endpoint's zone stale when its node is relabelled.",
    applies: matches({
      difference: /^EndpointSlice \w+ endpoints\.(zone|hints)/,
      ...onEitherSide(nothing, /^([[\]{},:]|"(forZones|forNodes|name|NS-[zn]\d)")+$/),
      steps: /"do":"patch","kind":"Node"[^}]*topology\.kubernetes\.io\/zone/,
    }),
  },
  {
    reason: 'A terminating namespace reports its remaining pods as content. Upstream reports a failure, or nothing.',
    applies: matches({
      difference: /^Namespace other status\.conditions\.Namespace(Content|Finalizers|DeletionContent)/,
      upstream: anyOf(namespaceProgress, /^"(ContentDeletionFailed"|Failed to delete all resource types)/),
      coxswain: namespaceProgress,
      steps: /"terminationGracePeriodSeconds"/,
    }),
  },
  {
    reason: "Upstream leaves a DaemonSet's status stale when a node gains or loses a NoSchedule taint.",
    applies: matches({
      difference: /^DaemonSet \w+ status\.\w*([nN]umber|Scheduled)/,
      ...onEitherSide(nothing, count),
      condition: differsByTaintedNodes,
      steps: /"taints":\[\{"key":"a","effect":"NoSchedule"/,
    }),
  },
  {
    reason: "Upstream updates a DaemonSet's nodes in random order, which shows once the nodes or their pods differ.",
    applies: matches({
      difference: /^Pod other (spec\.nodeName|status\.conditions\.Ready\.lastTransitionTime)\n/,
      ...onEitherSide(equalNode, time),
      steps: /"do":"patch","kind":"DaemonSet","target":"web","body":\{"spec":\{"template"/,
    }),
    isFinal: true,
  },
  {
    reason: 'If two autoscalers have the same target, either of them may be the first to enforce its limits.',
    applies: matches({
      difference: /^HorizontalPodAutoscaler \w+ status\.lastScaleTime\n/,
      ...onEitherSide(nothing, time),
      steps: /"name":"twin".*"do":"patch","kind":"(Deployment|StatefulSet|ReplicaSet)"/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream leaves a budget's status stale when a pod's labels stop matching it.",
    applies: matches({
      difference: /^PodDisruptionBudget other status\.(expectedPods|currentHealthy)\n/,
      ...onEitherSide(count),
      condition: hasLostPods,
      lastStep: /"do":"patch","kind":"Pod".*"labels"/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream leaves a CronJob's last schedule time unchanged if the Job for that time already exists.",
    applies: matches({
      difference: /^CronJob other status\.lastScheduleTime\n/,
      upstream: time,
      coxswain: /^"\d{4}-\S+:00Z"$/,
      condition: ({ upstream, coxswain }) => upstream < coxswain,
      steps: /lastScheduleTime.*lastScheduleTime/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream's watches show the internalTrafficPolicy of an ExternalName Service, which its reads hide.",
    applies: matches({
      difference: /^Service missing spec\.internalTrafficPolicy\n/,
      upstream: /^"(Cluster|Local)"$/,
      coxswain: nothing,
      steps: /"type":"ExternalName"/,
    }),
  },
  {
    reason: 'Upstream fails the scheduling of a pod if a request for all devices violates a constraint.',
    applies: matches({
      difference: /^(Pod \w+ status\.conditions\.PodScheduled|event missing Pod FailedScheduling\n)/,
      upstream: /a claim constraint would not be satisfied/,
      coxswain: anyOf(nothing, noFittingNode),
      steps: /"allocationMode":"All"/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream can try to schedule a pod before its second cache of claims has the pod's new claim.",
    applies: matches({
      difference: /(FailedScheduling|PodScheduled\.message)\n/,
      upstream: /PreFilter plugin \S+VolumeBinding\S+ error getting PVC/,
      coxswain: anyOf(nothing, noFittingNode),
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream records a FailedScheduling event for a pod that is deleted while it is being scheduled.',
    applies: matches({
      difference: /^event missing Pod FailedScheduling\n/,
      upstream: /pod does not exist any more|skip schedule deleting pod/,
      coxswain: nothing,
    }),
  },
  {
    reason: 'Upstream records an event for a Service if the node of one of its pods has been deleted.',
    applies: matches({
      difference: /^event missing Service FailedToUpdateEndpointSlices\n/,
      upstream: /Node \S+ Not Found/,
      coxswain: nothing,
    }),
  },
  {
    reason: "A Deployment's first new pod counts as progress only if a status without that pod was written before.",
    applies: matches({
      difference: /^Deployment other status\.conditions\.Progressing\.(message|reason)\n/,
      ...onEitherSide(
        /^"(NewReplicaSetCreated|ReplicaSetUpdated)"$/,
        /^"(Created new replica set \S+|ReplicaSet \S+ is progressing\.)"$/,
      ),
      condition: ({ difference }) =>
        /NewReplicaSetCreated|Created new replica set/.test(difference) &&
        /ReplicaSetUpdated|is progressing/.test(difference),
    }),
  },
  {
    reason: "While a Job waits to replace deleted pods, upstream's status has no active pods, and can be rejected.",
    applies: matches({
      difference: /^Job (other status\.terminating\n.*upstream 0, Coxswain 1$|extra status\.active\n)/,
      upstream: /^(nothing|0)$/,
      coxswain: count,
      condition: isWithinParallelism,
      steps: /"do":"delete","kind":"Pod".*"do":"delete","kind":"Pod"/,
    }),
    isFinal: true,
  },
  {
    reason: 'A victim of preemption that is already terminating is left alone, as in 1.36.',
    applies: matches({
      difference: /^Pod missing status\.conditions\.DisruptionTarget\n/,
      upstream: /"observedGeneration":2,"reason":"Preemption/,
      coxswain: nothing,
    }),
    isFinal: true,
  },
  {
    reason: 'If several quotas reject a pod, upstream names one of them at random.',
    applies: matches({
      difference: /(?:exceeded|failed) quota: (\w+)[,:].*, Coxswain .*(?:exceeded|failed) quota: (?!\1[,:])/,
      ...onEitherSide(/is forbidden: (exceeded|failed) quota: \w+[,:]/),
    }),
    isFinal: true,
  },
  {
    reason: "Upstream's cache keeps a claim that it generated after its deletion, so it generates no new one.",
    applies: matches({
      difference: /^ResourceClaim extra\nResourceClaim\/p\d-gpu-/,
      upstream: nothing,
      coxswain: /"generateName":"p\d-gpu-"/,
      lastStep: /"do":"delete","kind":"ResourceClaim"/,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream keeps reserving a shared claim for a pod that has terminated, and releasing it again.',
    applies: matches({
      difference: /^never settles\n/,
      upstream: count,
      coxswain: /^\d{2,3}$/,
      condition: isOnlyUpstreamRestless,
      steps: /^(?=.*"resourceClaimName".*"resourceClaimName").*"phase":"(Succeeded|Failed)"/,
    }),
    isFinal: true,
  },
  {
    reason: 'On both sides, a foreground deletion checks an object concurrently with its other owners.',
    applies: matches({
      difference: /^\w+ other metadata\.ownerReferences\n/,
      ...onEitherSide(owners),
      condition: isRaceOfForegroundDeletion,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream leaves a budget's status stale when a workload is scaled and none of its pods changes.",
    applies: matches({
      difference: /^PodDisruptionBudget other status\.expectedPods\n/,
      ...onEitherSide(count),
      condition: hasNewScale,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream updates the owners of a StatefulSet's claims only below the first unhealthy replica.",
    applies: matches({
      difference: /^PersistentVolumeClaim \w+ metadata\.ownerReferences\n/,
      ...onEitherSide(nothing, owners),
      condition: followsLatestRetentionChange,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream records the success of an attachment only for the pods that waited when it began.',
    applies: matches({
      difference: /^event extra Pod SuccessfulAttachVolume\n/,
      upstream: nothing,
      coxswain: /: AttachVolume\.Attach succeeded for volume /,
      steps: /"claimName":"(\w+)".*"claimName":"\1"/,
    }),
  },
  {
    reason: 'Upstream waits for an attachment to succeed or time out before it deletes it.',
    applies: matches({
      difference: /^VolumeAttachment missing\n/,
      upstream: /"status":\{"attached":false\}/,
      coxswain: nothing,
      lastStep: /"do":"delete","kind":"Pod"/,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream reports a Multi-Attach error only when the attachment to the first node has succeeded.',
    applies: matches({
      difference: /^event extra Pod FailedAttachVolume\n/,
      upstream: nothing,
      coxswain: /: Multi-Attach error for volume /,
      condition: isStillAttaching,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream reports at its next periodic sync that the volume which a claim names is being deleted.',
    applies: matches({
      difference: /^event extra PersistentVolumeClaim VolumeMismatch\n/,
      upstream: nothing,
      coxswain: /is marked for deletion/,
    }),
  },
  {
    reason: 'Upstream leaves the endpoints stale when a pod terminates that was not ready.',
    applies: matches({
      difference: /^(Endpoints|EndpointSlice) \w+ (subsets|endpoints)/,
      upstream: /"targetRef"/,
      coxswain: /^(nothing|null|\[\]|\[\{.*"targetRef".*\}\])$/,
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
      ...onEitherSide(/^"\d+(m|[KMG]i)?"$/),
      condition: isLowerInCoxswain,
      steps: /"do":"create","kind":"Pod","name":"(\w+)".*"do":"create","kind":"Pod","name":"\1"/,
      lastStep: /"do":"patch","kind":"Pod"/,
    }),
    isFinal: true,
  },
  {
    reason: "Upstream can try to replace a pod before its quota's usage has dropped.",
    applies: matches({
      difference: /^event missing \w+ FailedCreate\n/,
      upstream: /exceeded quota/,
      coxswain: nothing,
      steps: /"phase":"(Succeeded|Failed)"/,
    }),
  },
  {
    reason: 'On both sides, the scheduler may or may not see that a claim is gone before it is created again.',
    applies: matches({
      difference: /(FailedScheduling|PodScheduled\.message)\n.*selectedNode annotation reset/,
      ...onEitherSide(nothing, noFittingNode, /running PreBind plugin /),
      lastStep: /"do":"delete","kind":"PersistentVolumeClaim"/,
    }),
    isFinal: true,
  },
  {
    reason: "More events retry a pod in Coxswain, so an older pod's longer back-off can let a newer one go first.",
    applies: matches({
      difference: /^Pod extra spec\.nodeName\nPod\/web-\{v\d\}/,
      upstream: nothing,
      coxswain: equalNode,
      steps: /"podAntiAffinity".*"do":"patch","kind":"Deployment","target":"web","body":\{"spec":\{"template"/,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream records an event for a pod whose shared claim is being allocated for another pod.',
    applies: matches({
      difference: /^event missing Pod FailedScheduling\n/,
      upstream: /is in the process of being allocated/,
      coxswain: nothing,
    }),
  },
  {
    reason: 'If several budgets select a pod, upstream updates only one of them at once, and records an event.',
    applies: matches({
      difference: /^event missing Pod MultiplePodDisruptionBudgets\n/,
      upstream: /matches multiple PodDisruptionBudgets/,
      coxswain: nothing,
    }),
    isFinal: true,
  },
  {
    reason: "If a pod without an owner had the name of a StatefulSet's replica, upstream waits for its back-off.",
    applies: matches({
      difference: /^Pod extra\nPod\/web-\d:/,
      upstream: nothing,
      coxswain: /"controller":true,"kind":"StatefulSet"/,
      steps: /"kind":"StatefulSet".*"do":"patch","kind":"Pod"[^}]*"app":"other".*"do":"delete","kind":"Pod"/,
    }),
    isFinal: true,
  },
  {
    reason: 'Upstream drops the generateName of a mirrored EndpointSlice when it updates the slice.',
    applies: matches({
      difference: /^EndpointSlice extra metadata\.generateName\n/,
      upstream: nothing,
      coxswain: /^"[\w-]+-"$/,
      steps: /"kind":"Endpoints"/,
    }),
  },
  {
    reason: 'Upstream records an update of a pod when it changes only the owners of its claims.',
    applies: matches({
      difference: /^event missing StatefulSet SuccessfulUpdate\n/,
      upstream: /[uU]pdate Pod \S+ in StatefulSet \S+ successful/,
      coxswain: nothing,
      steps: /"volumeClaimTemplates"/,
    }),
  },
  {
    reason: 'Upstream recreates the revisions of a StatefulSet that is being deleted in the foreground.',
    applies: matches({
      difference: /^ControllerRevision missing\n/,
      upstream: /"controller":true,"kind":"StatefulSet"/,
      coxswain: nothing,
      steps: /"do":"delete","kind":"StatefulSet","target":"web","options":\{"propagationPolicy":"Foreground"/,
    }),
  },
];

/** Reads both answers from the texts of `compareStates`. */
function answerTexts({ signature, detail }: Difference): AnswerTexts {
  const onlyAnswer = detail.slice(detail.indexOf(': ') + 2);
  if (/^event missing |^\w+ missing$/.test(signature)) return { upstream: onlyAnswer, coxswain: 'nothing' };
  if (/^event extra |^\w+ extra$/.test(signature)) return { upstream: 'nothing', coxswain: onlyAnswer };
  const pattern = signature === 'never settles' ? /(\d+) changes upstream, and (\d+)/ : /upstream (.*), Coxswain (.*)/s;
  const [, upstream = '', coxswain = ''] = pattern.exec(detail) ?? [];
  return { upstream, coxswain };
}

export function observeInHistory(difference: Difference, steps: readonly string[]): ObservedDifference {
  return { difference: `${difference.signature}\n${difference.detail}`, steps, ...answerTexts(difference) };
}

/** Returns the reason for a difference that is kept on purpose. `steps` are those that have been played. */
export function knownCause(difference: Difference, steps: readonly HistoryStep[]): KnownCause | undefined {
  const stepTexts = steps.map((step) => JSON.stringify(step));
  return findKnown(knownCauses, observeInHistory(difference, stepTexts));
}
