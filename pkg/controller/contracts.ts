import type { Features } from '../api/features/features.ts';
import type { Runnable, ServiceDependencies } from '../base/lifecycle.ts';
import type { Random } from '../base/random.ts';
import type { StepRecorder } from '../base/tracing/step.ts';
import type { ApiClient } from '../client/api-client.ts';
import type { EventRecorder } from '../client/event-recorder.ts';
import type { InformerSet } from '../client/informer-set.ts';
import type { Tuning } from './tuning.ts';

/** The dependencies of a controller. It reads through `informers` and writes through `client`. */
export interface ControllerContext extends ServiceDependencies {
  readonly client: ApiClient;
  /** The client with the manager's own identity, which may read everything. */
  readonly reader: ApiClient;
  readonly informers: InformerSet;
  /** The Kubernetes version and the feature gates. */
  readonly features: Features;
  readonly tuning: Tuning;
  /** Overrides the number of objects that the controller syncs concurrently. */
  readonly workers?: number | undefined;
  readonly random: Random;
  /** If unset, the dashboard does not show the steps of the controllers. */
  readonly steps?: StepRecorder;
  /** Returns a recorder whose events name `component` as their source. */
  recorder(component: string): EventRecorder;
}

/** Creates a controller. Informers must be requested from `context.informers` here, before `run` is called. */
export type ControllerFactory = (context: ControllerContext) => Runnable;
