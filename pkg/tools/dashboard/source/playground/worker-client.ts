import { ClientError } from '../../../../client/client-error.ts';
import type { RpcMessage, RpcMethod, RpcMethods, RpcRequest } from '../../../playground/browser/rpc/protocol.ts';

/** A SharedWorker's port, or a dedicated worker. */
export interface WorkerPort {
  postMessage(message: RpcRequest): void;
  onmessage: ((event: MessageEvent) => void) | null;
}

interface PendingCall {
  resolve(result: RpcMethods[RpcMethod]['result']): void;
  reject(cause: Error): void;
}

const unavailable = (message: string): ClientError =>
  new ClientError('unavailable', message, { status: 0, reason: '' });

/** The RPC client for the worker that runs the cluster. Calls made while the worker is loading wait for it. */
export class WorkerClient {
  readonly #port: WorkerPort;
  readonly #pending = new Map<number, PendingCall>();
  #lastId = 0;
  #failure: string | undefined;
  /** The offset of the cluster's clock from the system clock. */
  aheadMs = 0;

  constructor(port: WorkerPort) {
    this.#port = port;
    port.onmessage = ({ data }) => this.#receive(data as RpcMessage);
  }

  /** Rejects with the ClientError code `unavailable` if the method or the worker fails. */
  call<Name extends RpcMethod>(method: Name, params: RpcMethods[Name]['params']): Promise<RpcMethods[Name]['result']> {
    if (this.#failure !== undefined) return Promise.reject(unavailable(this.#failure));
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { resolve, reject });
      this.#port.postMessage({ id, method, params });
    });
  }

  /** Rejects all pending and future calls, after the worker has crashed or failed to load. */
  fail(message: string): void {
    this.#failure = message;
    for (const pending of this.#pending.values()) pending.reject(unavailable(message));
    this.#pending.clear();
  }

  #receive(message: RpcMessage): void {
    if ('aheadMs' in message) {
      this.aheadMs = message.aheadMs;
      return;
    }
    const pending = this.#pending.get(message.id);
    this.#pending.delete(message.id);
    if ('error' in message) pending?.reject(unavailable(message.error));
    else pending?.resolve(message.result);
  }
}
