import { CheckError } from './check-options.ts';
import { buildPlans, causeOf, type Plan, selectPlans } from './plans.ts';
import {
  deniedRequests,
  escalations,
  leftovers,
  rbacRoundsMax,
  referenceNotes,
  writeLoop,
} from './reference-problems.ts';
import type { Finding } from './report/finding.ts';
import type { Results } from './report/results.ts';
import { writeDifferences } from './report/write-differences.ts';
import { type Baseline, type RunOptions, type RunResult, runSteps } from './run/run.ts';
import type { Runner } from './run/runner.ts';
import type { Scenario } from './run/session.ts';
import { install } from './setup/install.ts';
import { Expectation } from './state/expectation.ts';
import { Naming } from './state/naming.ts';
import { requireEffect } from './step-effects.ts';

/** A finding, with a value that is equal for findings with the same step and differences. */
interface Confirmed {
  readonly finding: Finding;
  readonly signature?: string;
}

type References = readonly [RunResult, ...RunResult[]];

/** The quiet time after which a step ends if its state is as expected: in the first pass, and in reruns. */
const fastQuietMs = 250;
const carefulQuietMs = 2_000;

const signatureOf = ({ step, differences }: RunResult): string =>
  JSON.stringify([step, differences.map(({ key }) => key).sort()]);

const isClean = ({ loop, exits }: RunResult): boolean => loop === undefined && exits.length === 0;

/** The check of faults: the reference runs, a run for each plan, and reruns that confirm the findings. */
export class FaultCheck {
  #scenario: Scenario;
  readonly #results: Results;
  readonly #runner: Runner;
  /** Runs without faults that wait long at one step, by step. */
  readonly #controls = new Map<number, Promise<RunResult>>();
  constructor(scenario: Scenario, results: Results, runner: Runner) {
    this.#scenario = scenario;
    this.#results = results;
    this.#runner = runner;
  }

  #start(options: Partial<RunOptions>): Promise<RunResult> {
    return runSteps(this.#scenario, { settleMs: this.#scenario.options.settleMs, ...options });
  }

