import { eventLoopLag } from './event-loop-lag.ts';
import { instruments, type Instrument } from './instruments.ts';
import { processMetrics } from './process-metrics.ts';
import { Registry, type MetricsFormat } from './registry.ts';

/** Returns a new registry with the metrics of this process, its published instruments and `more`. */
export function createRegistry(more: readonly Instrument[] = [], format?: MetricsFormat): Registry {
  const registry = new Registry(format);
  registry.register(...processMetrics(), ...eventLoopLag(), ...instruments(), ...more);
  return registry;
}
