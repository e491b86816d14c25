import { parseTime } from './meta/time.ts';

/**
 * Labels that the API server and the controller manager use to track legacy Secret-based tokens. Dates are UTC days:
 * 2026-01-31.
 */
export const lastUsedLabel = 'kubernetes.io/legacy-token-last-used';
/** The API server rejects the token of a Secret with this label. */
export const invalidSinceLabel = 'kubernetes.io/legacy-token-invalid-since';
/** In kube-system; its field `since` is the day from which uses are recorded. */
export const trackingConfigMap = 'kube-apiserver-legacy-service-account-token-tracking';

export const dayMs = 86_400_000;

export function dateOf(timeMs: number): string {
  return new Date(timeMs).toISOString().slice(0, 10);
}

/** Returns the start of the day; undefined if the string is not a date. */
export function parseDay(text: string | undefined): number | undefined {
  return parseTime(`${text ?? ''}T00:00:00Z`);
}
