import { findCondition } from '../../api/meta/conditions.ts';
import { sleep } from '../../base/clock.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { configMaps, nodes, serviceAccounts } from '../../client/resources.ts';
import { watchUntil } from '../../client/watch-until.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { sendRequest } from '../../kubeadm/connections/send-request.ts';
import { dnsReadyUrl } from './dns.ts';

const dnsPollMs = 20;
const dnsResponseMs = 15_000;

const exists = (): boolean => true;

function isNodeReady({ status }: Node): boolean {
  return findCondition(status?.conditions, 'Ready')?.status === 'True';
}

/** This avoids `fetch`, because loading it takes longer than all of the checks. */
function isDnsReady(): Promise<boolean> {
  return sendRequest(dnsReadyUrl, { timeoutMs: dnsResponseMs }).then(
    ({ status }) => status === 200,
    () => false,
  );
}

/** Resolves when a new pod would get a node, a service account, networking and DNS. */
export async function waitUntilUsable(
  client: ApiClient,
  nodeName: string,
  deps: ClientDependencies & { readonly signal: AbortSignal },
): Promise<void> {
  await Promise.all([
    watchUntil(client, serviceAccounts, { namespace: 'default', name: 'default' }, exists, deps),
    watchUntil(client, configMaps, { namespace: 'default', name: 'kube-root-ca.crt' }, exists, deps),
    watchUntil(client, nodes, { name: nodeName }, isNodeReady, deps),
  ]);
  // DNS needs less than the node does, so the first check usually succeeds.
  while (!(await isDnsReady())) await sleep(deps.clock, dnsPollMs, { signal: deps.signal });
}
