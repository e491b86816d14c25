import { checkLabelKey } from '../../api/names.ts';
import { isZeroQuantity, quantityToInteger, quantityToMilli } from '../../api/quantity.ts';
import { quoteAsGo } from '../../api/text.ts';
import type { Container, ObjectFieldSelector, Pod, ResourceFieldSelector } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podName, podNamespace } from '../contracts/labels.ts';
import { sortPodIps } from './pod-ips.ts';

/** Values for fieldRef that are known only on the node. */
export interface NodeFacts {
  readonly nodeName: string;
  readonly hostIps: readonly string[];
  readonly podIps: readonly string[];
  /** Node allocatable in whole numbers, used for containers without limits. */
  readonly allocatable: Readonly<Record<string, string>>;
}

const subscripted = /^([^[]+)\['(.*)'\]$/s;

/** Returns a field of the pod, for env and downwardAPI volumes. */
export function podFieldValue(pod: Pod, selector: ObjectFieldSelector, facts: NodeFacts): string {
  const path = selector.fieldPath;
  const [, base, key = ''] = subscripted.exec(path) ?? [];
  if (base !== undefined) return keyValue(pod, path, base, key);
  const podIps = pod.spec.hostNetwork === true ? facts.hostIps : sortPodIps(facts.podIps, facts.hostIps);
  switch (path) {
    case 'metadata.name':
      return podName(pod);
    case 'metadata.namespace':
      return podNamespace(pod);
    case 'metadata.uid':
      return pod.metadata.uid ?? '';
    case 'metadata.labels':
      return formatMap(pod.metadata.labels);
    case 'metadata.annotations':
      return formatMap(pod.metadata.annotations);
    case 'spec.nodeName':
    case 'spec.host':
      return facts.nodeName;
    case 'spec.serviceAccountName':
      return pod.spec.serviceAccountName ?? '';
    case 'status.hostIP':
      return facts.hostIps[0] ?? '';
    case 'status.hostIPs':
      return facts.hostIps.join(',');
    case 'status.podIP':
      return podIps[0] ?? '';
    case 'status.podIPs':
      return podIps.join(',');
    default:
      throw new KubeletError('configError', `unsupported fieldPath: ${path}`);
  }
}

function keyValue({ metadata }: Pod, path: string, base: string, key: string): string {
  const maps = new Map([
    ['metadata.labels', metadata.labels],
    ['metadata.annotations', metadata.annotations],
  ]);
  if (!maps.has(base)) throw new KubeletError('configError', `fieldPath ${quoteAsGo(path)} does not support subscript`);
  const faults = checkLabelKey(base === 'metadata.annotations' ? key.toLowerCase() : key);
  if (faults.length > 0) throw new KubeletError('configError', `invalid key subscript in ${path}: ${faults.join(';')}`);
  return Object.entries(maps.get(base) ?? {}).find(([name]) => name === key)?.[1] ?? '';
}

/** Formats key="value" lines, sorted by key. */
function formatMap(map: Readonly<Record<string, string>> | undefined): string {
  return Object.entries(map ?? {})
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}=${quoteAsGo(value)}`)
    .join('\n');
}

const countable = /^(limits|requests)\.(cpu|memory|ephemeral-storage|hugepages-.*)$/;

const limitedByNode: ReadonlySet<string> = new Set(['cpu', 'memory', 'ephemeral-storage']);

/**
 * Returns a container's effective limit: its own, the pod's, or node allocatable. Zero means no limit. Huge pages are
 * available only if requested.
 */
function limitOf(pod: Pod, container: Container, resource: string, { allocatable }: NodeFacts): string | undefined {
  const own = container.resources?.limits?.[resource];
  const whole = resource === 'cpu' || resource === 'memory' ? pod.spec.resources?.limits?.[resource] : undefined;
  const given = [own, whole].find((amount) => amount !== undefined && !isZeroQuantity(amount));
  return given ?? (limitedByNode.has(resource) ? allocatable[resource] : undefined);
}

/** Returns a container's request or limit, divided by the divisor and rounded up. */
export function resourceValue(
  pod: Pod,
  selector: ResourceFieldSelector,
  own: Container | undefined,
  facts: NodeFacts,
): string {
  const { containerName: name = '' } = selector;
  const container =
    name === '' ? own : [...(pod.spec.initContainers ?? []), ...pod.spec.containers].find((one) => one.name === name);
  if (container === undefined) throw new KubeletError('configError', `container ${name} not found`);
  const [, kind, resource = ''] = countable.exec(selector.resource) ?? [];
  const divisor =
    selector.divisor === undefined || selector.divisor === '0' || selector.divisor === '' ? '1' : selector.divisor;
  if (kind === undefined)
    throw new KubeletError('configError', `unsupported container resource : ${selector.resource}`);
  const amount =
    kind === 'limits' ? limitOf(pod, container, resource, facts) : container.resources?.requests?.[resource];
  const units = resource === 'cpu' ? quantityToMilli : quantityToInteger;
  const by = units(divisor);
  return String((units(amount ?? '0') + by - 1n) / by);
}
