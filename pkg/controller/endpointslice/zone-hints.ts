import { sameTyped } from '../../base/same-json.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { Endpoint } from '../../generated/types/discovery-v1.ts';
import type { HintsDisabled, ZoneShares } from './zone-capacity.ts';

/** The maximum fraction by which hints may overload an endpoint. */
const overloadMax = 0.2;

/** The desired endpoints of a slice, and the existing slice. */
export interface PlacedEndpoints {
  readonly existing: { readonly endpoints?: readonly Endpoint[] | undefined } | undefined;
  readonly endpoints: readonly Endpoint[];
}

/** The number of endpoints that a zone needs. `fair` follows from its share, but is not below `min`. */
interface ZoneQuota {
  readonly min: number;
  readonly max: number;
  readonly fair: number;
}

type Quotas = ReadonlyMap<string, ZoneQuota>;

/** The quota of a zone without ready worker nodes. Its endpoints serve other zones. */
const unneeded: ZoneQuota = { min: 0, max: 0, fair: 0 };

/** Returns whether an annotation asks for zone hints; `spec.trafficDistribution` has no effect then. */
export function wantsZoneHints({ metadata: { annotations = {} } }: Service): boolean {
  const mode =
    annotations['service.kubernetes.io/topology-aware-hints'] ?? annotations['service.kubernetes.io/topology-mode'];
  return mode === 'Auto' || mode === 'auto';
}

const isReady = ({ conditions }: Endpoint): boolean => conditions?.ready === true;

export function sameButHints(left: readonly Endpoint[], right: readonly Endpoint[]): boolean {
  const bare = (endpoint: Endpoint | undefined): unknown => ({ ...endpoint, hints: undefined });
  return left.length === right.length && left.every((endpoint, index) => sameTyped(bare(endpoint), bare(right[index])));
}

/**
 * Assigns every ready endpoint to one zone, so that each zone gets endpoints in proportion to its share. An endpoint
 * serves its own zone unless another zone has too few:
 *
 *   shares a 1/2, b 1/2; endpoints in a a a b   ->  hints a a b b
 *
 * Otherwise unchanged slices keep their hints while every zone has enough endpoints, so that a new pod does not rewrite
 * every slice. The result is stable: passing it back as `existing` changes nothing.
 */
export function withZoneHints<T extends PlacedEndpoints>(
  slices: readonly T[],
  shares: ZoneShares,
): readonly T[] | HintsDisabled {
  const ready = slices.flatMap(({ endpoints }) => endpoints.filter(isReady));
  const quotas = zoneQuotas(shares, ready.length);
  if ('refusal' in quotas) return quotas;
  if (ready.some(({ zone }) => (zone ?? '') === ''))
    return { refusal: 'One or more endpoints do not have a zone specified' };
  const kept = keptHints(slices, quotas);
  let plan = new ZonePlan(quotas, ready, kept);
  if (!plan.isSufficient) plan = new ZonePlan(quotas, ready, new Map());
  return slices.map((slice) => ({
    ...slice,
    endpoints: slice.endpoints.map((endpoint) => {
      const name = plan.zones.get(endpoint);
      return name === undefined ? endpoint : { ...endpoint, hints: { forZones: [{ name }] } };
    }),
  }));
}

function zoneQuotas(shares: ZoneShares, total: number): Quotas | HintsDisabled {
  const counts = `(${total} endpoints, ${shares.size} zones)`;
  if (total < shares.size) return { refusal: `Insufficient number of endpoints ${counts}` };
  const rows = [...shares].map(([zone, share]) => {
    const min = Math.ceil((share * total) / (1 + overloadMax));
    return { zone, min, fair: Math.max(share * total, min) };
  });
  const spare = rows.reduce((rest, { min }) => rest - min, total);
  if (spare < 0) {
    return {
      refusal: `Unable to allocate minimum required endpoints to each zone without exceeding overload threshold ${counts}`,
    };
  }
  return new Map(rows.map(({ zone, min, fair }) => [zone, { min, max: min + spare, fair }]));
}

