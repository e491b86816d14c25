/** Knows the clusters and the wrapped tests of this process, so that a test's evidence is collected while it exists. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { runInThisContext } from 'node:vm';

/** A cluster that can be recorded. */
export interface Recordable {
  readonly kubeconfig: string;
}

/** What a wrapper collects about one test. None of its methods rejects. */
export interface Evidence {
  concerns(cluster: Recordable): boolean;
  /** Called when the test itself has started a cluster. */
  add?(cluster: Recordable): void;
  /** Called before the test itself stops a cluster, as `await using` does before an error reaches the wrapper. */
  preserve(cluster: Recordable): Promise<void>;
  /** Returns the text for a test that has failed. */
  report(): Promise<string>;
}

interface RunningTest {
  readonly evidence: Evidence;
  readonly startedClusters: Set<Recordable>;
  /** Whether the current call comes from the test's own code, and not from a hook or another test. */
  readonly isCaller: () => boolean;
  readonly reportUnfinished: () => Promise<void>;
}

interface ProcessState {
  readonly clusters: Set<Recordable>;
  /** A test that has timed out stays here until it is reported. */
  readonly tests: Set<RunningTest>;
}

/** Each entry point bundles a copy of this module, and Jest gives each test file its own global object. */
const processGlobals = runInThisContext('globalThis') as Record<symbol, ProcessState | undefined>;

function processState(): ProcessState {
  return (processGlobals[Symbol.for('coxswain.running-tests.v1')] ??= { clusters: new Set(), tests: new Set() });
}

/** Returns the running clusters, without those that a concurrent test has started for itself. */
export function sharedClusters(): readonly Recordable[] {
  const { clusters, tests } = processState();
  return [...clusters].filter((cluster) => ![...tests].some(({ startedClusters }) => startedClusters.has(cluster)));
}

/** Registers a cluster that has started. Call `beforeLoss` before the cluster is reset or stopped. */
export function noteCluster(cluster: Recordable): { readonly beforeLoss: (isEnd: boolean) => Promise<void> } {
  const { clusters, tests } = processState();
  clusters.add(cluster);
  for (const test of [...tests].filter(({ isCaller }) => isCaller())) {
    test.startedClusters.add(cluster);
    test.evidence.add?.(cluster);
  }
  const beforeLoss = async (isEnd: boolean): Promise<void> => {
    if (!clusters.has(cluster)) return;
    for (const test of [...tests].filter(({ evidence }) => evidence.concerns(cluster))) {
      if (!test.isCaller()) {
        await test.reportUnfinished();
      } else if (isEnd) {
        await test.evidence.preserve(cluster);
      }
    }
    if (isEnd) clusters.delete(cluster);
  };
  return { beforeLoss };
}

/** Appends text to an error's message and to its stack, which is what test runners print. Returns whether it could. */
function appendToError(err: unknown, text: string): boolean {
  // Avoid instanceof: test runners give each test file its own Error class.
  if (typeof err !== 'object' || err === null || !('message' in err)) return false;
  const { message, stack } = err as Error;
  const longer = `${message}\n\n${text}\n`;
  // The message of a DOMException, such as that of AbortSignal.timeout, cannot be assigned.
  const define = (name: string, value: string | undefined): boolean =>
    Reflect.defineProperty(err, name, { value, writable: true, configurable: true });
  const longerStack = stack?.replace(message, () => longer);
  return define('message', longer) && define('stack', longerStack);
}

/** Vitest passes this to a test as its first argument. */
interface VitestContext {
  readonly task?: { readonly name?: string };
  readonly onTestFailed?: (handler: () => Promise<void>) => void;
}

export interface RunnerGlobals {
  readonly expect?: { readonly getState?: () => { readonly currentTestName?: string } };
}

export type TestTitle = string | (() => string | undefined);

/** Returns `title`, or else the name that the runner has for the test that got these arguments. */
export function testTitle(title: TestTitle | undefined, args: readonly unknown[]): string {
  const explicitTitle = typeof title === 'function' ? title() : title;
  const vitestName = (args[0] as VitestContext | undefined)?.task?.name;
  return explicitTitle ?? vitestName ?? (globalThis as RunnerGlobals).expect?.getState?.().currentTestName ?? 'test';
}

/**
 * Runs a test, and appends the evidence to its error. A runner's timeout throws no error into the test. So if the test
 * still runs when other code resets or stops its cluster, the evidence goes to the standard error.
 */
export async function runWithEvidence<A extends readonly unknown[]>(
  title: string,
  evidence: Evidence,
  test: (...args: A) => unknown,
  args: A,
): Promise<void> {
  const { tests } = processState();
  const scope = new AsyncLocalStorage<true>();
  let report: Promise<string> | undefined;
  const collect = (): Promise<string> => (report ??= evidence.report());
  const finish = (): boolean => {
    // An enabled storage slows down every promise of the process.
    scope.disable();
    return tests.delete(running);
  };
  const running: RunningTest = {
    evidence,
    startedClusters: new Set(),
    isCaller: () => scope.getStore() === true,
    reportUnfinished: async () => {
      if (!tests.has(running)) return;
      const text = await collect();
      if (finish()) process.stderr.write(`${title} did not finish. ${text}\n`);
    },
  };
  (args[0] as VitestContext | undefined)?.onTestFailed?.(running.reportUnfinished);
  tests.add(running);
  try {
    await scope.run(true, () => test(...args));
  } catch (err) {
    const text = await collect();
    if (!appendToError(err, text)) process.stderr.write(`${title} failed. ${text}\n`);
    throw err;
  } finally {
    finish();
  }
}
