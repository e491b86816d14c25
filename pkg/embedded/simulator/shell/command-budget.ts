import { sleep } from '../../../base/clock.ts';
import type { Files } from '../files.ts';
import { commandsPerPause, runningCommandsMax } from '../limits.ts';
import { ScriptAbort, type ShellState, type Streams } from './shell-state.ts';

const pauseMs = 100;

interface Budget {
  running: number;
  started: number;
}

/** One budget per container, keyed by the file system that all of its shells share. */
const budgets = new WeakMap<Files, Budget>();

/** Runs one command, within the limits that stop endless recursion and fork bombs. */
export async function withinBudget(state: ShellState, streams: Streams, run: () => Promise<number>): Promise<number> {
  const { files, clock, killed } = state.system;
  const budget = budgets.get(files) ?? { running: 0, started: 0 };
  budgets.set(files, budget);
  if (budget.running >= runningCommandsMax) {
    streams.err(`${state.name}: can't fork: Resource temporarily unavailable\n`);
    throw new ScriptAbort();
  }
  budget.running++;
  try {
    if (++budget.started > commandsPerPause) {
      await sleep(clock, pauseMs, { signal: killed });
      budget.started = 0;
    }
    return await run();
  } finally {
    budget.running--;
  }
}