  #run(options: Partial<RunOptions>): Promise<RunResult> {
    return this.#runner.run(() => this.#start(options));
  }

  async execute(): Promise<void> {
    const first = await this.#firstReference();
    if (first === undefined) return;
    const references = await this.#moreReferences(first);
    if (references === undefined) return;
    const { steps, options } = this.#scenario;
    const naming = new Naming(
      references.map(({ states, activity }) =>
        [...states.flatMap(({ objects }) => objects), ...activity.writes].map(({ id }) => id),
      ),
    );
    const expectation = new Expectation(
      references.map(({ states }) => states),
      naming,
    );
    const startupWatches = first.startupWatches.filter((one) =>
      references.every((run) => run.startupWatches.includes(one)),
    );
    const baseline = { naming, expectation, startupWatches };
    const candidates = await this.#firstPass(selectPlans(buildPlans(steps, references, naming), options), baseline);
    // Reruns mostly wait, so more of them fit.
    if (this.#runner.queue.limit > 1) this.#runner.queue.limit *= 2;
    let done = 0;
    const confirmations = [
      ...steps.flatMap(({ deletes }, step) =>
        deletes && leftovers(steps, first, step).length > 0 ? [this.#confirmLeftovers(first, step, baseline)] : [],
      ),
      ...candidates.map((group) => this.#confirmGroup(group, first, baseline)),
    ];
    const showProgress = (): void =>
      this.#results.progress('rerunning with a longer wait', done++, confirmations.length);
    if (confirmations.length > 0) showProgress();
    const confirmed = await Promise.all(confirmations.map((confirmation) => confirmation.finally(showProgress)));
    for (const { finding, signature } of confirmed.flat()) this.#results.add(finding, signature);
  }

  /** Runs without faults until RBAC denies nothing, granting each missing rule. Returns undefined if faults cannot be checked. */
  async #firstReference(): Promise<RunResult | undefined> {
    const { options } = this.#scenario;
    const results = this.#results;
    results.progress('running without faults');
    let run = await this.#run({ records: true });
    for (let round = 1; run.activity.denied.size > 0; round++) {
      for (const problem of deniedRequests(run)) results.add(results.describe(problem, run));
      if (round === rbacRoundsMax) throw new CheckError('too many RBAC rules are missing');
      results.notes.add('the check granted the missing RBAC rules and continued');
      results.progress('running without faults, with the missing RBAC rules');
      const grants = results.findings.flatMap(({ rule }) => (rule === undefined ? [] : [rule]));
      this.#scenario = { ...this.#scenario, installation: await install(options, { grants }) };
      run = await this.#run({ records: true });
    }
    for (const note of referenceNotes(run)) results.notes.add(note);
    for (const problem of escalations(run)) results.add(results.describe(problem, run));
    results.setReference(run);
    if (run.loop === undefined) requireEffect(run);
    results.hasOperatorWorked = true;
    const clean = await this.#cleanRun(run);
    if (clean !== undefined) results.setReference(clean);
    return clean;
  }

  /** Returns the run, or a second one if it had an exit or a loop. Returns undefined if that has one too. */
  async #cleanRun(run: RunResult): Promise<RunResult | undefined> {
    if (isClean(run)) return run;
    const results = this.#results;
    results.progress('rerunning without faults');
    const again = await this.#run({ records: true });
    if (again.loop !== undefined) results.add(results.describe(writeLoop(again.step, again.loop), again), 'loop');
    else if (run.loop !== undefined)
      results.warnings.add(`one run without faults had a ${writeLoop(run.step, run.loop).summary}`);
    if (isClean(again)) return again;
    results.notes.add('faults were not checked, because the operator does not settle without them');
    return undefined;
  }

  /** Two more runs show which fields differ by chance, and whether two copies of the operator can run at once. */
  async #moreReferences(first: RunResult): Promise<References | undefined> {
    const results = this.#results;
    results.progress('repeating the run without faults');
    const start = (): Promise<RunResult> => this.#start({ records: true });
    const references: [RunResult, ...RunResult[]] = [first];
    for (const run of await this.#runner.runTogether([start, start])) {
      const clean = run.activity.denied.size > 0 ? run : await this.#cleanRun(run);
      if (clean === undefined) return undefined;
      for (const problem of deniedRequests(clean)) results.add(results.describe(problem, clean));
      if (clean.activity.denied.size > 0) return undefined;
      references.push(clean);
    }
    return references;
  }

  /** Runs every plan once. Returns the plans whose state differed, grouped by difference. */
  async #firstPass(
    plans: readonly Plan[],
    baseline: Baseline,
  ): Promise<readonly (readonly (readonly [Plan, RunResult])[])[]> {
    if (plans.length === 0) return [];
    const startMs = performance.now();
    this.#results.progress('running plans', 0, plans.length);
    // Some operators compare timestamps in whole seconds, and behave differently if steps follow each other quickly.
    const isFast = (await this.#run({ baseline, minQuietMs: fastQuietMs })).differences.length === 0;
    // Setting every outcome now keeps them in the order of the plans.
    for (const { id } of plans) this.#results.outcomes.set(id, 'not-triggered');
    let done = 0;
    const results = await Promise.all(
      plans.map(async (plan) => {
        const run = await this.#run({ baseline, plan, minQuietMs: isFast ? fastQuietMs : carefulQuietMs });
        this.#results.outcomes.set(plan.id, run.triggered ? 'passed' : 'not-triggered');
        const exit = run.exits.find(({ context }) => context === 'fault');
        if (exit !== undefined)
          this.#results.notes.add(
            `the operator ${exit.reason} after some ${plan.fault.kind} faults, and was restarted`,
          );
        this.#results.progress('running plans', ++done, plans.length);
        return run.differences.length === 0 ? [] : [[plan, run] as const];
      }),
    );
    this.#results.plansPerMinute = Math.round((plans.length * 60_000) / (performance.now() - startMs));
    const groups = Map.groupBy(results.flat(), ([, result]) => signatureOf(result));
    return [...groups.values()];
  }

  #rerun(baseline: Baseline, options: Partial<RunOptions>): Promise<RunResult> {
    const { settleMs, confirmMs } = this.#scenario.options;
    return this.#run({
      baseline,
      settleMs: confirmMs,
      minQuietMs: Math.min(carefulQuietMs, settleMs),
      records: true,
      ...options,
    });
  }

  #control(step: number, baseline: Baseline): Promise<RunResult> {
    const control = this.#controls.get(step) ?? this.#rerun(baseline, { lingerAt: step });
    this.#controls.set(step, control);
    return control;
  }

  async #confirmLeftovers(first: RunResult, step: number, baseline: Baseline): Promise<readonly Confirmed[]> {
    const control = await this.#control(step, baseline);
    const [before = [], after = []] = [first, control].map((run) => leftovers(this.#scenario.steps, run, step));
    const [summary] = after;
    if (before.length === 0 || summary === undefined) return [];
    const waitedSeconds = this.#scenario.options.confirmMs / 1000;
    const problem = { kind: 'left-behind', step, summary, details: after, waitedSeconds } as const;
    return [{ finding: this.#results.describe(problem, control) }];
  }

  /** Returns a rerun with the differences that it shares with the run before it, and that need the fault. */
  async #confirm(plan: Plan, previous: RunResult, baseline: Baseline, attempts = 2): Promise<RunResult | undefined> {
    const control = (): Promise<RunResult> => this.#control(previous.step, baseline);
    const [run] = await Promise.all([this.#rerun(baseline, { plan }), this.#runner.queue.limit > 1 && control()]);
    this.#results.outcomes.set(plan.id, run.triggered ? 'recovered' : 'not-triggered');
    if (!run.triggered || run.differences.length === 0) return undefined;
    const isIn = (other: RunResult, key: string): boolean =>
      other.step === run.step && other.differences.some((one) => one.key === key);
    if (!run.differences.some(({ key }) => isIn(previous, key)))
      return attempts > 1 ? this.#confirm(plan, run, baseline, attempts - 1) : undefined;
    const withoutFault = await control();
    const [late] = withoutFault.differences;
    if (late !== undefined)
      this.#results.notes.add(
        `a longer wait changes the result even without faults; try a higher --settle-time (${late.message})`,
      );
    const differences = run.differences.filter(({ key }) => !isIn(withoutFault, key));
    return differences.length === 0 ? undefined : { ...run, differences };
  }

  /** Confirms the first plan of a group. The others are rerun only if that one turns out differently. */
  async #confirmGroup(
    group: readonly (readonly [Plan, RunResult])[],
    reference: RunResult,
    baseline: Baseline,
  ): Promise<readonly Confirmed[]> {
    const [[plan, run] = [], ...rest] = group;
    if (plan === undefined || run === undefined) return [];
    const confirmed = await this.#confirm(plan, run, baseline);
    const isSame = confirmed !== undefined && signatureOf(confirmed) === signatureOf(run);
    const others = isSame
      ? []
      : await Promise.all(rest.map((entry) => this.#confirmGroup([entry], reference, baseline)));
    if (confirmed === undefined) return others.flat();
    const otherPlans = isSame ? rest.map(([{ id }]) => id) : [];
    for (const id of [plan.id, ...otherPlans]) this.#results.outcomes.set(id, 'failed');
    const details = confirmed.differences.map(({ message }) => message);
    const { steps, options } = this.#scenario;
    const stepName = steps[plan.step]?.name ?? '';
    const finding = {
      ...this.#results.describe({ kind: 'fault', step: confirmed.step, summary: details[0] ?? '', details }, confirmed),
      ...writeDifferences(reference, confirmed, baseline.naming),
      plan: plan.id,
      fault: `${plan.description}${plan.step === confirmed.step ? '' : `, in ${stepName}`}`,
      otherPlans,
      cause: causeOf(plan, stepName, confirmed.gaveUpOnWrite),
      ...(confirmed.loop === undefined && { waitedSeconds: options.confirmMs / 1000 }),
    };
    return [{ finding, signature: signatureOf(confirmed) }, ...others.flat()];
  }
}
