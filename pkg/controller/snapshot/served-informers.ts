import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { linkSignal } from '../../base/signals.ts';
import { InformerSet } from '../../client/informer-set.ts';
import { customResourceDefinitions } from '../../client/resources.ts';
import type { ControllerContext } from '../contracts.ts';
import { snapshotGroup } from './types.ts';

/**
 * Informers of the API of snapshots, which is not there until its definitions are installed. They run while it is
 * served, so that a cluster without it is not asked for it again and again.
 */
export class ServedInformers implements Runnable {
  readonly name = 'informers of volume snapshots';
  readonly informers: InformerSet;
  #isServed = false;
  /** Called when the definition appears or goes. */
  #changed: () => void = () => undefined;
  /** The definition is the last one of its API to be installed, both here and by the manifests that storage drivers refer to. */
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
        if (!this.#isServed) link.abort(new Error('volume snapshots are not served any more'));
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
