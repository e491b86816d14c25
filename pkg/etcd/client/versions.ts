/**
 * Returns true when a member of this version responds to a progress request only after all earlier events. Older
 * versions may respond before events that are still queued, and a client that relies on it misses them. Fixed in 3.4.31
 * and 3.5.13.
 */
export function hasReliableProgress(version: string): boolean {
  const match = /^(\d+)\.(\d+)\.(\d+)/.exec(version);
  if (match === null) return false;
  const [major, minor, patch] = match.slice(1).map(Number) as [number, number, number];
  if (major !== 3) return major > 3;
  if (minor === 4) return patch >= 31;
  if (minor === 5) return patch >= 13;
  return minor > 5;
}
