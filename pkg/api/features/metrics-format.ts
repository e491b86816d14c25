import { instruments } from '../../base/metrics/instruments.ts';
import type { MetricsFormat } from '../../base/metrics/registry.ts';
import type { Features } from './features.ts';

/**
 * Returns the format for native histograms if their gate is enabled, and makes the published histograms of the process
 * record them. Call it before the component does any work.
 */
export async function loadMetricsFormat(features: Features): Promise<MetricsFormat | undefined> {
  if (!features.enabled('NativeHistograms')) return undefined;
  const { protobufMetrics } = await import('../../base/metrics/protobuf-metrics.ts');
  for (const instrument of instruments()) protobufMetrics.prepare(instrument);
  return protobufMetrics;
}
