import type { ApiObject } from '../../../client/resource.ts';
import type { Event } from '../../../generated/types/core-v1.ts';

/** Reports whether an event that names an object is about this one, and not an earlier one of the same name. */
export function matchesUid({ involvedObject }: Event, { metadata }: ApiObject): boolean {
  // The kubelet refers to its node by name, and to a static pod by the hash of its manifest.
  const uids = [metadata.uid, metadata.name, metadata.annotations?.['kubernetes.io/config.mirror']];
  return !involvedObject?.uid || uids.includes(involvedObject.uid);
}
