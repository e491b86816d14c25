import { Histogram, published, type HistogramSeries } from '../../base/metrics/instruments.ts';
import type { Clock } from '../../base/clock.ts';
import type { AdmissionOperation, AdmissionPlugin } from '../contracts/admission-plugin.ts';

export type AdmissionStep = 'admit' | 'validate';

const seconds = [0.005, 0.025, 0.1, 0.5, 1, 2.5];
const about = ['type', 'operation', 'rejected'];
const steps = published(
  new Histogram(
    'apiserver_admission_step_admission_duration_seconds',
    'Admission step latency in seconds, for all plugins of the admit or validate step.',
    about,
    seconds,
  ),
);
const controllers = published(
  new Histogram(
    'apiserver_admission_controller_admission_duration_seconds',
    'Admission plugin latency in seconds.',
    ['name', ...about],
    seconds,
  ),
);

/** Metric series for plugins that admit the object, by step and operation. */
const passing = new WeakMap<AdmissionPlugin, Record<string, HistogramSeries>>();

function firstPassing(plugin: AdmissionPlugin, step: AdmissionStep, operation: AdmissionOperation): HistogramSeries {
  const cell = controllers.cell([plugin.name, step, operation, 'false']);
  passing.set(plugin, { ...passing.get(plugin), [step + operation]: cell });
  return cell;
}

/** One step of a request. Its plugins run one after another. */
export interface RunningStep {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly step: AdmissionStep;
  readonly operation: AdmissionOperation;
  readonly startMs: number;
  /** When the last plugin finished. */
  lastMs: number;
}

export function startStep(
  clock: RunningStep['clock'],
  step: AdmissionStep,
  operation: AdmissionOperation,
): RunningStep {
  const startMs = clock.monotonicMs();
  return { clock, step, operation, startMs, lastMs: startMs };
}

/** Records that the plugin admitted the object. */
export function pluginPassed(running: RunningStep, plugin: AdmissionPlugin): void {
  const { step, operation, lastMs } = running;
  running.lastMs = running.clock.monotonicMs();
  const cell = passing.get(plugin)?.[step + operation] ?? firstPassing(plugin, step, operation);
  cell.observe((running.lastMs - lastMs) / 1000);
}

/** Records the end of the step, and the plugin that rejected the object, if any. */
export function endStep({ clock, step, operation, startMs, lastMs }: RunningStep, rejectedBy?: AdmissionPlugin): void {
  const nowMs = clock.monotonicMs();
  if (rejectedBy !== undefined) controllers.observeMs(nowMs - lastMs, [rejectedBy.name, step, operation, 'true']);
  steps.observeMs(nowMs - startMs, [step, operation, String(rejectedBy !== undefined)]);
}
