import { sleep } from '../../../base/clock.ts';
import type { Files } from '../files.ts';
import { commandsPerPause, runningCommandsMax } from '../limits.ts';
import { ScriptAbort, type ShellState, type Streams } from './shell-state.ts';

const pauseMs = 100;
/** A background job counts as this many commands toward the next pause, because it costs that much more. */
const commandsPerJob = 20;

interface Budget {
  running: number;
  jobs: number;
  /** Commands since the last pause. */
  started: number;
  pauses: number;
}

/** One budget per container, keyed by the file system that all of its shells share. */
const budgets = new WeakMap<Files, Budget>();

function budgetOf({ system: { files } }: ShellState): Budget {
  const budget = budgets.get(files) ?? { running: 0, jobs: 0, started: 0, pauses: 0 };
  budgets.set(files, budget);
  return budget;
}

function rejectFork(state: ShellState, streams: Streams): never {
  streams.err(`${state.name}: can't fork: Resource temporarily unavailable\n`);
  throw new ScriptAbort();
}

/** Runs one command, within the limits that stop endless recursion and fork bombs. */
export async function withinBudget(state: ShellState, streams: Streams, run: () => Promise<number>): Promise<number> {
  const { clock, killed } = state.system;
  const budget = budgetOf(state);
  if (budget.running >= runningCommandsMax) rejectFork(state, streams);
  budget.running++;
  try {
    if (++budget.started > commandsPerPause) {
      const { pauses } = budget;
      await sleep(clock, pauseMs, { signal: killed });
      // The commands that waited together share one new allowance.
      if (budget.pauses === pauses) Object.assign(budget, { started: 0, pauses: pauses + 1 });
    }
    return await run();
  } finally {
    budget.running--;
  }
}

/** Counts a background job against the container's limit. Call the result when the job has ended. */
export function reserveJob(state: ShellState, streams: Streams): () => void {
  const budget = budgetOf(state);
  if (budget.jobs >= runningCommandsMax) rejectFork(state, streams);
  budget.jobs++;
  budget.started += commandsPerJob;
  return () => void budget.jobs--;
}
