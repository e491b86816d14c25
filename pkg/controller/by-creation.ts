import { parseTime } from '../api/meta/time.ts';
import type { ApiObject } from '../client/resource.ts';

/** Oldest first, and by name within one second. */
export function byCreation({ metadata: a }: ApiObject, { metadata: b }: ApiObject): number {
  const difference = (parseTime(a.creationTimestamp) ?? 0) - (parseTime(b.creationTimestamp) ?? 0);
  return difference || ((a.name ?? '') < (b.name ?? '') ? -1 : 1);
}
