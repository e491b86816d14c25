/** The longest wait for a thread. A member that restarts without a quorum may not write to its log for a long time. */
const threadMsMax = 5000;

/**
 * Calls `changeFlags` once the program has loaded Node's own modules, because V8 rejects their code cache after a flag
 * has changed. For most programs that is now. etcd loads them again in the thread that writes its log, which takes four
 * times as long without the cache.
 */
export function afterLoading(program: string | undefined, changeFlags: () => void): void {
  if (program !== 'etcd') return changeFlags();
  let isDone = false;
  const finish = (): void => {
    if (isDone) return;
    isDone = true;
    changeFlags();
  };
  setTimeout(finish, threadMsMax).unref();
  process.once('worker', (worker) => worker.once('message', finish));
}
