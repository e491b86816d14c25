import type { Node } from '../../generated/types/core-v1.ts';
import { readiness } from './node-health.ts';

/**
 * `normal`: most nodes are ready. `partial`: more than two nodes are not ready, and they exceed the unhealthy
 * threshold. `full`: no node is ready.
 */
export type ZoneState = 'normal' | 'partial' | 'full';

export interface EvictionRates {
  readonly perSecond: number;
  /** Rate for a large zone in which most nodes are down. */
  readonly secondaryPerSecond: number;
  readonly largeClusterSize: number;
  readonly unhealthyShare: number;
}

export function zoneKey(node: Node): string {
  const labels = node.metadata.labels ?? {};
  return `${labels['topology.kubernetes.io/region'] ?? ''}:${labels['topology.kubernetes.io/zone'] ?? ''}`;
}

/** Returns the zone's metric label, with upstream's separator. */
export function zoneInMetrics(node: Node): string {
  const zone = zoneKey(node);
  return zone === ':' ? '' : zone.replace(':', ':\0:');
}

export function zoneState(nodes: readonly Node[], unhealthyShare: number): ZoneState {
  const dead = nodes.filter((node) => readiness(node) !== 'True').length;
  if (dead > 0 && dead === nodes.length) return 'full';
  return dead > 2 && dead / nodes.length >= unhealthyShare ? 'partial' : 'normal';
}

/**
 * Reports whether all nodes in all zones appear to be down. The controller manager has then probably lost its
 * connection, so nothing is evicted.
 */
export function isOutage(nodes: readonly Node[]): boolean {
  return nodes.every((node) => readiness(node) !== 'True');
}

/** Returns the eviction rate of each zone, in nodes per second; 0 stops evictions. */
export function evictionRates(nodes: readonly Node[], rates: EvictionRates): ReadonlyMap<string, number> {
  const zones = Map.groupBy(nodes, zoneKey);
  const isOut = isOutage(nodes);
  return new Map(
    [...zones].map(([zone, members]) => {
      if (isOut) return [zone, 0];
      if (zoneState(members, rates.unhealthyShare) !== 'partial') return [zone, rates.perSecond];
      return [zone, members.length > rates.largeClusterSize ? rates.secondaryPerSecond : 0];
    }),
  );
}

/** Limits evictions to one node at a time in each zone, at a rate that may change between calls. */
export class ZoneLimiter {
  readonly #nextMs = new Map<string, number>();

  /**
   * Returns the milliseconds to wait, or 0 if the eviction may start now. Returns undefined if the rate is 0, in which
   * case the caller retries later.
   */
  take(zone: string, perSecond: number, nowMs: number): number | undefined {
    if (perSecond <= 0) return undefined;
    const nextMs = this.#nextMs.get(zone) ?? 0;
    if (nowMs < nextMs) return nextMs - nowMs;
    this.#nextMs.set(zone, nowMs + 1000 / perSecond);
    return 0;
  }
}
