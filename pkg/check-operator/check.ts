import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { CheckError, type CheckOptions } from './check-options.ts';
import { buildPlans, type Plan } from './plans.ts';
import {
  deniedRequests,
  escalations,
  leftovers,
  type Problem,
  referenceNotes,
  writeLoop,
} from './reference-problems.ts';
import type { Finding, PlanOutcome, Report } from './report/finding.ts';
import { commandLine } from './report/format.ts';
import { writeDifferences } from './report/write-differences.ts';
import { logTail, withLogTail } from './run/operator-process.ts';
import { RunQueue } from './run/run-queue.ts';
import { type Baseline, type RunOptions, type RunResult, runSteps } from './run/run.ts';
import type { Scenario } from './run/session.ts';
import { install } from './setup/install.ts';
import { readExecRules } from './setup/manifests.ts';
import { readSteps } from './setup/steps.ts';
import { Expectation } from './state/expectation.ts';
import { parseIgnoreRules } from './state/fields.ts';
import { Naming } from './state/naming.ts';

export interface CheckEnvironment {
  /** Returns the command line that repeats the check with only this plan, or without faults. */
  replay(plan?: string): readonly string[];
  progress(phase: string, done?: number, total?: number): void;
  readonly signal: AbortSignal;
}

type References = readonly [RunResult, ...RunResult[]];

const rbacRoundsMax = 25;
/** The quiet time after which a step ends if its state is as expected: in the first pass, and in reruns. */
const fastQuietMs = 250;
const carefulQuietMs = 2_000;

const signatureOf = ({ step, differences }: RunResult): string =>
  JSON.stringify([step, differences.map(({ key }) => key).sort()]);

/** One check: the reference runs, a run for each plan, and reruns that confirm the findings. */
class Check {
  readonly findings: Finding[] = [];
  readonly notes = new Set<string>();
  readonly outcomes = new Map<string, PlanOutcome>();
  writes = 0;
  plansPerMinute = 0;
  #scenario: Scenario;
  readonly #environment: CheckEnvironment;
  readonly #queue: RunQueue;
  /** Runs without faults that wait long at one step, by step. */
  readonly #controls = new Map<number, Promise<RunResult>>();
  /** Equal for findings with the same step and differences. */
  readonly #signatures = new Map<Finding, string>();
  constructor(scenario: Scenario, environment: CheckEnvironment, queue: RunQueue) {
    this.#scenario = scenario;
    this.#environment = environment;
    this.#queue = queue;
  }

