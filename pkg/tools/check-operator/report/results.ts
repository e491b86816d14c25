import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { entryPattern, ignoreInGit } from '../../../base/files/git-ignore.ts';
import type { Problem } from '../reference-problems.ts';
import { explainExit } from '../run/operator-log.ts';
import type { RunResult } from '../run/run.ts';
import type { Scenario } from '../run/session.ts';
import type { Observed } from '../run/with-session.ts';
import { idleStepWarnings, stepWrites, stuckStepWarnings } from '../step-effects.ts';
import type { ExitContext, ExitReport, Finding, PlanOutcome, Report, StepWrites } from './finding.ts';
import { commandLine } from './format.ts';

export interface Reporter {
  /** Returns the command line that repeats the check with only this plan, or without faults. */
  replay(plan?: string): readonly string[];
  progress(phase: string, done?: number, total?: number): void;
}

/** Limits the files for an operator whose last words differ each time. Further exits are grouped by their reason. */
const exitMessagesMax = 20;

/** Collects the results of a check, and saves the recordings and logs that they refer to. */
export class Results {
  readonly findings: Finding[] = [];
  readonly notes: Set<string>;
  readonly warnings = new Set<string>();
  readonly outcomes = new Map<string, PlanOutcome>();
  /** The new release's writes after each upgrade. */
  readonly upgradeWrites: StepWrites[] = [];
  plansPerMinute = 0;
  /** Until the operator has done any work, an exit means that the check is set up wrongly. */
  hasOperatorWorked = false;
  readonly progress: Reporter['progress'];
  readonly #scenario: Scenario;
  readonly #reporter: Reporter;
  #reference: RunResult | undefined;
  #runs = 0;
  readonly #exits = new Map<string, { report: ExitReport; runs: number }>();
  /** The index in `findings`, by signature. */
  readonly #signatures = new Map<string, number>();
  /** The run that each file name has been given to. */
  readonly #files = new Map<string, Observed['activity']>();
  constructor(scenario: Scenario, reporter: Reporter) {
    this.#scenario = scenario;
    this.#reporter = reporter;
    this.notes = new Set(scenario.installation.notes);
    this.progress = (...state) => reporter.progress(...state);
  }

  get hasFindings(): boolean {
    return this.findings.length > 0 || (this.hasOperatorWorked && this.#exitFindings().length > 0);
  }

  /** Sets the run whose writes the report shows. */
  setReference(run: RunResult): void {
    this.#reference = run;
  }

  /** Adds a finding. If an earlier one has the same signature, only adds the plans to that. */
  add(finding: Finding, signature?: string): void {
    const index = signature === undefined ? undefined : this.#signatures.get(signature);
    const equal = index === undefined ? undefined : this.findings[index];
    if (index === undefined || equal === undefined) {
      if (signature !== undefined) this.#signatures.set(signature, this.findings.length);
      this.findings.push(finding);
      return;
    }
    const plans = new Set([equal.otherPlans ?? [], finding.plan ?? [], finding.otherPlans ?? []].flat());
    this.findings[index] = { ...equal, otherPlans: [...plans].filter((id) => id !== equal.plan) };
  }

  /** Saves a run's recording and log, and returns the finding with their paths. */
  describe({ step, ...problem }: Problem, run: Observed): Finding {
    const name = this.#scenario.steps[step]?.name ?? '';
    const title = run.title ?? `${problem.kind} ${name} ${Object.values(problem.rule ?? {}).join(' ')}`;
    return { ...problem, step: name, ...this.#save(title, run) };
  }

  /** Counts a finished run, and notes its exits. `context` replaces theirs. */
  addRun(run: Observed, context?: ExitContext): void {
    this.#runs++;
    const counted = new Set<string>();
    for (const exit of run.exits) {
      const { message, lines } = explainExit(exit.output());
      const kind = `${context ?? exit.context} ${exit.reason}`;
      // Times, addresses and IDs differ between occurrences of one error.
      const exact = `${kind} ${message.replaceAll(/\w*\d\w*/g, '')}`;
      const key = this.#exits.has(exact) || this.#exits.size < exitMessagesMax ? exact : kind;
      const step = this.#scenario.steps[exit.step]?.name ?? '';
      const { report, runs } = this.#exits.get(key) ?? {
        report: {
          ...{ context: context ?? exit.context, reason: exit.reason, step, count: 0, plans: [], output: lines },
          ...this.#save(`operator-exit ${run.title ?? step}`, run),
        },
        runs: 0,
      };
      const plans = [...new Set([report.plans, run.title ?? []].flat())];
      this.#exits.set(key, {
        report: { ...report, count: report.count + 1, plans },
        runs: runs + (counted.has(key) ? 0 : 1),
      });
      counted.add(key);
    }
  }

  report(seconds: number): Report {
    const { steps, options } = this.#scenario;
    const reference = this.#reference;
    return {
      steps: steps.length - 1,
      writes: reference?.activity.writes.length ?? 0,
      plans: [...this.outcomes].map(([id, outcome]) => ({ id, outcome })),
      findings: [...this.findings, ...this.#exitFindings()],
      notes: [...this.notes],
      warnings: [
        ...(reference === undefined ? [] : idleStepWarnings(steps, reference)),
        ...stuckStepWarnings(steps, reference?.log ?? ''),
        ...this.warnings,
      ],
      stepWrites: [...(reference === undefined ? [] : stepWrites(steps, reference)), ...this.upgradeWrites],
      exits: [...this.#exits.values()].map(({ report }) => report),
      isUpgrade: options.upgradeFrom !== undefined,
      seconds,
      plansPerMinute: this.plansPerMinute,
    };
  }

  #exitFindings(): readonly Finding[] {
    return [...this.#exits.values()].flatMap(({ report, runs }): readonly Finding[] => {
      const { context, step, reason, output, plans, replay, recording, log } = report;
      if (context !== 'no-fault') return [];
      // In a plan with a fault, this exit came before the fault, so the plan is not to blame.
      const [plan, ...otherPlans] = this.#scenario.options.upgradeFrom === undefined ? [] : plans;
      return [
        {
          ...{ kind: 'operator-exit', step, summary: `the operator ${reason}`, details: output },
          ...(plan !== undefined && { plan, otherPlans }),
          ...{ runs: { affected: runs, total: this.#runs }, replay, recording, log },
        },
      ];
    });
  }

  #save(title: string, run: Observed): Pick<Finding, 'replay' | 'recording' | 'log'> {
    const { recordings } = this.#scenario.options;
    const base = path.join(recordings, title.replaceAll(/\W+/g, '-').replace(/-$/, '').slice(0, 200));
    let stem = base;
    for (let number = 2; (this.#files.get(stem) ?? run.activity) !== run.activity; number++) stem = `${base}-${number}`;
    this.#files.set(stem, run.activity);
    const [recording, log] = [`${stem}.json.gz`, `${stem}.log`];
    mkdirSync(recordings, { recursive: true });
    ignoreInGit(
      recordings,
      [recording, log].map((file) => entryPattern(path.basename(file))),
    );
    if (run.recording === undefined) {
      rmSync(recording, { force: true });
      this.warnings.add(`${recording} could not be recorded; the replay command records it again`);
    } else copyFileSync(run.recording, recording);
    writeFileSync(log, run.log);
    return { replay: commandLine(this.#reporter.replay(run.title)), recording, log };
  }
}
