import type { Client, ServiceError } from '@grpc/grpc-js';
import { sleep } from '../../base/clock.ts';
import { noMember } from '../raft/types.ts';
import type { Codec } from '../wire/codec.ts';
import { EtcdError, errorCodeOfText } from '../wire/errors.ts';
import type { EtcdServer } from './etcd-server.ts';

/** How long a request is retried until a leader handles it. */
export const leaderTimeoutMs = 5000;
const pauseMs = 50;

/** Runs requests that only the leader can handle; other members forward them to its peer port. */
export class AtLeader {
  readonly #server: EtcdServer;
  readonly #clientOf: (member: bigint) => Client | undefined;
  readonly #onNoResponse: (member: bigint, client: Client) => void;
  /** `onNoResponse` is called when a call ends without a response of the member, so its connection may be broken. */
  constructor(
    server: EtcdServer,
    clientOf: (member: bigint) => Client | undefined,
    onNoResponse: (member: bigint, client: Client) => void = () => undefined,
  ) {
    this.#onNoResponse = onNoResponse;
    this.#server = server;
    this.#clientOf = clientOf;
  }

  /**
   * Runs `here` on the leader, otherwise `there`, possibly several times until a leader responds. Rejects with the
   * leader's error, or with noLeader.
   */
  async run<T>(here: () => Promise<T>, there: (client: Client, deadline: Date) => Promise<T>): Promise<T> {
    const { clock } = this.#server.options;
    const deadlineMs = clock.monotonicMs() + leaderTimeoutMs;
    for (;;) {
      const { leader, role } = this.#server.status;
      if (role === 'leader') return here();
      const client = leader === noMember ? undefined : this.#clientOf(leader);
      let failure: unknown;
      try {
        if (client !== undefined) return await there(client, new Date(clock.nowMs() + leaderTimeoutMs));
      } catch (cause) {
        const rejection = errorCodeOfText((cause as Partial<ServiceError>).details ?? '');
        // Another member is becoming the leader: retry there.
        if (rejection !== undefined && rejection !== 'notLeader' && rejection !== 'noLeader')
          throw new EtcdError(rejection);
        const isUnanswered = rejection === undefined && !(cause instanceof EtcdError);
        if (isUnanswered && client !== undefined) this.#onNoResponse(leader, client);
        failure = cause;
      }
      if (clock.monotonicMs() > deadlineMs) throw new EtcdError('noLeader', undefined, { cause: failure });
      await sleep(clock, pauseMs);
    }
  }
}

export interface UnaryMethod<Request, Response> {
  readonly path: string;
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
}

/** Makes a unary call to another member. Rejects with a ServiceError. */
export function callPeer<Request, Response>(
  client: Client,
  method: UnaryMethod<Request, Response>,
  request: Request,
  deadline: Date,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(
      method.path,
      method.request.encode,
      method.response.decode,
      request,
      { deadline },
      (err, response) => {
        if (err !== null) reject(err);
        else if (response === undefined) reject(new Error(`no response to ${method.path}`));
        else resolve(response);
      },
    );
  });
}
