import { flushState, hasStateInMemory, QuickBootstrap, type QuickDriver } from './quick-cluster.ts';
import { changeQuickVersion } from '../upgrade/change-version.ts';
import type { ClusterMode } from '../mode.ts';
import type { ObjectsInMemory } from '../shutdown/shut-down.ts';

export function quickObjects(driver: Pick<QuickDriver, 'nodes'>): ObjectsInMemory {
  return {
    areLoaded: () => hasStateInMemory({ driver }),
    flush: () => flushState({ driver }),
    close: (control) => control.exec(['systemctl', 'stop', 'single-node'], { detached: true }),
  };
}

/** Each node runs one process, and that of the first node has the objects in its memory. */
export function quickMode(driver: QuickDriver): ClusterMode {
  return {
    earlyKeyCount: 0,
    bootstrap: (options, booted) => new QuickBootstrap({ ...options, driver }, booted),
    objectsInMemory: quickObjects(driver),
    runningVersion: async () => driver.quickVersion,
    startingVersion: () => driver.quickVersion,
    applyVersion: (options, nodes, step, record) => changeQuickVersion({ ...options, driver }, nodes, step, record),
    // The process that a node boots has all components, and upgrades the add-ons itself.
    runsOtherBuild: async () => false,
    upgradeComponents: async () => undefined,
  };
}
