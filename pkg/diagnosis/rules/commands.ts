import type { NetworkPolicy } from '../../generated/types/networking-v1.ts';
import { partsOf, type ObjectId } from '../../history/change.ts';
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

export function setResourcesCommand(workload: Workload, flags: Readonly<Record<string, string>>): string | undefined {
  if (!rollsOut(workload)) return undefined;
  return kubectlCommand({ verb: 'set resources', operands: [target(workload)], flags, namespace: workload.namespace });
}
