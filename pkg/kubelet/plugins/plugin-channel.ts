import type { Client, ClientUnaryCall, MethodDefinition, ServiceError } from '@grpc/grpc-js';
import { afterIoTimeout, type Clock } from '../../base/clock.ts';
import { socketPath, type CallOptions } from '../../cri/client/cri-channel.ts';
import { criError } from '../../cri/client/cri-error.ts';
import { kubeletDescriptor } from '../../generated/grpc/kubelet.ts';

const statuses = { cancelled: 1, deadlineExceeded: 4, unavailable: 14 } as const;

interface PluginService {
  readonly package: string;
  readonly name: string;
  readonly descriptor?: object;
}

/** Starts a call, and reports its end to `done`. */
type Start = (
  client: Client,
  method: MethodDefinition<object, object>,
  done: (status: Pick<ServiceError, 'code' | 'details'> | null, response?: unknown) => void,
) => Pick<ClientUnaryCall, 'cancel'>;

/**
 * A client for one gRPC service of a plugin, such as `v1beta1` `DevicePlugin`. It connects on demand, and rejects with
 * CriError.
 */
export class PluginChannel {
  readonly #path: string;
  readonly #service: PluginService;
  readonly #clock: Clock;
  /** The functions that cancel the pending calls. */
  readonly #pending = new Set<() => void>();
  #client: Client | undefined;
  #closed = false;
  constructor(endpoint: string, service: PluginService, clock: Clock) {
    this.#path = socketPath(endpoint);
    this.#service = service;
    this.#clock = clock;
  }

  call<Response>(name: string, request: object, timeoutMs: number, { signal }: CallOptions = {}): Promise<Response> {
    const start: Start = (client, { path, requestSerialize, responseDeserialize }, done) =>
      client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, done);
    return this.#run(name, start, signal, timeoutMs) as Promise<Response>;
  }

  /** Passes on the messages of a stream with an empty request. Resolves when the plugin ends it. */
  async receive<Message>(name: string, onMessage: (message: Message) => void, options?: CallOptions): Promise<void> {
    const start: Start = (client, { path, requestSerialize, responseDeserialize }, done) =>
      client
        .makeServerStreamRequest(path, requestSerialize, responseDeserialize, {})
        .on('data', onMessage)
        .on('error', (err) => done(err as ServiceError))
        .on('end', () => done(null));
    await this.#run(name, start, options?.signal);
  }

  /** Cancels all pending calls. The plugin may still execute them. */
  close(): void {
    this.#closed = true;
    for (const cancel of this.#pending) cancel();
    this.#client?.close();
  }

  /** The timeout is enforced here because gRPC deadlines use the system clock. */
  async #run(name: string, start: Start, signal: AbortSignal | undefined, timeoutMs?: number): Promise<unknown> {
    const { methodOf, socketClient } = await import('./grpc-client.ts');
    if (this.#closed || signal?.aborted === true) throw criError(statuses.cancelled, 'the call was cancelled');
    const { package: pack, name: service, descriptor = kubeletDescriptor } = this.#service;
    const method = methodOf(descriptor, `${pack}.${service}`, name);
    const client = (this.#client ??= socketClient(this.#path));
    return new Promise((resolve, reject) => {
      const call = start(client, method, (status, response) => {
        timer?.cancel();
        signal?.removeEventListener('abort', cancel);
        this.#pending.delete(cancel);
        // The next call connects at once, instead of failing until the library's back-off is over.
        if (status?.code === statuses.unavailable && this.#client === client) {
          this.#client = undefined;
          client.close();
        }
        if (status === null) resolve(response);
        else reject(criError(status.code, status.details));
      });
      const cancel = (): void => call.cancel();
      const timer =
        timeoutMs === undefined
          ? undefined
          : afterIoTimeout(this.#clock, timeoutMs, () => {
              reject(criError(statuses.deadlineExceeded, `${name} timed out after ${timeoutMs / 1000} s`));
              cancel();
            });
      signal?.addEventListener('abort', cancel);
      this.#pending.add(cancel);
    });
  }
}
