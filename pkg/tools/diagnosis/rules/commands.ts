import type { Container, ResourceRequirements } from '../../../generated/types/core-v1.ts';
import type { NetworkPolicy } from '../../../generated/types/networking-v1.ts';
import { partsOf, type ObjectId } from '../../history/change.ts';
import type { PodOwner } from '../model/owners.ts';
import type { Workload } from '../model/workloads.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { target, type PodOfWorkload } from './problem.ts';

/** Returns `kubectl describe` for any object. */
export function describeCommand(id: ObjectId): string | undefined {
  const { resource, namespace, name } = partsOf(id);
  return kubectlCommand({ verb: 'describe', operands: [`${resource}/${name}`], namespace });
}

export function logsCommand({ name, pod }: PodOfWorkload, container: string, previous = false): string | undefined {
  const flags = { container, previous: previous || undefined };
  return kubectlCommand({ verb: 'logs', operands: [name], flags, namespace: pod.metadata.namespace });
}

export const listCommand = (resources: string, namespace?: string): string | undefined =>
  kubectlCommand({ verb: 'get', operands: [resources], namespace });

/** Reports whether a change to the workload's pod template replaces its pods. */
export const rollsOut = ({ kind }: Workload): boolean => ['Deployment', 'StatefulSet', 'DaemonSet'].includes(kind);

export function patchTemplateCommand(workload: Workload, spec: object): string | undefined {
  if (!rollsOut(workload)) return undefined;
  const flags = { patch: JSON.stringify({ spec: { template: { spec } } }) };
  return kubectlCommand({ verb: 'patch', operands: [target(workload)], flags, namespace: workload.namespace });
}

export const restartCommand = (workload: Workload): string | undefined =>
  rollsOut(workload)
    ? kubectlCommand({ verb: 'rollout restart', operands: [target(workload)], namespace: workload.namespace })
    : undefined;

const dnsRule = { ports: ['UDP', 'TCP'].map((protocol) => ({ port: 53, protocol })) };

export function allowDnsCommand(policy: NetworkPolicy | undefined): string | undefined {
  const operation = policy?.spec?.egress
    ? { path: '/spec/egress/-', value: dnsRule }
    : { path: '/spec/egress', value: [dnsRule] };
  return kubectlCommand({
    verb: 'patch networkpolicy',
    operands: [policy?.metadata.name ?? ''],
    flags: { type: 'json', patch: JSON.stringify([{ op: 'add', ...operation }]) },
    namespace: policy?.metadata.namespace,
  });
}

/** The requests and limits to set on one container. Its other amounts stay as they are. */
export interface ResourceChange {
  readonly name: string;
  readonly resources: Pick<ResourceRequirements, 'requests' | 'limits'>;
}

const changesFor = (
  containers: readonly Container[] = [],
  changes: readonly ResourceChange[],
): readonly ResourceChange[] => changes.filter((change) => containers.some(({ name }) => name === change.name));

const amountsFlag = (amounts: ResourceRequirements['requests']): string | undefined =>
  amounts &&
  Object.entries(amounts)
    .map((entry) => entry.join('='))
    .join();

/** Returns undefined unless the workload's template has all of the containers. A webhook may have added some. */
export function setResourcesCommand(workload: Workload, changes: readonly ResourceChange[]): string | undefined {
  const template = (workload.object as PodOwner | undefined)?.spec?.template?.spec;
  const containers = changesFor(template?.containers, changes);
  const initContainers = changesFor(template?.initContainers, changes);
  const [first] = changes;
  if (!rollsOut(workload) || first === undefined) return undefined;
  if (containers.length + initContainers.length < changes.length) return undefined;
  // `set resources` takes one set of amounts, and not every version of kubectl applies it to init containers.
  if (changes.length > 1 || initContainers.length > 0) {
    return patchTemplateCommand(workload, {
      ...(initContainers.length > 0 && { initContainers }),
      ...(containers.length > 0 && { containers }),
    });
  }
  const { requests, limits } = first.resources;
  const flags = { containers: first.name, requests: amountsFlag(requests), limits: amountsFlag(limits) };
  return kubectlCommand({ verb: 'set resources', operands: [target(workload)], flags, namespace: workload.namespace });
}

/** Resizes a pod in place. Returns undefined for init containers, which not every API server can resize. */
export function resizeCommand({ name, pod }: PodOfWorkload, changes: readonly ResourceChange[]): string | undefined {
  if (changes.length === 0 || changesFor(pod.spec.containers, changes).length < changes.length) return undefined;
  const flags = { subresource: 'resize', patch: JSON.stringify({ spec: { containers: changes } }) };
  return kubectlCommand({ verb: 'patch pod', operands: [name], flags, namespace: pod.metadata.namespace });
}
