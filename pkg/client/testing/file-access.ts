/** Detects file access that is in progress in this process. */
import fileSystem from 'node:fs/promises';

/** Node's resource names for files that are being read, written or closed. */
const resourceNames = /^(FSReq|CloseReq)/;
/** Node.js 26 runs these as jobs that are not among its active resources. */
const unlistedFunctions = ['readFile', 'writeFile', 'appendFile', 'cp'] as const;

interface Counter {
  pendingCalls: number;
}

function countUnlistedCalls(): Counter {
  const calls = { pendingCalls: 0 };
  for (const name of unlistedFunctions) {
    const original = fileSystem[name] as (...args: unknown[]) => Promise<unknown>;
    const counted = (...args: unknown[]): Promise<unknown> => {
      calls.pendingCalls++;
      return original(...args).finally(() => calls.pendingCalls--);
    };
    Object.assign(fileSystem, { [name]: counted });
  }
  return calls;
}

// The test files of one process share Node's modules, so only the first one wraps the functions.
const counterKey = Symbol.for('coxswain.file-access');
const counter = ((fileSystem as { [counterKey]?: Counter })[counterKey] ??= countUnlistedCalls());

export function isAccessingFiles(): boolean {
  return counter.pendingCalls > 0 || process.getActiveResourcesInfo().some((name) => resourceNames.test(name));
}
