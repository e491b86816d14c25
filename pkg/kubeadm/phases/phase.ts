import { explain, KubeadmError } from '../config/kubeadm-error.ts';

/** Work that a phase has started, and that the next phases do not need. It prints nothing. */
interface Remainder {
  readonly done: Promise<void>;
  /** The path of the first phase that needs the result. */
  readonly before: string;
}

/**
 * One step of a command, or a group of steps. Every step is idempotent and completes the work of an interrupted run.
 */
export interface Phase<C> {
  readonly name: string;
  readonly description: string;
  readonly run?: (context: C) => Promise<Remainder | void> | void;
  readonly phases?: readonly Phase<C>[];
  /** The path of an earlier phase. This one needs nothing from that phase or from those in between. */
  readonly startsWith?: string;
}

export interface PhaseRow<C> {
  /** For example, certs/apiserver. */
  readonly path: string;
  readonly depth: number;
  readonly phase: Phase<C>;
}

/** Flattens phases and their subphases in execution order. */
export function phaseRows<C>(phases: readonly Phase<C>[], above = '', depth = 0): readonly PhaseRow<C>[] {
  return phases.flatMap((phase) => {
    const path = `${above}${phase.name}`;
    return [{ path, depth, phase }, ...phaseRows(phase.phases ?? [], `${path}/`, depth + 1)];
  });
}

function checkNames<C>(rows: readonly PhaseRow<C>[], names: readonly string[]): void {
  const wrong = names.find((name) => !rows.some(({ path }) => path === name));
  if (wrong !== undefined)
    throw new KubeadmError(
      'bad-input',
      `invalid phase name: ${wrong}; valid phases: ${rows.map(({ path }) => path).join(', ')}`,
    );
}

const isWithin = (path: string, names: readonly string[]): boolean =>
  names.some((name) => path === name || path.startsWith(`${name}/`));

/** All phases, or those in `only` with their subphases, except those in `skip`. */
interface Selection {
  readonly skip?: readonly string[];
  readonly only?: readonly string[];
}

function selectedRows<C>(phases: readonly Phase<C>[], { skip = [], only }: Selection): readonly PhaseRow<C>[] {
  const rows = phaseRows(phases);
  const skipped = skip.map((name) => name.toLowerCase());
  checkNames(rows, [...skipped, ...(only ?? [])]);
  return rows.filter(({ path }) => (only === undefined || isWithin(path, only)) && !isWithin(path, skipped));
}

/** Runs the selected phases one after the other. An unknown name is rejected before any phase runs. */
export async function runPhases<C>(phases: readonly Phase<C>[], context: C, selection: Selection = {}): Promise<void> {
  for (const { path, phase } of selectedRows(phases, selection)) {
    const remainder = await runNamed(path, phase, context);
    await remainder?.done;
  }
}

/**
 * Like `runPhases`, with the same output and the same error, but starts a phase as early as its `startsWith` allows,
 * and waits for a remainder as late as its `before` allows. It rejects only when all started phases have ended.
 */
export async function runPhasesOverlapping<C extends { readonly printLine: (line: string) => void }>(
  phases: readonly Phase<C>[],
  context: C,
  selection: Selection = {},
): Promise<void> {
  const rows = selectedRows(phases, selection);
  const order = phaseRows(phases).map(({ path }) => path);
  const remainders: Remainder[] = [];
  const early = new Map<string, { readonly done: Promise<Remainder | undefined>; readonly lines: readonly string[] }>();
  const startEarly = ({ path, phase }: PhaseRow<C>): void => {
    const lines: string[] = [];
    const done = runNamed(path, phase, { ...context, printLine: (line: string) => void lines.push(line) });
    // The error is thrown in the phase's turn.
    done.catch(() => undefined);
    early.set(path, { done, lines });
  };
  try {
    for (const { path, phase } of rows) {
      const due = remainders.filter(({ before }) => order.indexOf(before) <= order.indexOf(path));
      for (const remainder of due) await remainder.done;
      const { done, lines } = early.get(path) ?? { done: runNamed(path, phase, context), lines: [] };
      for (const row of rows) if (row.phase.startsWith === path) startEarly(row);
      const remainder = await done.finally(() => lines.forEach((line) => context.printLine(line)));
      if (remainder !== undefined) remainders.push(remainder);
    }
    for (const { done } of remainders) await done;
  } finally {
    const startedEarly = [...early.values()].map(async ({ done }) => (await done)?.done);
    await Promise.allSettled([...startedEarly, ...remainders.map(({ done }) => done)]);
  }
}

/** Runs a phase and adds its name to any error. */
async function runNamed<C>(path: string, phase: Phase<C>, context: C): Promise<Remainder | undefined> {
  try {
    const remainder = await phase.run?.(context);
    if (remainder === undefined) return undefined;
    const done = remainder.done.catch((err: unknown) => Promise.reject(phaseError(path, err)));
    // The error is thrown when the remainder is due.
    done.catch(() => undefined);
    return { ...remainder, done };
  } catch (err) {
    throw phaseError(path, err);
  }
}

function phaseError(path: string, err: unknown): KubeadmError {
  const isOurs = err instanceof KubeadmError;
  return new KubeadmError(
    isOurs ? err.code : 'failed',
    `error execution phase ${path}: ${isOurs ? err.message : explain(err)}`,
    isOurs ? { cause: err.cause } : {},
  );
}

/** Formats the phases as an indented list for --help. */
export function phaseList<C>(phases: readonly Phase<C>[]): string {
  const rows = phaseRows(phases);
  const label = ({ depth, phase }: PhaseRow<C>): string => `${'  '.repeat(depth)}${depth > 0 ? '/' : ''}${phase.name}`;
  const width = Math.max(...rows.map((row) => label(row).length)) + 2;
  return rows.map((row) => `${label(row).padEnd(width)}${row.phase.description}\n`).join('');
}
