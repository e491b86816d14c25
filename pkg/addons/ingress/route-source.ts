import type { AnyInformer, InformerEvent } from '../../client/informer.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { Closures } from './closures.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import type { Certificate, Frontend } from './model.ts';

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
  /** Returns a function that plans the objects as they are now. `services` are those in the proxy's namespace. */
  planner(
    view: ClusterView,
    services: readonly Service[],
    defaultCertificate: Certificate,
  ): (closures: Closures) => RoutePlan;
}

/** The subject and text of a warning event. */
export interface Problem {
  readonly object: ApiObject;
  readonly reason: string;
  readonly message: string;
}

export interface RoutePlan {
  readonly frontends: readonly Frontend[];
  /** The objects that the frontends come from. Each follows those that it depends on. */
  readonly served: readonly ApiObject[];
  readonly problems: readonly Problem[];
  /** Writes the results of the plan to the API server. Called after the proxy has loaded the frontends. */
  publish(signal: AbortSignal): Promise<void>;
}
