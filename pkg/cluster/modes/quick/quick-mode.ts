import { advice, coxswain } from '../../../base/advice.ts';
import { ClusterError } from '../../../cluster-model/contracts/cluster-error.ts';
import { flushState, hasStateInMemory, QuickBootstrap, type QuickDriver } from './quick-cluster.ts';
import { changeQuickVersion } from '../upgrade/change-version.ts';
import type { ClusterMode } from '../mode.ts';

/** Each node runs one process, and that of the first node has the objects in its memory. */
export function quickMode(driver: QuickDriver): ClusterMode {
  return {
    earlyKeyCount: 0,
    createBootstrap: (options, booted) => new QuickBootstrap({ ...options, driver }, booted),
    objectsInMemory: {
      areLoaded: () => hasStateInMemory({ driver }),
      flush: () => flushState({ driver }),
      close: (control) => control.exec(['systemctl', 'stop', 'single-node'], { detached: true }),
    },
    runningVersion: async () => driver.quickVersion,
    startingVersion: () => driver.quickVersion,
    applyVersion: (options, nodes, step, record) => changeQuickVersion({ ...options, driver }, nodes, step, record),
    requireLiveUpgrade() {
      throw new ClusterError(
        'command-failed',
        'a quick cluster cannot be upgraded while it is running',
        advice`run ${coxswain('stop')} and ${coxswain('start')}: the cluster then runs this release, and its pods restart`,
      );
    },
    needsLiveUpgrade: async () => false,
  };
}
