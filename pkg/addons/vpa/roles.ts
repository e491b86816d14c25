import type { Runnable } from '../../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { EventRecorder } from '../../client/event-recorder.ts';
import { WebhookRegistration } from './admission/registration.ts';
import { Reviewer } from './admission/reviewer.ts';
import { Autoscaler } from './autoscaler.ts';
import { ClusterView } from './cluster-view.ts';
import { Owners } from './owners.ts';
import { Recommender } from './recommender/recommender.ts';
import { Updater } from './updater/updater.ts';

export interface VpaRoles {
  /** Handles admission reviews of pods and autoscalers. */
  readonly reviewer: Reviewer;
  readonly view: ClusterView;
  /** To be run together, in this order. */
  readonly services: readonly Runnable[];
}

/** Wires up the three roles. `ca` is the CA of the webhook's certificate. */
export function vpaRoles(
  client: ApiClient,
  { ca, intervalMs }: { readonly ca: string; readonly intervalMs: number },
  deps: ClientDependencies,
): VpaRoles {
  const view = new ClusterView(client, deps);
  const owners = new Owners(client);
  const registration = new WebhookRegistration(client, ca, deps);
  const reviewer = new Reviewer({
    autoscalersIn: (namespace) => view.autoscalers.list(namespace),
    boundsIn: (namespace) => view.boundsIn(namespace),
    owners,
    logger: deps.logger,
  });
  const updater = new Updater({
    ...deps,
    client,
    events: new EventRecorder(client, { component: 'vpa-updater' }, deps),
    isAdmitting: () => registration.isOurs,
  });
  const recommender = new Recommender({ ...deps, client, owners });
  const autoscaler = new Autoscaler({ ...deps, view, owners, updater, recommender, intervalMs });
  return { reviewer, view, services: [view, registration, autoscaler] };
}
