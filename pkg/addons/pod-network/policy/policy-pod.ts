import type { Labels } from '../../../api/selectors/label-selector.ts';
import { jsonText } from '../../../base/json-text.ts';
import type { Container, Pod } from '../../../generated/types/core-v1.ts';

export type Protocol = 'TCP' | 'UDP' | 'SCTP';

export interface NamedPort {
  readonly name: string;
  readonly protocol: Protocol;
  readonly port: number;
}

/** The policy-relevant fields of a pod that has its own address. */
export interface PolicyPod {
  /** NAMESPACE/NAME */
  readonly key: string;
  readonly uid: string;
  readonly namespace: string;
  readonly labels: Labels;
  /** Equal for pods of one namespace with the same labels. */
  readonly groupKey: string;
  readonly nodeName: string | undefined;
  readonly addresses: readonly string[];
  readonly ports: readonly NamedPort[];
}

/**
 * Returns undefined for a pod that policies do not apply to: a host network pod, or a terminated pod, whose address may
 * have been reassigned.
 */
export function policyPod(pod: Pod): PolicyPod | undefined {
  const { metadata, spec, status } = pod;
  if (spec.hostNetwork === true || status?.phase === 'Succeeded' || status?.phase === 'Failed') return undefined;
  const { namespace = '', labels = {} } = metadata;
  const listening = [
    ...spec.containers,
    ...(spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always'),
  ];
  const ips = status?.podIPs?.map(({ ip }) => ip) ?? (status?.podIP === undefined ? [] : [status.podIP]);
  return {
    key: `${namespace}/${metadata.name}`,
    uid: metadata.uid ?? '',
    namespace,
    labels,
    groupKey: jsonText([namespace, Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1))]),
    nodeName: spec.nodeName,
    addresses: ips.filter((ip) => ip !== undefined && ip !== ''),
    ports: listening.flatMap(({ ports = [] }) =>
      ports.flatMap(({ name, protocol = 'TCP', containerPort }) =>
        name === undefined || name === '' ? [] : [{ name, protocol, port: containerPort }],
      ),
    ),
  };
}

/** Keeps only the fields that `policyPod` reads, because each node caches all pods of the cluster. */
export function slimPod({ apiVersion, kind, metadata, spec, status }: Pod): Pod {
  const { name, namespace, uid, resourceVersion, labels } = metadata;
  const withPorts = (containers: readonly Container[] = []): readonly Container[] =>
    containers
      .filter(({ ports = [] }) => ports.some((port) => port.name !== undefined))
      .map((container) => ({ name: container.name, restartPolicy: container.restartPolicy, ports: container.ports }));
  return {
    apiVersion,
    kind,
    metadata: { name, namespace, uid, resourceVersion, labels },
    spec: {
      nodeName: spec.nodeName,
      hostNetwork: spec.hostNetwork,
      containers: withPorts(spec.containers),
      initContainers: withPorts(spec.initContainers),
    },
    status: { phase: status?.phase, podIP: status?.podIP, podIPs: status?.podIPs },
  };
}
