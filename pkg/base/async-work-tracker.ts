import { AsyncLocalStorage } from 'node:async_hooks';
import { workListener, type WorkRecord } from './work-listener.ts';

const storage = new AsyncLocalStorage<WorkRecord>();

/**
 * From now on the steps of this process have the revisions that they wrote. Costs nothing until a page follows them.
 */
export function enableWorkTracking(): void {
  workListener.follower = {
    run: (done, work) => storage.run(done, work),
    current: () => storage.getStore(),
    rest: () => storage.disable(),
  };
}