/** Returns the zones of endpoints whose slices can stay as they are. */
function keptHints(slices: readonly PlacedEndpoints[], quotas: Quotas): ReadonlyMap<Endpoint, string> {
  const kept = new Map<Endpoint, string>();
  const counts = new Map<string, number>();
  for (const { existing, endpoints } of slices) {
    const before = existing?.endpoints ?? [];
    if (!sameButHints(before, endpoints)) continue;
    const rows = endpoints.flatMap((endpoint, index) =>
      isReady(endpoint) ? [{ endpoint, zone: onlyZone(before[index]) }] : [],
    );
    const sums = new Map(counts);
    for (const { zone } of rows) sums.set(zone, (sums.get(zone) ?? 0) + 1);
    if (rows.some(({ zone }) => (sums.get(zone) ?? 0) > (quotas.get(zone) ?? unneeded).max)) continue;
    for (const { endpoint, zone } of rows) kept.set(endpoint, zone);
    for (const [zone, count] of sums) counts.set(zone, count);
  }
  return kept;
}

/** Returns the endpoint's hinted zone, or '' if its hints were not produced by this algorithm. */
function onlyZone(endpoint: Endpoint | undefined): string {
  const { forZones = [], forNodes = [] } = endpoint?.hints ?? {};
  return forZones.length === 1 && forNodes.length === 0 ? (forZones[0]?.name ?? '') : '';
}

/** Distributes endpoints among zones. Those in `kept` stay where they are. */
class ZonePlan {
  readonly zones: Map<Endpoint, string>;
  readonly #quotas: Quotas;
  readonly #counts = new Map<string, number>();
  /** The endpoints that can still be reassigned, by their current zone. */
  readonly #movable = new Map<string, Endpoint[]>();
  constructor(quotas: Quotas, ready: readonly Endpoint[], kept: ReadonlyMap<Endpoint, string>) {
    this.#quotas = quotas;
    this.zones = new Map(kept);
    for (const zone of kept.values()) this.#counts.set(zone, this.#count(zone) + 1);
    for (const endpoint of ready) if (!kept.has(endpoint)) this.#give(endpoint, endpoint.zone ?? '');
    while (this.#moveOne());
  }

  get isSufficient(): boolean {
    return [...this.#quotas.keys()].every((zone) => !this.#isShort(zone));
  }

  #quota(zone: string): ZoneQuota {
    return this.#quotas.get(zone) ?? unneeded;
  }

  #count(zone: string): number {
    return this.#counts.get(zone) ?? 0;
  }

  #isShort(zone: string): boolean {
    return this.#count(zone) < this.#quota(zone).min;
  }

  /** How many endpoints the zone has beyond its fair number; negative if it has fewer. */
  #surplus(zone: string): number {
    return this.#count(zone) - this.#quota(zone).fair;
  }

  #give(endpoint: Endpoint, zone: string): void {
    this.zones.set(endpoint, zone);
    this.#counts.set(zone, this.#count(zone) + 1);
    const own = this.#movable.get(zone);
    if (own === undefined) this.#movable.set(zone, [endpoint]);
    else own.push(endpoint);
  }

  /** Moves an endpoint if a zone has too few, if one needs none, or if both zones get closer to their fair numbers. */
  #moveOne(): boolean {
    const givers = [...this.#movable]
      .filter(([zone, own]) => own.length > 0 && this.#count(zone) > this.#quota(zone).min)
      .map(([zone]) => zone);
    const all = [...this.#quotas.keys()];
    const short = all.filter((zone) => this.#isShort(zone));
    const from = greatest(givers, (zone) => this.#surplus(zone));
    const to = greatest(short.length > 0 ? short : all, (zone) => -this.#surplus(zone));
    if (from === undefined || to === undefined) return false;
    const [surplus, lack] = [this.#surplus(from), -this.#surplus(to)];
    const isFairer = Math.min(surplus, lack) >= 0.5 && Math.max(surplus, lack) >= 1;
    if (short.length === 0 && this.#quotas.has(from) && !isFairer) return false;
    const endpoint = this.#movable.get(from)?.pop();
    if (endpoint === undefined) return false;
    this.#counts.set(from, this.#count(from) - 1);
    this.#give(endpoint, to);
    return true;
  }
}

/** Ties are broken by zone name, so that the result does not depend on node order. */
function greatest(zones: readonly string[], valueOf: (zone: string) => number): string | undefined {
  return [...zones].sort((a, b) => valueOf(b) - valueOf(a) || (a < b ? -1 : 1))[0];
}
