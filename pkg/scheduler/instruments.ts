import type { Clock } from '../base/clock.ts';
import {
  Counter,
  Histogram,
  exponentialBounds,
  published,
  type Instrument,
  type InstrumentRow,
} from '../base/instruments.ts';

/** What dashboards and alerts ask of a scheduler. */
const outcome = ['profile', 'result'];
export const attempts = published(
  new Counter('scheduler_schedule_attempts_total', 'Attempts to place a pod, by their result.', outcome),
);
export const attemptTimes = published(
  new Histogram(
    'scheduler_scheduling_attempt_duration_seconds',
    'Time of an attempt to place a pod, with its binding.',
    outcome,
    exponentialBounds(0.001, 2, 15),
  ),
);
export const decisionTimes = published(
  new Histogram(
    'scheduler_scheduling_algorithm_duration_seconds',
    'How long it takes to choose a node.',
    [],
    exponentialBounds(0.001, 2, 15),
  ),
);
export const waitingTimes = published(
  new Histogram(
    'scheduler_pod_scheduling_sli_duration_seconds',
    'Time from when the scheduler first sees a pod until it is bound.',
    ['attempts'],
    exponentialBounds(0.01, 2, 20),
  ),
);
export const successAttempts = published(
  new Histogram(
    'scheduler_pod_scheduling_attempts',
    'Attempts that it took to place a pod.',
    [],
    exponentialBounds(1, 2, 5),
  ),
);
export const incomingPods = published(
  new Counter('scheduler_queue_incoming_pods_total', 'Pods that entered a queue, by the event that brought them.', [
    'queue',
    'event',
  ]),
);
/** The steps of a placement in which plugins take part. No plugin has one before a pod is bound (Permit) or after. */
export type ExtensionPoint =
  'PreFilter' | 'Filter' | 'PostFilter' | 'PreScore' | 'Score' | 'Reserve' | 'PreBind' | 'Bind';
/** `UnschedulableAndUnresolvable`: preemption cannot help either. `Error`: the plugin failed. */
export type StepStatus = 'Success' | 'Unschedulable' | 'UnschedulableAndUnresolvable' | 'Error';
const extensionPoints = published(
  new Histogram(
    'scheduler_framework_extension_point_duration_seconds',
    'Time in all plugins of a step, in seconds.',
    ['extension_point', 'status', 'profile'],
    exponentialBounds(0.0001, 2, 12),
  ),
);

/** Times the steps of one placement, which follow one another. */
export class StepTimer {
  readonly #profile: string;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  #sinceMs: number;
  constructor(profile: string, clock: Pick<Clock, 'monotonicMs'>) {
    this.#profile = profile;
    this.#clock = clock;
    this.#sinceMs = clock.monotonicMs();
  }
  /** A step has ended, and the next one begins. */
  readonly ended = (point: ExtensionPoint, status: StepStatus): void => {
    const nowMs = this.#clock.monotonicMs();
    extensionPoints.observeMs(nowMs - this.#sinceMs, [point, status, this.#profile]);
    this.#sinceMs = nowMs;
  };
  /** What has passed since the last step belongs to none. */
  skip(): void {
    this.#sinceMs = this.#clock.monotonicMs();
  }
}

/** Pods that wait, by queue; asked when the metrics are read. */
class PendingPods implements Instrument {
  readonly name = 'scheduler_pending_pods';
  readonly help = 'Pods that wait, by queue. Those that are gated have not been tried.';
  readonly type = 'gauge';
  sizes: () => Readonly<Record<'active' | 'backoff' | 'unschedulable' | 'gated', number>> = () => ({
    active: 0,
    backoff: 0,
    unschedulable: 0,
    gated: 0,
  });
  rows(): readonly InstrumentRow[] {
    return Object.entries(this.sizes()).map(([queue, value]) => ({ suffix: '', labels: { queue }, value }));
  }
}
export const pendingPods = published(new PendingPods());
export const preemptionAttempts = published(
  new Counter('scheduler_preemption_attempts_total', 'Searches for pods that could make room.'),
);
export const victims = published(
  new Histogram(
    'scheduler_preemption_victims',
    'Pods that made room for another one, a search.',
    [],
    exponentialBounds(1, 2, 7),
  ),
);
