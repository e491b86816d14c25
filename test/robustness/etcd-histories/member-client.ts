import { Client, credentials, Metadata } from '@grpc/grpc-js';
import { must } from '../../../pkg/base/assert.ts';
import { serviceDefinition } from '../../../pkg/etcd/wire/codec.ts';
import type { AuthenticateResponse } from '../../../pkg/generated/grpc/etcd.ts';

export const rootUser = { name: 'root', password: 'secret' };

/** Longer than the member's own timeout, so that it has given up on a request before the request is repeated. */
const timeoutMs = 15_000;

/** Calls one member through gRPC. */
export class MemberClient {
  readonly #port: number;
  #client: Client | undefined;
  #metadata = new Metadata();

  constructor(port: number) {
    this.#port = port;
  }

  /** `name` has the form KV/Put. A streaming method returns its response to this one request. */
  call<T>(name: string, request: object): Promise<T> {
    const [service, method] = name.split('/') as [string, string];
    const definition = must(serviceDefinition(`etcdserverpb.${service}`)[method], name);
    this.#client ??= new Client(`127.0.0.1:${this.#port}`, credentials.createInsecure(), {
      'grpc.initial_reconnect_backoff_ms': 50,
      'grpc.max_reconnect_backoff_ms': 200,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.max_receive_message_length': -1,
    });
    const client = this.#client;
    return new Promise((resolve, reject) => {
      client.makeUnaryRequest<object, T>(
        definition.path,
        definition.requestSerialize,
        definition.responseDeserialize,
        request,
        this.#metadata,
        { deadline: Date.now() + timeoutMs },
        (err, response) => (err === null ? resolve(response as T) : reject(err)),
      );
    });
  }

  /** Later calls are those of root, until `close`. */
  async logIn(): Promise<void> {
    const { token } = await this.call<AuthenticateResponse>('Auth/Authenticate', rootUser);
    this.#metadata.set('token', must(token, 'a token'));
  }

  /** The next call opens a new connection. */
  close(): void {
    this.#client?.close();
    this.#client = undefined;
    this.#metadata = new Metadata();
  }
}
