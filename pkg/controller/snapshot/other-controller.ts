import type { AnyInformer, Informer } from '../../client/informer.ts';
import { deployments, statefulSets } from '../../client/resources.ts';
import type { Deployment, StatefulSet } from '../../generated/types/apps-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import type { Sync } from '../kinds-loop.ts';

/** Upstream's image has this name in every registry. Some mirrors give it a prefix. */
const controllerImage = /(^|[/-])snapshot-controller(:[^/]*|@[^/]*)?$/;

function runsController({ spec }: Deployment | StatefulSet): boolean {
  return (
    spec?.replicas !== 0 &&
    (spec?.template.spec?.containers ?? []).some(({ image = '' }) => controllerImage.test(image))
  );
}

/**
 * Detects upstream's snapshot controller, which the instructions of most CSI drivers install. The built-in one yields to
 * it, because the two would overwrite each other's errors in the status indefinitely.
 */
export class OtherController {
  readonly informers: readonly AnyInformer[];
  /** The UIDs of the workloads that run it. */
  readonly #workloads = new Set<string>();
  readonly #listeners: (() => void)[] = [];
  constructor({ informers, logger }: ControllerContext) {
    const follow = <T extends Deployment | StatefulSet>(informer: Informer<T>): Informer<T> => {
      informer.onChange(({ object, kind }) => {
        const [wasInstalled, { uid = '' }] = [this.isInstalled, object.metadata];
        if (kind !== 'deleted' && runsController(object)) this.#workloads.add(uid);
        else this.#workloads.delete(uid);
        if (this.isInstalled === wasInstalled) return;
        logger.info({ active: this.isInstalled ? 'upstream' : 'built-in' }, 'changed the snapshot controller');
        for (const listener of this.#listeners) listener();
      });
      return informer;
    };
    this.informers = [follow(informers.informer(deployments)), follow(informers.informer(statefulSets))];
  }

  get isInstalled(): boolean {
    return this.#workloads.size > 0;
  }

  unlessInstalled(sync: Sync): Sync {
    return (key, signal) => (this.isInstalled ? Promise.resolve() : sync(key, signal));
  }

  /** Calls the listener when the controller is installed or removed. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }
}
