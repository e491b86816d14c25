import { reading, type Instrument } from '../../base/metrics/instruments.ts';

let crashes = 0;

/** Counts a validation that ended with an unexpected exception, which is a bug of the server. */
export function countValidationCrash(): void {
  crashes++;
}

/** Upstream's e2e suite requires both counters to exist, and to be zero after its last spec. */
export const validationMetrics: readonly Instrument[] = [
  reading(
    'counter',
    'apiserver_validation_declarative_validation_mismatch_total',
    'Disagreements between two implementations of validation. Always 0, because this server has only one.',
    () => 0,
  ),
  reading(
    'counter',
    'apiserver_validation_declarative_validation_panic_total',
    'Validations of an object that ended with an unexpected exception.',
    () => crashes,
  ),
];
