import type { AnyInformer, InformerEvent } from '../../client/informer.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import type { Frontend } from './model.ts';

/** An additional informer that `ClusterState` runs. */
export interface Watch {
  readonly informer: AnyInformer;
  /** Whether a change may alter the plan. Absent: each one may. */
  readonly isNews?: (event: InformerEvent<ApiObject>) => boolean;
}

/** Objects other than Ingresses that bring requests into the cluster. */
export interface RouteSource {
  /** The informers that `ClusterState` runs for this source. */
  readonly watches: readonly Watch[];
  /** Plans from the present state; `services` are those in the proxy's namespace. */
  plan(view: ClusterView, services: readonly Service[]): RoutePlan;
}

export interface RoutePlan {
  readonly frontends: readonly Frontend[];
  /** Writes what follows from the plan to the API. It is called when the proxy has the frontends. */
  publish(signal: AbortSignal): Promise<void>;
}
