import { CheckError, type Release } from '../check-options.ts';
import { matchPlans } from '../plans.ts';
import { writeLoop } from '../reference-problems.ts';
import type { Results } from '../report/results.ts';
import { withLogTail } from '../run/operator-log.ts';
import { runSteps } from '../run/run.ts';
import type { Runner } from '../run/runner.ts';
import type { Scenario } from '../run/session.ts';
import { install } from '../setup/install.ts';
import { requireEffect } from '../step-effects.ts';
import { runUpgrade, type Upgrade } from './upgrade-run.ts';

/** Installs the old release, and runs all steps under it. */
async function prepare(current: Scenario, release: Release, results: Results, runner: Runner): Promise<Upgrade> {
  const options = { ...current.options, ...release };
  const old = { ...current, options, installation: await install(options, { isOld: true }) };
  for (const note of old.installation.notes) results.notes.add(note);
  results.progress('running the old release');
  const reference = await runner.run(() => runSteps(old, { settleMs: options.settleMs }));
  const { loop, step, states, exits, log } = reference;
  if (loop !== undefined) throw new CheckError(writeLoop(step, loop).summary);
  requireEffect(reference);
  if (states.length < current.steps.length)
    throw new CheckError(withLogTail(`the operator ${exits.at(-1)?.reason ?? 'did not finish the steps'}`, log));
  results.setReference(reference);
  return { old, current, reference };
}

/** Checks the upgrade from an old release, once after each step that does not delete. */
export async function checkUpgrade(
  current: Scenario,
  release: Release,
  results: Results,
  runner: Runner,
): Promise<void> {
  const { steps, options } = current;
  const all = steps.flatMap(({ name, deletes }, step) =>
    step === 0 || deletes ? [] : [{ id: `upgrade ${name}`, step }],
  );
  if (all.length === 0) throw new CheckError('--steps: an upgrade needs a step that does not delete');
  const plans = options.only.length === 0 ? all : [...new Set(options.only.flatMap((text) => matchPlans(all, text)))];
  const upgrade = await prepare(current, release, results, runner).catch((err: unknown) => {
    throw err instanceof CheckError ? new CheckError(`with the old release: ${err.message}`) : err;
  });
  results.hasOperatorWorked = true;
  const startMs = performance.now();
  const finished = new Set<string>();
  const showProgress = (): void => results.progress('upgrading', finished.size, plans.length);
  showProgress();
  const runs = await runner.runTogether(
    plans.map(({ id, step }) => async () => {
      const run = await runUpgrade(upgrade, step, id);
      finished.add(id);
      showProgress();
      return { ...run, id, after: step };
    }),
  );
  results.plansPerMinute = Math.round((plans.length * 60_000) / (performance.now() - startMs));
  for (const run of runs) {
    const { id, after, problems, warnings, writes, exits } = run;
    const hasExited = exits.some(({ context }) => context === 'no-fault');
    results.outcomes.set(id, problems.length > 0 || hasExited ? 'failed' : 'passed');
    results.upgradeWrites.push({ step: id, writes });
    for (const warning of warnings) results.warnings.add(warning);
    const fault = `the operator is upgraded after ${steps[after]?.name}`;
    for (const problem of problems) {
      const finding = { ...results.describe(problem, run), plan: id, fault, otherPlans: [] };
      results.add(finding, JSON.stringify([problem.kind, problem.rule ?? problem.summary]));
      if (problem.rule !== undefined) results.notes.add('the check granted the missing RBAC rules and continued');
    }
  }
}
