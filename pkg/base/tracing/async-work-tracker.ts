import { AsyncLocalStorage } from 'node:async_hooks';
import { workListener, type TracedWork } from './work-listener.ts';

const storage = new AsyncLocalStorage<TracedWork>();

/** Enables tracking of the revisions that each traced step writes. This has no cost until a dashboard connects. */
export function enableWorkTracking(): void {
  workListener.follower = {
    run: (done, work) => storage.run(done, work),
    current: () => storage.getStore(),
    rest: () => storage.disable(),
  };
}
