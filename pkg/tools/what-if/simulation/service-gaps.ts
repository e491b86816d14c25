import type { Informer } from '../../../client/informer.ts';
import {
  endpointConditions,
  isEndpoint,
  selectsPods,
  serviceSelects,
} from '../../../controller/endpointslice/service-pods.ts';
import type { Pod, Service } from '../../../generated/types/core-v1.ts';

/**
 * Tracks which Services lose all ready endpoints. Services without a selector are ignored, because their endpoints do
 * not depend on pods.
 */
export class ServiceGaps {
  readonly #services: Informer<Service>;
  readonly #pods: Informer<Pod>;
  #served: ReadonlySet<string> = new Set();
  #gone = new Set<string>();
  /** The cached result of the last sample. Any change clears it. */
  #known: ReadonlySet<string> | undefined;
  constructor(services: Informer<Service>, pods: Informer<Pod>) {
    this.#services = services;
    this.#pods = pods;
    const forget = (): void => void (this.#known = undefined);
    services.onChange(forget);
    pods.onChange(forget);
  }

  /** Starts a new observation. Services that already have no endpoints are not reported. */
  begin(): void {
    this.#served = this.#servedNow();
    this.#gone = new Set();
  }

  sample(): void {
    const served = this.#servedNow();
    for (const service of this.#served) if (!served.has(service)) this.#gone.add(service);
  }

  /** As NAMESPACE/NAME, the Services that still have no endpoints (`lasting`), and those that recovered (`passing`). */
  get found(): { readonly lasting: readonly string[]; readonly passing: readonly string[] } {
    const served = this.#servedNow();
    const gone = [...this.#gone].sort();
    return {
      lasting: gone.filter((service) => !served.has(service)),
      passing: gone.filter((service) => served.has(service)),
    };
  }

  /** Returns the Services with ready endpoints, as NAMESPACE/NAME. */
  #servedNow(): ReadonlySet<string> {
    if (this.#known !== undefined) return this.#known;
    const endpoints = new Map<string, readonly Pod[]>();
    const served = new Set<string>();
    for (const service of this.#services.list()) {
      if (!selectsPods(service)) continue;
      const { namespace = '', name = '' } = service.metadata;
      const pods = endpoints.get(namespace) ?? this.#pods.list(namespace).filter((pod) => isEndpoint(pod, true));
      endpoints.set(namespace, pods);
      if (pods.some((pod) => serviceSelects(service, pod) && endpointConditions(service, pod).ready))
        served.add(`${namespace}/${name}`);
    }
    this.#known = served;
    return served;
  }
}