  #run(options: Partial<RunOptions> = {}): Promise<RunResult> {
    return this.#queue.add(() =>
      runSteps(this.#scenario, { patienceMs: this.#scenario.options.patienceMs, ...options }),
    );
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
    if (this.#queue.limit > 1) this.#queue.limit *= 2;
    let done = 0;
    const confirmations = [
      ...steps.flatMap(({ deletes }, step) =>
        deletes && leftovers(steps, first, step).length > 0 ? [this.#confirmLeftovers(first, step, baseline)] : [],
      ),
      ...candidates.map((group) => this.#confirmGroup(group, first, baseline)),
    ];
    const showProgress = (): void =>
      this.#environment.progress('rerunning with a longer wait', done++, confirmations.length);
    if (confirmations.length > 0) showProgress();
    const confirmed = await Promise.all(confirmations.map((confirmation) => confirmation.finally(showProgress)));
    for (const finding of confirmed.flat()) this.#addMerged(finding);
  }

  /** Runs without faults until RBAC denies nothing, granting each missing rule. Returns undefined if faults cannot be checked. */
  async #firstReference(): Promise<RunResult | undefined> {
    const { options } = this.#scenario;
    this.#environment.progress('running without faults');
    let run = await this.#run({ records: true });
    for (let round = 1; run.activity.denied.size > 0; round++) {
      for (const problem of deniedRequests(run)) this.findings.push(this.#describe(problem, run));
      if (round === rbacRoundsMax) throw new CheckError('too many RBAC rules are missing');
      this.notes.add('the check granted the missing RBAC rules and continued');
      this.#environment.progress('running without faults, with the missing RBAC rules');
      const installation = await install(
        options,
        this.findings.flatMap(({ rule }) => (rule === undefined ? [] : [rule])),
      );
      this.#scenario = { ...this.#scenario, installation };
      run = await this.#run({ records: true });
    }
    this.writes = run.activity.writes.length;
    for (const note of referenceNotes(run)) this.notes.add(note);
    for (const problem of escalations(run)) this.findings.push(this.#describe(problem, run));
    const [exit] = run.exits;
    const didSomething =
      run.activity.writes.some(({ step }) => step > 0) || run.states.some(({ commands }) => commands.length > 0);
    if (run.loop === undefined && !didSomething) {
      const cause =
        exit === undefined ? 'changed nothing in any step; check --steps, and the namespace that it watches' : exit;
      throw new CheckError(withLogTail(`the operator ${cause}`, run.log));
    }
    if (run.loop === undefined && exit === undefined) return run;
    this.#environment.progress('rerunning without faults');
    const again = await this.#run({ records: true });
    if (again.loop === undefined && again.exits.length === 0) return again;
    this.#reportBroken(again);
    return undefined;
  }

  #reportBroken(run: RunResult): void {
    const exit: Problem = {
      kind: 'operator-exit',
      step: run.step,
      summary: `the operator ${run.exits[0]}`,
      details: logTail(run.log, 6),
    };
    this.findings.push(this.#describe(run.loop === undefined ? exit : writeLoop(run.step, run.loop), run));
    this.notes.add('faults were not checked, because the operator does not settle without them');
  }

  /** Two more runs show which fields differ by chance, and whether two copies of the operator can run at once. */
  async #moreReferences(first: RunResult): Promise<References | undefined> {
    this.#environment.progress('repeating the run without faults');
    const start = (): readonly Promise<RunResult>[] => [this.#run({ records: true }), this.#run({ records: true })];
    const results = await Promise.allSettled(start());
    this.#environment.signal.throwIfAborted();
    let others = results.flatMap((result) =>
      result.status === 'fulfilled' && result.value.exits.length === 0 ? [result.value] : [],
    );
    if (others.length < results.length) {
      if (this.#queue.limit > 1)
        this.notes.add('plans ran one at a time, because two copies of the operator failed; use {port} for its ports');
      this.#queue.limit = 1;
      others = await Promise.all(start());
    }
    const denied = others.find(({ activity }) => activity.denied.size > 0);
    const broken = others.find(({ loop, exits }) => loop !== undefined || exits.length > 0);
    if (denied !== undefined)
      this.findings.push(...deniedRequests(denied).map((problem) => this.#describe(problem, denied)));
    else if (broken !== undefined) this.#reportBroken(broken);
    return (denied ?? broken) ? undefined : [first, ...others];
  }

  /** Runs every plan once. Returns the plans whose state differed, grouped by difference. */
  async #firstPass(
    plans: readonly Plan[],
    baseline: Baseline,
  ): Promise<readonly (readonly (readonly [Plan, RunResult])[])[]> {
    if (plans.length === 0) return [];
    const startMs = performance.now();
    this.#environment.progress('running plans', 0, plans.length);
    // Some operators compare timestamps in whole seconds, and behave differently if steps follow each other quickly.
    const isFast = (await this.#run({ baseline, minQuietMs: fastQuietMs })).differences.length === 0;
    // Setting every outcome now keeps them in the order of the plans.
    for (const { id } of plans) this.outcomes.set(id, 'not-triggered');
    let done = 0;
    const results = await Promise.all(
      plans.map(async (plan) => {
        const run = await this.#run({ baseline, plan, minQuietMs: isFast ? fastQuietMs : carefulQuietMs });
        this.outcomes.set(plan.id, run.triggered ? 'passed' : 'not-triggered');
        if (run.exits.length > 0)
          this.notes.add(`the operator ${run.exits[0]} after some ${plan.fault.kind} faults, and was restarted`);
        this.#environment.progress('running plans', ++done, plans.length);
        return run.differences.length === 0 ? [] : [[plan, run] as const];
      }),
    );
    this.plansPerMinute = Math.round((plans.length * 60_000) / (performance.now() - startMs));
    const groups = new Map<string, (readonly [Plan, RunResult])[]>();
    for (const entry of results.flat())
      groups.set(signatureOf(entry[1]), [...(groups.get(signatureOf(entry[1])) ?? []), entry]);
    return [...groups.values()];
  }

  #rerun(baseline: Baseline, options: Partial<RunOptions>): Promise<RunResult> {
    const { patienceMs, confirmPatienceMs } = this.#scenario.options;
    return this.#run({
      baseline,
      patienceMs: confirmPatienceMs,
      minQuietMs: Math.min(carefulQuietMs, patienceMs),
      records: true,
      ...options,
    });
  }

  #control(step: number, baseline: Baseline): Promise<RunResult> {
    const control = this.#controls.get(step) ?? this.#rerun(baseline, { lingerAt: step });
    this.#controls.set(step, control);
    return control;
  }

  async #confirmLeftovers(first: RunResult, step: number, baseline: Baseline): Promise<readonly Finding[]> {
    const control = await this.#control(step, baseline);
    const [before = [], after = []] = [first, control].map((run) => leftovers(this.#scenario.steps, run, step));
    const [summary] = after;
    return before.length === 0 || summary === undefined
      ? []
      : [this.#describe({ kind: 'left-behind', step, summary, details: after }, control)];
  }

  /** Returns a rerun with the differences that it shares with the run before it, and that need the fault. */
  async #confirm(plan: Plan, previous: RunResult, baseline: Baseline, attempts = 2): Promise<RunResult | undefined> {
    const control = (): Promise<RunResult> => this.#control(previous.step, baseline);
    const [run] = await Promise.all([this.#rerun(baseline, { plan }), this.#queue.limit > 1 && control()]);
    this.outcomes.set(plan.id, run.triggered ? 'recovered' : 'not-triggered');
    if (!run.triggered || run.differences.length === 0) return undefined;
    const isIn = (other: RunResult, key: string): boolean =>
      other.step === run.step && other.differences.some((one) => one.key === key);
    if (!run.differences.some(({ key }) => isIn(previous, key)))
      return attempts > 1 ? this.#confirm(plan, run, baseline, attempts - 1) : undefined;
    const withoutFault = await control();
    const [late] = withoutFault.differences;
    if (late !== undefined)
      this.notes.add(`a longer wait changes the result even without faults; try a higher --patience (${late.message})`);
    const differences = run.differences.filter(({ key }) => !isIn(withoutFault, key));
    return differences.length === 0 ? undefined : { ...run, differences };
  }

  /** Confirms the first plan of a group. The others are rerun only if that one turns out differently. */
  async #confirmGroup(
    group: readonly (readonly [Plan, RunResult])[],
    reference: RunResult,
    baseline: Baseline,
  ): Promise<readonly Finding[]> {
    const [[plan, run] = [], ...rest] = group;
    if (plan === undefined || run === undefined) return [];
    const confirmed = await this.#confirm(plan, run, baseline);
    const isSame = confirmed !== undefined && signatureOf(confirmed) === signatureOf(run);
    const others = isSame
      ? []
      : await Promise.all(rest.map((entry) => this.#confirmGroup([entry], reference, baseline)));
    if (confirmed === undefined) return others.flat();
    const otherPlans = isSame ? rest.map(([{ id }]) => id) : [];
    for (const id of [plan.id, ...otherPlans]) this.outcomes.set(id, 'failed');
    const details = confirmed.differences.map(({ message }) => message);
    const finding = {
      ...this.#describe(
        { kind: 'fault', step: confirmed.step, summary: details[0] ?? '', details },
        confirmed,
        plan.id,
      ),
      ...writeDifferences(reference, confirmed, baseline.naming),
      plan: plan.id,
      fault: `${plan.description}${plan.step === confirmed.step ? '' : `, in ${this.#scenario.steps[plan.step]?.name}`}`,
      otherPlans,
    };
    this.#signatures.set(finding, signatureOf(confirmed));
    return [finding, ...others.flat()];
  }

  #addMerged(finding: Finding): void {
    const signature = this.#signatures.get(finding);
    const index = this.findings.findIndex(
      (other) => signature !== undefined && this.#signatures.get(other) === signature,
    );
    const equal = this.findings[index];
    if (equal === undefined || signature === undefined) return void this.findings.push(finding);
    const merged = {
      ...equal,
      otherPlans: [equal.otherPlans ?? [], finding.plan ?? [], finding.otherPlans ?? []].flat(),
    };
    this.#signatures.set(merged, signature);
    this.findings[index] = merged;
  }

  /** Saves a run's recording and log, and returns the finding with their paths. */
  #describe({ step, ...problem }: Problem, run: RunResult, plan?: string): Finding {
    const { options, steps } = this.#scenario;
    const name = steps[step]?.name ?? '';
    const title =
      plan ?? `${problem.kind} ${name} ${problem.rule === undefined ? '' : Object.values(problem.rule).join(' ')}`;
    const stem = path.join(options.recordings, title.replaceAll(/\W+/g, '-').replace(/-$/, '').slice(0, 200));
    const [recording, log] = [`${stem}.json.gz`, `${stem}.log`];
    mkdirSync(options.recordings, { recursive: true });
    if (run.recording !== undefined) copyFileSync(run.recording, recording);
    writeFileSync(log, run.log);
    return { ...problem, step: name, replay: commandLine(this.#environment.replay(plan)), recording, log };
  }
}

function selectPlans(plans: readonly Plan[], { only, faults }: CheckOptions): readonly Plan[] {
  if (only.length === 0) return plans.filter(({ fault }) => faults.includes(fault.kind));
  const selected = only.flatMap((text) => {
    const exact = plans.filter(({ id }) => id === text);
    const found = exact.length > 0 ? exact : plans.filter(({ id }) => id.includes(text));
    if (found.length === 0)
      throw new CheckError(`--only: no plan matches "${text}"; plans:\n  ${plans.map(({ id }) => id).join('\n  ')}`);
    return found;
  });
  return [...new Set(selected)];
}

/** Checks an operator. Rejects with CheckError if the check cannot run and has found nothing so far. */
export async function checkOperator(options: CheckOptions, environment: CheckEnvironment): Promise<Report> {
  const startMs = performance.now();
  const steps = readSteps(options.steps, options.waitFor);
  const ignored = parseIgnoreRules(options.ignore);
  const execRules = options.execRules === undefined ? [] : readExecRules(options.execRules);
  environment.progress('installing');
  const installation = await install(options);
  const directory = mkdtempSync(path.join(tmpdir(), 'check-operator-'));
  const stopping = new AbortController();
  const signal = AbortSignal.any([environment.signal, stopping.signal]);
  const queue = new RunQueue(options.jobs);
  const check = new Check({ options, installation, steps, ignored, execRules, directory, signal }, environment, queue);
  try {
    await check.execute();
  } catch (err) {
    if (!(err instanceof CheckError) || check.findings.length === 0) throw err;
    check.notes.add(`the check stopped early: ${err.message}`);
  } finally {
    stopping.abort();
    await queue.drain();
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
  return {
    steps: steps.length - 1,
    writes: check.writes,
    plans: [...check.outcomes].map(([id, outcome]) => ({ id, outcome })),
    findings: check.findings,
    notes: [...installation.notes, ...check.notes],
    seconds: Math.round((performance.now() - startMs) / 1000),
    plansPerMinute: check.plansPerMinute,
  };
}
