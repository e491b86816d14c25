import type { Clock } from '../../base/clock.ts';
import { containerdApi } from './containerd-api.ts';
import { type CallOptions, CriChannel } from './cri-channel.ts';
import type { CriClient } from './cri-client.ts';
import { isCriError } from './cri-error.ts';

/** The part of containerd's own API that this client uses: `containerd.services.events.v1`. */
const events = {
  SubscribeRequest: { fields: { filters: { type: 'string', rule: 'repeated', id: 1 } } },
  Envelope: { fields: { topic: { type: 'string', id: 3 } } },
  Events: {
    methods: { Subscribe: { requestType: 'SubscribeRequest', responseType: 'Envelope', responseStream: true } },
  },
};
/**
 * containerd's CRI plugin deletes the task of an exited container and then reports the exit. Exec processes cause no
 * such event.
 */
const filters = ['/tasks/delete', '/containers/delete'].map((topic) => `namespace==k8s.io,topic=="${topic}"`);

/**
 * Reports when containers exit or are removed. It uses containerd's native events, which every version has;
 * containerd's `GetContainerEvents` is newer and supports only one reader. Other runtimes use `GetContainerEvents`.
 */
export class EventClient {
  readonly #containerd: CriChannel;
  readonly #cri: Pick<CriClient, 'followContainers'>;
  constructor(endpoint: string, clock: Clock, cri: Pick<CriClient, 'followContainers'>) {
    this.#cri = cri;
    this.#containerd = new CriChannel(endpoint, clock, containerdApi('events', events));
  }

  /** Settles when the event stream closes. Rejects with `unimplemented` if the runtime does not support events. */
  async follow(onEvent: () => void, { signal }: CallOptions = {}): Promise<void> {
    const options = signal === undefined ? {} : { signal };
    try {
      await this.#containerd.receive('Events', 'Subscribe', onEvent, { ...options, request: { filters } });
    } catch (err) {
      if (!isCriError(err, 'unimplemented')) throw err;
      await this.#cri.followContainers(onEvent, options);
    }
  }

  close(): void {
    this.#containerd.close();
  }
}
