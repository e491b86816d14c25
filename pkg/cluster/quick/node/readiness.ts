import { sleep, SystemClock } from '../../../base/clock.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import type { Node } from '../../../generated/types/core-v1.ts';
import { dnsReadyUrl } from './dns.ts';

const pollMs = 20;

/** Resolves when a new pod would get a node, a service account, networking and DNS. */
export async function waitUntilUsable(client: ApiClient, nodeName: string, signal: AbortSignal): Promise<void> {
  const exists = (path: string): Promise<boolean> =>
    client.raw('GET', path).then(
      () => true,
      () => false,
    );
  const checks: readonly (() => Promise<boolean>)[] = [
    () => exists('/api/v1/namespaces/default/serviceaccounts/default'),
    () => exists('/api/v1/namespaces/default/configmaps/kube-root-ca.crt'),
    async () => {
      const node = await client.raw<Node>('GET', `/api/v1/nodes/${nodeName}`).catch(() => undefined);
      return node?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;
    },
    () =>
      fetch(dnsReadyUrl).then(
        ({ ok }) => ok,
        () => false,
      ),
  ];
  for (const holds of checks) while (!(await holds())) await sleep(new SystemClock(), pollMs, { signal });
}
