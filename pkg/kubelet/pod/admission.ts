import { hostPorts, portsCollide } from '../../api/host-ports.ts';
import { isCriticalPod, isStaticPod } from '../../api/pod.ts';
import { quantityToInteger, quantityToMilli } from '../../api/quantity.ts';
import { podRequests, qosClass } from '../../api/resources.ts';
import { fitsNode } from '../../api/selectors/node-affinity.ts';
import { findUntoleratedTaint } from '../../api/tolerations.ts';
import type { Node, NodeFeatures, Pod, PodStatus, Taint } from '../../generated/types/core-v1.ts';
import { formatTime } from '../../api/meta/time.ts';
import { appArmorAnnotationPrefix } from './security.ts';
import { sysctlProblem } from './sysctls.ts';
import { observedGeneration } from '../contracts/labels.ts';

/** The node's properties for admission. */
export interface AdmittingNode {
  readonly metadata: Node['metadata'];
  readonly taints: readonly Taint[];
  readonly allocatable: Readonly<Record<string, string>>;
  readonly features: NodeFeatures | undefined;
  readonly allowedUnsafeSysctls: readonly string[];
  /** Whether the kernel can enforce AppArmor profiles. */
  readonly appArmor: boolean;
}

export interface PodRejection {
  readonly reason: string;
  readonly message: string;
}

/** A resource that the node has too little of. CPU is in millicores, everything else in whole units. */
export interface Shortage {
  readonly resource: string;
  readonly requested: number;
  readonly used: number;
  readonly capacity: number;
}

/**
 * The final check before a pod runs, since the scheduler may have used stale data or the pod was bound manually.
 * Returns the first rejection in upstream's order, or undefined. Resources are not checked for critical pods, which
 * preempt others.
 */
export function admitPod(pod: Pod, others: readonly Pod[], node: AdmittingNode): PodRejection | undefined {
  const sysctls = sysctlProblem(pod, node.allowedUnsafeSysctls);
  if (sysctls !== undefined) return { reason: 'SysctlForbidden', message: sysctls };
  const { spec, metadata } = pod;
  if ((metadata.labels?.['kubernetes.io/os'] ?? 'linux') !== 'linux') {
    return {
      reason: 'PodOSSelectorNodeLabelDoesNotMatch',
      message: "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label",
    };
  }
  if (spec.os !== undefined && spec.os.name !== 'linux')
    return { reason: 'PodOSNotSupported', message: "Failed to admit pod as the OS field doesn't match node OS" };
  if (spec.securityContext?.supplementalGroupsPolicy === 'Strict' && node.features?.supplementalGroupsPolicy !== true) {
    return {
      reason: 'SupplementalGroupsPolicyNotSupported',
      message: 'SupplementalGroupsPolicy=Strict is not supported in this node',
    };
  }
  const unfit =
    (isCriticalPod(pod) ? undefined : outOf(shortages(pod, others, node.allocatable)[0])) ?? misfit(pod, others, node);
  if (unfit !== undefined || node.appArmor || !needsAppArmor(pod)) return unfit;
  return { reason: 'AppArmor', message: 'Cannot enforce AppArmor: AppArmor is not enabled on the host' };
}

function needsAppArmor({ metadata, spec }: Pod): boolean {
  const isAnnotated = Object.entries(metadata.annotations ?? {}).some(
    ([key, value]) => key.startsWith(appArmorAnnotationPrefix) && value !== 'unconfined',
  );
  if (isAnnotated) return true;
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  return [spec, ...containers].some(({ securityContext }) => {
    const type = securityContext?.appArmorProfile?.type;
    return type !== undefined && type !== 'Unconfined';
  });
}

function misfit(pod: Pod, others: readonly Pod[], node: AdmittingNode): PodRejection | undefined {
  const failed = (predicate: string, why: string): PodRejection => ({
    reason: predicate,
    message: `Predicate ${predicate} failed: ${why}`,
  });
  if (!fitsNode(pod.spec, node)) return failed('NodeAffinity', "node(s) didn't match Pod's node affinity/selector");
  const taken = others.flatMap(hostPorts);
  if (hostPorts(pod).some((wanted) => taken.some((port) => portsCollide(wanted, port)))) {
    return failed('NodePorts', "node(s) didn't have free ports for the requested pod ports");
  }
  if (!isStaticPod(pod) && findUntoleratedTaint(node.taints, pod.spec.tolerations, ['NoExecute']) !== undefined) {
    return failed('TaintToleration', "node(s) had taints that the pod didn't tolerate");
  }
  return undefined;
}

function outOf(shortage: Shortage | undefined): PodRejection | undefined {
  if (shortage === undefined) return undefined;
  const { resource, requested, used, capacity } = shortage;
  return {
    reason: `OutOf${resource}`,
    message: `Node didn't have enough resource: ${resource}, requested: ${requested}, used: ${used}, capacity: ${capacity}`,
  };
}

/**
 * Returns every resource that the node has too little of for the pod. Extended resources are ignored if they are unknown,
 * or if a DRA driver provides them: the node may still list them with 0, from a device plugin that was removed.
 */
export function shortages(
  pod: Pod,
  others: readonly Pod[],
  allocatable: Readonly<Record<string, string>>,
): readonly Shortage[] {
  const capacities = { ...allocatable, pods: allocatable['pods'] ?? '110' };
  const used = others.map(requestedAmounts);
  const claimed = pod.status?.extendedResourceClaimStatus?.requestMappings ?? [];
  return [...requestedAmounts(pod)]
    .sort(([left], [right]) => rank(left) - rank(right))
    .flatMap(([resource, requested]) => {
      const isKnown = Object.hasOwn(capacities, resource) || resource.startsWith('hugepages-');
      if (requested === 0 || !isKnown || claimed.some(({ resourceName }) => resourceName === resource)) return [];
      const capacity = amount(resource, (capacities as Readonly<Record<string, string>>)[resource]);
      const taken = used.reduce((sum, amounts) => sum + (amounts.get(resource) ?? 0), 0);
      return taken + requested > capacity ? [{ resource, requested, used: taken, capacity }] : [];
    });
}

/** Returns the pod's requests, including one pod slot. */
export function requestedAmounts(pod: Pod): ReadonlyMap<string, number> {
  const requests = Object.entries(podRequests(pod)).map(([name, quantity]) => [name, amount(name, quantity)] as const);
  return new Map([['pods', 1], ...requests]);
}

function rank(resource: string): number {
  const place = ['pods', 'cpu', 'memory', 'ephemeral-storage'].indexOf(resource);
  return place < 0 ? 4 : place;
}

/** Returns CPU in millicores and everything else in whole units. */
function amount(resource: string, quantity = '0'): number {
  return Number(resource === 'cpu' ? quantityToMilli(quantity) : quantityToInteger(quantity));
}

/** Returns the status of a rejected pod. It lists no containers, since none was created. */
export function rejectedStatus(pod: Pod, rejection: PodRejection, nowMs: number): PodStatus {
  return {
    ...observedGeneration(pod),
    phase: 'Failed',
    reason: rejection.reason,
    message: `Pod was rejected: ${rejection.message}`,
    startTime: pod.status?.startTime ?? formatTime(nowMs),
    qosClass: qosClass(pod),
  };
}
