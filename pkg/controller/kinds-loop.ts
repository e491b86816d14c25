import type { ReconcileResult } from '../base/workqueue.ts';
import { ignoreCodes } from '../client/client-error.ts';
import type { ControllerContext } from './contracts.ts';
import { ControllerLoop, type LoopOptions } from './loop.ts';

export type Sync = (key: string, signal: AbortSignal) => Promise<ReconcileResult | void>;

interface KindsLoopOptions<Kind extends string>
  extends Pick<LoopOptions, 'name' | 'waitFor' | 'workers' | 'retryMaxMs'> {
  readonly syncs: Readonly<Record<Kind, Sync>>;
  /** Calls `add` for every object that may need a sync. */
  readonly watch: (add: (kind: Kind, key: string) => void) => void;
}

/** Runs one queue for objects of several kinds. Writes to deleted objects are not retried. */
export function kindsLoop<Kind extends string>(
  context: ControllerContext,
  { syncs, watch, ...options }: KindsLoopOptions<Kind>,
): ControllerLoop {
  const loop = new ControllerLoop(context, {
    ...options,
    reconcile: (item, signal) => {
      const at = item.indexOf(':');
      return syncs[item.slice(0, at) as Kind](item.slice(at + 1), signal).catch(ignoreCodes('notFound'));
    },
  });
  watch((kind, key) => loop.queue.add(`${kind}:${key}`));
  return loop;
}
