import { explain, KubeadmError } from '../config/kubeadm-error.ts';

/**
 * One step of a command, or a group of steps. Every step is idempotent and completes the work of an interrupted run.
 */
export interface Phase<C> {
  readonly name: string;
  readonly description: string;
  readonly run?: (context: C) => Promise<void> | void;
  readonly phases?: readonly Phase<C>[];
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

/**
 * Runs all phases, or those in `only` with their subphases, except those in `skip`. An unknown name is rejected before
 * any phase runs.
 */
export async function runPhases<C>(
  phases: readonly Phase<C>[],
  context: C,
  { skip = [], only }: { readonly skip?: readonly string[]; readonly only?: readonly string[] } = {},
): Promise<void> {
  const rows = phaseRows(phases);
  const skipped = skip.map((name) => name.toLowerCase());
  checkNames(rows, [...skipped, ...(only ?? [])]);
  for (const { path, phase } of rows) {
    const requested = only === undefined || isWithin(path, only);
    if (requested && !isWithin(path, skipped)) await runNamed(path, phase, context);
  }
}

/** Runs a phase and adds its name to any error. */
async function runNamed<C>(path: string, phase: Phase<C>, context: C): Promise<void> {
  try {
    await phase.run?.(context);
  } catch (err) {
    const isOurs = err instanceof KubeadmError;
    throw new KubeadmError(
      isOurs ? err.code : 'failed',
      `error execution phase ${path}: ${isOurs ? err.message : explain(err)}`,
      isOurs ? { cause: err.cause } : {},
    );
  }
}

/** Formats the phases as an indented list for --help. */
export function phaseList<C>(phases: readonly Phase<C>[]): string {
  const rows = phaseRows(phases);
  const label = ({ depth, phase }: PhaseRow<C>): string => `${'  '.repeat(depth)}${depth > 0 ? '/' : ''}${phase.name}`;
  const width = Math.max(...rows.map((row) => label(row).length)) + 2;
  return rows.map((row) => `${label(row).padEnd(width)}${row.phase.description}\n`).join('');
}
