import { setFlagsFromString } from 'node:v8';

/**
 * How much bytecode a function runs before V8 looks whether to optimise it: V8's own figure, and those for programs that
 * start. The API server has the most to do meanwhile.
 */
const budgetBytes = { later: 66 * 1024, whileStarting: 660 * 1024, ofApiServer: 264 * 1024 };
/** A process has started after this time, or when it has used this much of the processor: it is busy with real work. */
const startSeconds = { time: 30, processor: 2 };
const checkMs = 500;

/**
 * Whether this V8 decides by such a budget. From version 12 on it counts calls: it has no such flag, prints an error for it,
 * and putting its optimising off saves no processor time that could be measured.
 */
export function hasInterruptBudget(v8Version: string): boolean {
  return Number.parseInt(v8Version, 10) < 12;
}

/**
 * Leaves most optimising for later. While a cluster starts, a dozen programs run much code some hundred times and never
 * again; compiling it took a tenth of their processor time. An API server that went on like this would need half as much
 * again for a request.
 */
export function deferOptimization(program: string | undefined): void {
  if (!hasInterruptBudget(process.versions.v8)) return;
  const budget = program === 'kube-apiserver' ? budgetBytes.ofApiServer : budgetBytes.whileStarting;
  setFlagsFromString(`--interrupt-budget=${budget}`);
  const timer = setInterval(() => {
    const { user, system } = process.cpuUsage();
    if (process.uptime() < startSeconds.time && (user + system) / 1e6 < startSeconds.processor) return;
    setFlagsFromString(`--interrupt-budget=${budgetBytes.later}`);
    clearInterval(timer);
  }, checkMs);
  timer.unref();
}
