import { AsyncLocalStorage } from 'node:async_hooks';
import { workListener, type Done } from './work-listener.ts';

const storage = new AsyncLocalStorage<Done>();

/**
 * From now on the steps of this process have the revisions that they wrote. Costs nothing until a page follows them.
 */
export function followWork(): void {
  workListener.follower = {
    run: (done, work) => storage.run(done, work),
    current: () => storage.getStore(),
    rest: () => storage.disable(),
  };
}
