/** The fields of Ginkgo's JSON report that are used here. */
export interface SuiteReport {
  readonly SuiteSucceeded: boolean;
  readonly PreRunStats: { readonly SpecsThatWillRun: number };
  readonly SpecialSuiteFailureReasons?: readonly string[] | null;
  readonly SpecReports?: readonly SpecReport[] | null;
}

interface SpecReport {
  readonly ContainerHierarchyTexts?: readonly string[] | null;
  readonly LeafNodeType: string;
  readonly LeafNodeText: string;
  readonly State: string;
  /** 0 for a spec that did not start. */
  readonly NumAttempts: number;
}

export interface Results {
  readonly succeeded: boolean;
  /** The number of specs that match the focus. It is the sum of the next five fields. */
  readonly selected: number;
  readonly passed: readonly string[];
  readonly failed: readonly string[];
  /** The specs that started, and skipped themselves. */
  readonly skipped: readonly string[];
  /** The specs that were running when the suite was interrupted. */
  readonly interrupted: readonly string[];
  readonly notRun: number;
  /** Failures outside the specs. */
  readonly errors: readonly string[];
}

const noSpecRan = 'no spec ran; check FOCUS and SKIP';

/** `report` is undefined if e2e.test wrote none. */
export function resultsOf(exitCode: number, report: SuiteReport | undefined): Results {
  const nodes = report?.SpecReports ?? [];
  const started = nodes.filter((spec) => spec.LeafNodeType === 'It' && spec.NumAttempts > 0);
  const inState = (state: string): readonly string[] => titlesOf(started.filter((spec) => spec.State === state));
  const [passed, skipped, interrupted] = [inState('passed'), inState('skipped'), inState('interrupted')];
  const failed = titlesOf(started.filter(hasFailed));
  const selected = report?.PreRunStats.SpecsThatWillRun ?? 0;
  const errors = [
    ...titlesOf(nodes.filter((node) => !started.includes(node) && hasFailed(node))).map((title) => `${title} failed`),
    ...(report?.SpecialSuiteFailureReasons ?? []),
  ];
  if (failed.length + errors.length === 0) {
    if (report === undefined) errors.push(`e2e.test wrote no report (exit code ${exitCode})`);
    else if (exitCode !== 0 || !report.SuiteSucceeded) errors.push(`e2e.test failed (exit code ${exitCode})`);
    else if (passed.length === 0) errors.push(noSpecRan);
  }
  const succeeded = failed.length + errors.length === 0;
  return { succeeded, selected, passed, failed, skipped, interrupted, notRun: selected - started.length, errors };
}

/** Adds up several runs. The filters may leave some of them without specs, but not all. */
export function combineResults(runs: readonly Results[]): Results {
  const passed = runs.flatMap((run) => run.passed);
  const failed = runs.flatMap((run) => run.failed);
  const errors = runs.flatMap((run) => run.errors).filter((error) => error !== noSpecRan);
  if (passed.length + failed.length + errors.length === 0) errors.push(noSpecRan);
  return {
    succeeded: failed.length + errors.length === 0,
    selected: runs.reduce((sum, run) => sum + run.selected, 0),
    passed,
    failed,
    skipped: runs.flatMap((run) => run.skipped),
    interrupted: runs.flatMap((run) => run.interrupted),
    notRun: runs.reduce((sum, run) => sum + run.notRun, 0),
    errors,
  };
}

function hasFailed({ State: state }: SpecReport): boolean {
  return !['passed', 'skipped', 'pending', 'interrupted'].includes(state);
}

function titlesOf(specs: readonly SpecReport[]): readonly string[] {
  return specs
    .map((spec) => [...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText || spec.LeafNodeType].join(' '))
    .sort();
}
