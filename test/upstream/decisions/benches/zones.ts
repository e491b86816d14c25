import { evictionRates, zoneState } from '../../../../pkg/controller/nodelifecycle/zones.ts';
import type { Node } from '../../../../pkg/generated/types/core-v1.ts';
import { comparison, type Bench } from '../comparison.ts';

const unhealthyShare = 0.55;
const rates = { perSecond: 0.1, secondaryPerSecond: 0.01, largeClusterSize: 50, unhealthyShare };
const states = { normal: 'Normal', partial: 'PartialDisruption', full: 'FullDisruption' } as const;

function nodes(count: number, ready: 'True' | 'False', zone: string): readonly Node[] {
  return Array.from({ length: count }, () => ({
    apiVersion: 'v1',
    kind: 'Node',
    spec: {},
    metadata: { labels: { 'topology.kubernetes.io/zone': zone } },
    status: { conditions: [{ type: 'Ready', status: ready }] },
  }));
}

export const comparisons: Bench['comparisons'] = {
  'zone.state': comparison(
    ({ ready, notReady }: { ready: number; notReady: number }, out: { state: string; evictionsPerSecond: number }) => {
      const zone = [...nodes(ready, 'True', 'a'), ...nodes(notReady, 'False', 'a')];
      // Keeps another zone healthy, because nothing is evicted when all zones are down.
      const [perSecond] = evictionRates([...zone, ...nodes(1, 'True', 'b')], rates).values();
      return {
        state: [states[zoneState(zone, unhealthyShare)], out.state],
        evictions: [perSecond ?? 0, out.evictionsPerSecond],
      };
    },
  ),
};
