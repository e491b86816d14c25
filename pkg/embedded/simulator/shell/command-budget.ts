import { sleep } from '../../../base/clock.ts';
import type { Files } from '../files.ts';
import { commandsPerPause, runningCommandsMax } from '../limits.ts';
import { Exit } from '../process.ts';
import type { ShellState, Streams } from './shell-state.ts';

const pauseMs = 100;

interface Budget {
  running: number;
  started: number;
}

/** All shells of a container share its files, which identify it here. */
const budgets = new WeakMap<Files, Budget>();

/** Runs one command, within the limits that stop endless recursion and fork bombs. */
export async function withinBudget(state: ShellState, streams: Streams, run: () => Promise<number>): Promise<number> {
  const { files, clock, killed } = state.system;
  const budget = budgets.get(files) ?? { running: 0, started: 0 };
  budgets.set(files, budget);
  if (budget.running >= runningCommandsMax) {
    streams.err(`${state.name}: can't fork: Resource temporarily unavailable\n`);
    throw new Exit(2);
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
