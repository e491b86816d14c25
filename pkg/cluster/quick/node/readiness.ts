import { sleep, type Clock } from '../../../base/clock.ts';
import type { ApiClient } from '../../../client/api-client.ts';

export interface ReadinessChecks {
  readonly client: ApiClient;
  readonly clock: Clock;
  readonly nodeName: string;
  readonly dnsReadyUrl: string;
}

interface NodeStatus {
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}

const pollMs = 20;

/** Resolves when a new pod would get a node, a service account, networking and DNS. */
export async function waitUntilUsable(
  { client, clock, nodeName, dnsReadyUrl }: ReadinessChecks,
  signal: AbortSignal,
): Promise<void> {
  const exists = (path: string): Promise<boolean> =>
    client.raw('GET', path).then(
      () => true,
      () => false,
    );
  const checks: readonly (() => Promise<boolean>)[] = [
    () => exists('/api/v1/namespaces/default/serviceaccounts/default'),
    () => exists('/api/v1/namespaces/default/configmaps/kube-root-ca.crt'),
    async () => {
      const node = await client.raw<NodeStatus>('GET', `/api/v1/nodes/${nodeName}`).catch(() => undefined);
      return node?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;
    },
    () =>
      fetch(dnsReadyUrl).then(
        ({ ok }) => ok,
        () => false,
      ),
  ];
  for (const holds of checks) while (!(await holds())) await sleep(clock, pollMs, { signal });
}
