import type { RunnerGlobals } from '../../../tools/recording/running-tests.ts';
import type * as Library from '../library.ts';

/**
 * The entry point of `coxswain/testing`. Jest evaluates every module again for each test file, in a separate context.
 * Node's own `require` loads the library once per process, and keeps a test's fake timers out of the control plane.
 */
const nodeRequire = process.getBuiltinModule('node:module').createRequire(__filename);
const library = nodeRequire('./testing/load.cjs') as typeof Library;
export const { startControlPlane, ClusterError, VirtualClock, diagnose, formatDiagnosis } = library;

/** Reads the test name here, because the runner's globals exist only in the test's context. */
const title = (): string | undefined => (globalThis as RunnerGlobals).expect?.getState?.().currentTestName;

export const recordOnFailure: typeof Library.recordOnFailure = (test, options) =>
  library.recordOnFailure(test, { title, ...options });

export const diagnoseOnFailure: typeof Library.diagnoseOnFailure = (cluster, test, options) =>
  library.diagnoseOnFailure(cluster, test, { title, ...options });
