import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { linkSignal } from '../../base/signals.ts';
import { InformerSet } from '../../client/informer-set.ts';
import { customResourceDefinitions } from '../../client/resources.ts';
import type { ControllerContext } from '../contracts.ts';
import { snapshotGroup } from './types.ts';

/**
 * Informers for the snapshot API, which exists only once its CRDs are installed. They run only while it is served, so
 * that a cluster without it is not polled.
 */
export class ServedInformers implements Runnable {
  readonly name = 'informers of volume snapshots';
  readonly informers: InformerSet;
  #isServed = false;
  /** Called when the CRD is added or removed. */
  #changed: () => void = () => undefined;
  /** This CRD is the last of its API to be installed, both here and in the manifests that storage drivers refer to. */
  constructor(context: ControllerContext, definition = `volumesnapshots.${snapshotGroup}`) {
    this.informers = new InformerSet(context.reader, context);
    const fieldSelector = `metadata.name=${definition}`;
    context.informers.informer(customResourceDefinitions, { fieldSelector }).onChange(({ object, kind }) => {
      const conditions = kind === 'deleted' ? [] : (object.status?.conditions ?? []);
      this.#isServed = conditions.some(({ type, status }) => type === 'Established' && status === 'True');
      this.#changed();
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (!this.#isServed) {
        await this.#untilChanged(signal);
        continue;
      }
      const link = linkSignal(signal);
      this.#changed = () => {
        if (!this.#isServed) link.abort(new Error('the volume snapshot API is no longer served'));
      };
      await runServices([this.informers], link.signal).finally(() => link.unlink());
    }
  }

  async #untilChanged(signal: AbortSignal): Promise<void> {
    await new Promise<void>((resolve) => {
      const done = (): void => {
        signal.removeEventListener('abort', done);
        resolve();
      };
      this.#changed = done;
      signal.addEventListener('abort', done);
    });
  }
}
