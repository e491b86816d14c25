import { getOrCompute } from '../../../base/collections/get-or-compute.ts';
import type { Attachments } from './cni-results.ts';
import type { PolicyPod } from './policy-pod.ts';

/**
 * Returns the pods with their current addresses. For pods on this node, CNI results take precedence over the API
 * server, which learns an address late and keeps it for a while after the plugin has reassigned it.
 */
export function knownPods(
  pods: readonly PolicyPod[],
  attachments: ReturnType<Attachments['list']>,
  nodeName: string,
): readonly PolicyPod[] {
  const ownerOf = new Map<string, (typeof attachments)[number]>();
  for (const attachment of attachments) for (const address of attachment.addresses) ownerOf.set(address, attachment);
  const addressesOf = new Map<string, string[]>();
  for (const [address, { key, uid }] of ownerOf) getOrCompute(addressesOf, `${key} ${uid}`, () => []).push(address);
  return pods.map((pod) => {
    if (pod.nodeName !== nodeName) return pod;
    const attached = addressesOf.get(`${pod.key} ${pod.uid}`) ?? addressesOf.get(`${pod.key} `);
    return { ...pod, addresses: attached ?? pod.addresses.filter((address) => !ownerOf.has(address)) };
  });
}
