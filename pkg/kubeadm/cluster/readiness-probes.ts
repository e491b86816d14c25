import type { JsonObject } from '../../base/json.ts';

/**
 * Asks each second until a container has begun to serve, and then every `periodSeconds`. The first question comes before a
 * process listens: with the usual period alone, a new cluster waits ten seconds for the next one. Asking each second for
 * ever is a tenth of what an idle cluster does.
 */
export function readyProbes(
  httpGet: JsonObject,
  periodSeconds = 10,
): {
  readonly startupProbe: JsonObject;
  readonly readinessProbe: JsonObject;
} {
  return {
    // A container that has not begun after ten minutes is started again.
    startupProbe: { httpGet, periodSeconds: 1, failureThreshold: 600 },
    readinessProbe: { httpGet, periodSeconds, failureThreshold: 3 },
  };
}
