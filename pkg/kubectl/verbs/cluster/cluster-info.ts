import type { Service } from '../../../generated/types/core-v1.ts';
import type { Call, Command } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { itemsOf } from '../../server/object.ts';

async function run({ flags, server, terminal }: Call): Promise<undefined> {
  if (flags.args[0] === 'dump')
    throw new Failure('error: this kubectl does not support cluster-info dump; use "kubectl get"');
  const address = terminal.serverAddress ?? 'this terminal';
  const lines = [`Kubernetes control plane is running at ${address}`];
  const { items } = await server.list(
    { kind: await server.kind('services'), namespace: 'kube-system' },
    { labelSelector: 'kubernetes.io/cluster-service=true' },
  );
  for (const { metadata, spec } of itemsOf<Service>({ items: items ?? [] })) {
    const [port] = spec.ports ?? [];
    const scheme = port?.name === 'https' || port?.port === 443 ? 'https:' : '';
    const path = `/api/v1/namespaces/${metadata.namespace}/services/${scheme}${metadata.name}:${port?.name ?? ''}/proxy`;
    const name = metadata.labels?.['kubernetes.io/name'] ?? metadata.name;
    lines.push(`${name} is running at ${address}${path}`);
  }
  terminal.out(
    `${lines.join('\n')}\n\nTo further debug and diagnose cluster problems, use 'kubectl cluster-info dump'.\n`,
  );
  return undefined;
}

export const clusterInfo: Command = { summary: 'Display cluster information', flags: {}, run };
