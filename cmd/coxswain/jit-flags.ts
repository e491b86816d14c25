/**
 * Keeps V8 from optimizing code that will not run often enough to repay it. In a test cluster, most functions run a few
 * hundred times. Under sustained load, V8's defaults are better, so they are restored.
 */
import { setFlagsFromString } from 'node:v8';

/** How much bytecode a function runs before V8 considers optimizing it. */
const defaultBudgetBytes = 66 * 1024;

interface Usage {
  readonly uptimeSeconds: number;
  readonly cpuSeconds: number;
  /** How much of one core the process has used since the previous check. */
  readonly recentLoad: number;
}

interface Deferral {
  readonly budgetBytes: number;
  readonly checkMs: number;
  readonly isOver: (usage: Usage) => boolean;
}

const untilStarted: Deferral = {
  budgetBytes: 660 * 1024,
  checkMs: 500,
  isOver: ({ uptimeSeconds, cpuSeconds }) => uptimeSeconds >= 30 || cpuSeconds >= 2,
};

/** Every start is busy, so the first seconds do not count. */
const untilBusy: Deferral = {
  budgetBytes: 1500 * 1024,
  checkMs: 3000,
  isOver: ({ cpuSeconds, recentLoad }) => cpuSeconds >= 60 || (cpuSeconds >= 5 && recentLoad >= 0.75),
};

/** These run much different code for each pod. */
const largePrograms = ['kube-apiserver', 'kube-controller-manager', 'kubelet', 'single-node'];

/** With this flag, V8 never collects in parallel. */
const hasParallelCollector = !process.execArgv.includes('--single-threaded-gc');

/**
 * Reports whether this V8 has the --interrupt-budget flag. From version 12 on, V8 counts calls instead and prints an
 * error for the flag, and deferring optimization saves no measurable CPU time.
 */
export function hasInterruptBudget(v8Version: string): boolean {
  return Number.parseInt(v8Version, 10) < 12;
}

export function deferOptimization(program: string | undefined, v8Version = process.versions.v8): void {
  // kubectl either exits before anything is optimized, or spends its time in a parser or a stream.
  if (!hasInterruptBudget(v8Version) || program === 'kubectl') return;
  const { budgetBytes, checkMs, isOver } = largePrograms.includes(program ?? '') ? untilBusy : untilStarted;
  setFlagsFromString(`--interrupt-budget=${budgetBytes}`);
  // With few live objects, waking other threads costs more than they save.
  setFlagsFromString('--no-parallel-scavenge');
  let previousCpuSeconds = 0;
  const timer = setInterval(() => {
    const { user, system } = process.cpuUsage();
    const cpuSeconds = (user + system) / 1e6;
    const recentLoad = (cpuSeconds - previousCpuSeconds) / (checkMs / 1000);
    previousCpuSeconds = cpuSeconds;
    if (!isOver({ uptimeSeconds: process.uptime(), cpuSeconds, recentLoad })) return;
    resumeOptimization(v8Version);
    clearInterval(timer);
  }, checkMs);
  timer.unref();
}

/** Restores V8's defaults. */
export function resumeOptimization(v8Version = process.versions.v8): void {
  if (!hasInterruptBudget(v8Version)) return;
  setFlagsFromString(`--interrupt-budget=${defaultBudgetBytes}`);
  if (hasParallelCollector) setFlagsFromString('--parallel-scavenge');
}
