import { Counter } from './instruments.ts';
import { Registry } from './registry.ts';

/** Health check metrics, served at /metrics/slis by every component. */
export class HealthMetrics {
  readonly #last = new Counter(
    'kubernetes_healthcheck',
    'Result of the last run of a health check: 1 for success, 0 for failure.',
    ['type', 'name'],
    'gauge',
  );
  readonly #made = new Counter('kubernetes_healthchecks_total', 'Health checks by result.', ['type', 'name', 'status']);

  /** `type` is the endpoint that ran the check: healthz, livez or readyz. */
  record(type: string, name: string, succeeded: boolean): void {
    this.#last.set([type, name], succeeded ? 1 : 0);
    this.#made.add([type, name, succeeded ? 'success' : 'error']);
  }

  /** Returns the metrics in Prometheus text format. */
  page(): Promise<string> {
    const registry = new Registry();
    registry.register(this.#last, this.#made);
    return registry.metrics();
  }
}
