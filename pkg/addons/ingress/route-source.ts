import type { AnyInformer, InformerEvent } from '../../client/informer.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import type { Frontend } from './model.ts';

/** An additional informer that `ClusterState` runs. */
export interface Watch {
  readonly informer: AnyInformer;
  /** Whether an event can affect the plan. If unset, every event can. */
  readonly isRelevant?: (event: InformerEvent<ApiObject>) => boolean;
}

/** A source of routes other than Ingresses. */
export interface RouteSource {
  /** The informers that `ClusterState` runs for this source. */
  readonly watches: readonly Watch[];
  /** Computes a plan from the current state. `services` are the Services in the proxy's namespace. */
  plan(view: ClusterView, services: readonly Service[]): RoutePlan;
}

export interface RoutePlan {
  readonly frontends: readonly Frontend[];
  /** Writes the results of the plan to the API server. Called after the proxy has loaded the frontends. */
  publish(signal: AbortSignal): Promise<void>;
}
