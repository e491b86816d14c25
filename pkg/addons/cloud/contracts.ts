import type { ClientDependencies, ApiClient } from '../../client/api-client.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { InformerSet } from '../../client/informer-set.ts';

/** The dependencies of a cloud controller; the same as those of the other controllers. */
export interface CloudContext extends ClientDependencies {
  readonly client: ApiClient;
  readonly informers: InformerSet;
  recorder(component: string): EventRecorder;
}
