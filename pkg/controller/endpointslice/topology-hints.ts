import type { EventRecorder } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import type { Node, Service } from '../../generated/types/core-v1.ts';
import type { AddressType } from './service-pods.ts';
import { capacityChanged, zoneShares, type HintsDisabled, type ZoneShares } from './zone-capacity.ts';
import { wantsZoneHints, withZoneHints, type PlacedEndpoints } from './zone-hints.ts';

const enabled = 'Topology Aware Hints has been enabled';
const disabled = 'Topology Aware Hints has been disabled';

/**
 * Adds zone hints to the endpoints of Services that request them, and records events about it. Create it before other
 * node listeners that start work, because its own listener invalidates the cached zone shares.
 */
export class TopologyHints {
  readonly #nodes: Informer<Node>;
  readonly #events: EventRecorder;
  /** Undefined if it must be recomputed from the nodes. */
  #shares: ZoneShares | HintsDisabled | undefined;
  /** Key of the Service and address type -> the last event's text. */
  readonly #reported = new Map<string, string>();
  /** Keys of the Services that have hints: one event is enough for both address types. */
  readonly #hinted = new Set<string>();
  constructor(nodes: Informer<Node>, events: EventRecorder) {
    this.#nodes = nodes;
    this.#events = events;
    nodes.onChange(({ kind, object, previous }) => {
      if (kind !== 'updated' || capacityChanged(object, previous)) this.#shares = undefined;
    });
  }

  /** `slices` are all slices of one address type. They are returned unchanged if they get no zone hints. */
  add<T extends PlacedEndpoints>(service: Service, type: AddressType, slices: readonly T[]): readonly T[] {
    const key = keyOf(service);
    const id = idOf(key, type);
    if (!wantsZoneHints(service)) {
      if (this.#hinted.delete(key)) this.#record(service, type, disabled);
      this.#reported.delete(id);
      return slices;
    }
    this.#shares ??= zoneShares(this.#nodes.list());
    const hinted = 'refusal' in this.#shares ? this.#shares : withZoneHints(slices, this.#shares);
    const text = 'refusal' in hinted ? hinted.refusal : enabled;
    const isTold = this.#reported.get(id) === text || (text === enabled && this.#hinted.has(key));
    if (!isTold) this.#record(service, type, text);
    this.#reported.set(id, text);
    if ('refusal' in hinted) {
      this.#hinted.delete(key);
      return slices;
    }
    this.#hinted.add(key);
    return hinted;
  }

  forget(key: string): void {
    this.#hinted.delete(key);
    for (const type of ['IPv4', 'IPv6'] as const) this.#reported.delete(idOf(key, type));
  }

  #record(service: Service, type: AddressType, text: string): void {
    this.#events.record(service, {
      ...(text === enabled
        ? { type: 'Normal', reason: 'TopologyAwareHintsEnabled' }
        : { type: 'Warning', reason: 'TopologyAwareHintsDisabled' }),
      message: `${text}, addressType: ${type}`,
    });
  }
}

const idOf = (key: string, type: AddressType): string => `${key} ${type}`;
