import type { Attachments } from './cni-results.ts';
import type { PolicyPod } from './policy-pod.ts';

/**
 * Returns the pods with their current addresses. Those of pods on this node come from CNI results. The API server
 * learns an address late, and keeps it after the plugin has released it, when the next pod would inherit its rules.
 */
export function knownPods(
  pods: readonly PolicyPod[],
  attachments: ReturnType<Attachments['list']>,
  nodeName: string,
): readonly PolicyPod[] {
  const ownerOf = new Map<string, (typeof attachments)[number]>();
  for (const attachment of attachments) for (const address of attachment.addresses) ownerOf.set(address, attachment);
  const addressesOf = new Map<string, string[]>();
  for (const [address, { key, uid }] of ownerOf)
    addressesOf.getOrInsertComputed(`${key} ${uid}`, () => []).push(address);
  return pods.map((pod) => {
    if (pod.nodeName !== nodeName) return pod;
    const attached = addressesOf.get(`${pod.key} ${pod.uid}`) ?? addressesOf.get(`${pod.key} `);
    // A static pod runs with another uid than its mirror pod has.
    const addresses = attached ?? pod.addresses.filter((address) => ownerOf.get(address)?.key === pod.key);
    return { ...pod, addresses };
  });
}
