import { ClientError } from '../../../client/client-error.ts';
import type { RpcMessage, RpcRequest, RpcMethod, RpcMethods } from '../../../embedded/browser/rpc/protocol.ts';

/** A port of a worker, or a worker itself. */
export interface WorkerPort {
  postMessage(message: RpcRequest): void;
  onmessage: ((event: MessageEvent) => void) | null;
}

interface Settler {
  readonly resolve: (answered: never) => void;
  readonly reject: (cause: Error) => void;
}

const lost = (message: string): ClientError => new ClientError('unavailable', message, { status: 0, reason: '' });

/** Questions to a worker, each with its answer. The worker may still be loading: it answers when it can. */
export class WorkerClient {
  readonly #port: WorkerPort;
  readonly #waiting = new Map<number, Settler>();
  #last = 0;
  #failure: string | undefined;
  /** How far the cluster's time is ahead of this computer's. */
  aheadMs = 0;

  constructor(port: WorkerPort) {
    this.#port = port;
    port.onmessage = ({ data }) => this.#hear(data as RpcMessage);
  }

  /** Rejects with ClientError code `unavailable` if the worker failed. */
  ask<Word extends RpcMethod>(word: Word, asked: RpcMethods[Word]['asked']): Promise<RpcMethods[Word]['answered']> {
    if (this.#failure !== undefined) return Promise.reject(lost(this.#failure));
    const id = ++this.#last;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      this.#port.postMessage({ id, word, asked } as RpcRequest);
    });
  }

  /** The worker cannot be loaded, or has crashed: nothing more will come. */
  fail(message: string): void {
    this.#failure = message;
    for (const { reject } of this.#waiting.values()) reject(lost(message));
    this.#waiting.clear();
  }

  #hear(answer: RpcMessage): void {
    if ('aheadMs' in answer) {
      this.aheadMs = answer.aheadMs;
      return;
    }
    const settler = this.#waiting.get(answer.id);
    this.#waiting.delete(answer.id);
    if ('failure' in answer) settler?.reject(lost(answer.failure));
    else settler?.resolve(answer.answered as never);
  }
}
