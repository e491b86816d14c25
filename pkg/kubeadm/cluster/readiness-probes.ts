import type { JsonObject } from '../../base/json.ts';

/**
 * Probes every second until the container serves, then every `periodSeconds`. The first probe runs before the process
 * listens, so with the usual period a new cluster would wait ten seconds for the next one. Probing every second
 * permanently would be a tenth of an idle cluster's work.
 */
export function readyProbes(
  httpGet: JsonObject,
  periodSeconds = 10,
): {
  readonly startupProbe: JsonObject;
  readonly readinessProbe: JsonObject;
} {
  return {
    // A container that has not started after ten minutes is restarted.
    startupProbe: { httpGet, periodSeconds: 1, failureThreshold: 600 },
    readinessProbe: { httpGet, periodSeconds, failureThreshold: 3 },
  };
}
