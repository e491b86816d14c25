import type { Attachments } from './cni-results.ts';
import type { PolicyPod } from './policy-pod.ts';

/**
 * Returns the pods with the addresses that they have now. For pods of this node, the network plugin's results count
 * more than the API, which learns an address late and keeps it for a while after the plugin has given it to another pod.
 */
export function knownPods(
  pods: readonly PolicyPod[],
  attachments: ReturnType<Attachments['list']>,
  nodeName: string,
): readonly PolicyPod[] {
  const ownerOf = new Map<string, (typeof attachments)[number]>();
  for (const attachment of attachments) for (const address of attachment.addresses) ownerOf.set(address, attachment);
  const addressesOf = new Map<string, string[]>();
  for (const [address, { key, uid }] of ownerOf) {
    const id = `${key} ${uid}`;
    const addresses = addressesOf.get(id);
    if (addresses === undefined) addressesOf.set(id, [address]);
    else addresses.push(address);
  }
  return pods.map((pod) => {
    if (pod.nodeName !== nodeName) return pod;
    const attached = addressesOf.get(`${pod.key} ${pod.uid}`) ?? addressesOf.get(`${pod.key} `);
    return { ...pod, addresses: attached ?? pod.addresses.filter((address) => !ownerOf.has(address)) };
  });
}
