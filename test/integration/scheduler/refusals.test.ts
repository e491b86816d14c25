import { attemptsWithBackoff, testRefusals } from '../../../pkg/client/testing/idempotence/stuck-objects.ts';
import { scheduler, trials } from '../../../pkg/scheduler/testing/scheduler-trials.ts';

/** After an error, upstream's back-off grows from one second to ten. */
const attemptsPerHour = attemptsWithBackoff(1000, 10_000);

for (const [name, trial] of trials) testRefusals(name, scheduler, trial, attemptsPerHour);
