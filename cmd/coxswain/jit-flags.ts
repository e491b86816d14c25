import { setFlagsFromString } from 'node:v8';

/**
 * How much bytecode a function runs before V8 considers optimizing it: V8's default, and the values during startup. The
 * API server does the most work during startup, so its value is lower.
 */
const budgetBytes = { later: 66 * 1024, whileStarting: 660 * 1024, ofApiServer: 264 * 1024 };
/** Startup is over after this much wall-clock time or CPU time, whichever comes first. The API server needs more. */
const startSeconds = { time: 30, processor: 2, processorOfApiServer: 5 };
const checkMs = 500;

/**
 * Reports whether this V8 has the --interrupt-budget flag. From version 12 on, V8 counts calls instead and prints an
 * error for the flag, and deferring optimization saves no measurable CPU time.
 */
export function hasInterruptBudget(v8Version: string): boolean {
  return Number.parseInt(v8Version, 10) < 12;
}

/**
 * Defers most JIT optimization until startup is over. While a cluster starts, a dozen processes run a lot of code a few
 * hundred times and never again, and optimizing it took a tenth of their CPU time. The budget must be restored, or API
 * requests would take 50% more CPU time.
 */
export function deferOptimization(program: string | undefined): void {
  if (!hasInterruptBudget(process.versions.v8)) return;
  const [budget, processorSeconds] =
    program === 'kube-apiserver'
      ? [budgetBytes.ofApiServer, startSeconds.processorOfApiServer]
      : [budgetBytes.whileStarting, startSeconds.processor];
  setFlagsFromString(`--interrupt-budget=${budget}`);
  const timer = setInterval(() => {
    const { user, system } = process.cpuUsage();
    if (process.uptime() < startSeconds.time && (user + system) / 1e6 < processorSeconds) return;
    resumeOptimization();
    clearInterval(timer);
  }, checkMs);
  timer.unref();
}

/** Restores V8's default. */
export function resumeOptimization(): void {
  if (hasInterruptBudget(process.versions.v8)) setFlagsFromString(`--interrupt-budget=${budgetBytes.later}`);
}
