import type { Clock } from '../base/clock.ts';
import {
  Counter,
  Histogram,
  exponentialBounds,
  published,
  type Instrument,
  type InstrumentRow,
} from '../base/metrics/instruments.ts';

/** The scheduler metrics that common dashboards and alerts use. */
const outcome = ['profile', 'result'];
export const attempts = published(
  new Counter('scheduler_schedule_attempts_total', 'Number of attempts to schedule pods, by result.', outcome),
);
export const attemptTimes = published(
  new Histogram(
    'scheduler_scheduling_attempt_duration_seconds',
    'Duration of a scheduling attempt, including binding, in seconds.',
    outcome,
    exponentialBounds(0.001, 2, 15),
  ),
);
export const decisionTimes = published(
  new Histogram(
    'scheduler_scheduling_algorithm_duration_seconds',
    'Duration of the scheduling algorithm, in seconds.',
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
    'Number of attempts needed to schedule a pod.',
    [],
    exponentialBounds(1, 2, 5),
  ),
);
export const incomingPods = published(
  new Counter(
    'scheduler_queue_incoming_pods_total',
    'Number of pods added to a scheduling queue, by event and queue.',
    ['queue', 'event'],
  ),
);
/** The extension points that are timed. No plugin implements Permit or PostBind. */
export type ExtensionPoint =
  'PreFilter' | 'Filter' | 'PostFilter' | 'PreScore' | 'Score' | 'Reserve' | 'PreBind' | 'Bind';
/** `UnschedulableAndUnresolvable`: preemption cannot help either. `Error`: the plugin failed. */
export type StepStatus = 'Success' | 'Unschedulable' | 'UnschedulableAndUnresolvable' | 'Error';
const extensionPoints = published(
  new Histogram(
    'scheduler_framework_extension_point_duration_seconds',
    'Time spent in all plugins of an extension point, in seconds.',
    ['extension_point', 'status', 'profile'],
    exponentialBounds(0.0001, 2, 12),
  ),
);

/** Times the consecutive extension points of one scheduling attempt. */
export class StepTimer {
  readonly #profile: string;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  #sinceMs: number;
  constructor(profile: string, clock: Pick<Clock, 'monotonicMs'>) {
    this.#profile = profile;
    this.#clock = clock;
    this.#sinceMs = clock.monotonicMs();
  }
  /** Ends the current step and starts the next. */
  readonly ended = (point: ExtensionPoint, status: StepStatus): void => {
    const nowMs = this.#clock.monotonicMs();
    extensionPoints.observeMs(nowMs - this.#sinceMs, [point, status, this.#profile]);
    this.#sinceMs = nowMs;
  };
  /** Excludes the time since the last step from all steps. */
  skip(): void {
    this.#sinceMs = this.#clock.monotonicMs();
  }
}

/** The number of pending pods by queue, collected when the metrics are scraped. */
class PendingPods implements Instrument {
  readonly name = 'scheduler_pending_pods';
  readonly help = 'Number of pending pods, by queue. Gated pods have not been attempted.';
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
  new Counter('scheduler_preemption_attempts_total', 'Number of preemption attempts.'),
);
export const victims = published(
  new Histogram('scheduler_preemption_victims', 'Number of victims per preemption.', [], exponentialBounds(1, 2, 7)),
);
