import { status, type ServiceError } from '@grpc/grpc-js';
import type { WatchRequest } from '../../generated/grpc/etcd.ts';
import type { CallHandler } from '../../transport/grpc/grpc-server.ts';
import type { WritableMessage } from '../../transport/grpc/message-reader.ts';
import type { ServerCall } from '../../transport/grpc/server-call.ts';
import { EtcdError } from '../wire/errors.ts';
import type { RpcMember } from './member.ts';
import { decodeRequest, type Method } from './request.ts';
import { handled, started, type RpcCount } from './rpc-counters.ts';
import { credentialsOf, grpcError, isLearner, requiresLeader } from './unary.ts';
import { EventEncoder } from './watch-encoding.ts';
import { WatchStream, type CallerSource, type ResponsesSent } from './watch-stream.ts';

export function watch(member: RpcMember, count: RpcCount, method: Method): CallHandler {
  // All streams share the cache of encoded events.
  const encoder = new EventEncoder();
  return (call) => {
    const batch = new WriteBatch(call);
    const served = serveWatch(
      member,
      count,
      {
        write: (response, sent) => batch.add(response, sent),
        fail: ({ code = status.UNKNOWN, details = '' }) => {
          batch.flush();
          call.fail(code, details);
        },
      },
      () => member.access.callerOf(credentialsOf(call)),
      requiresLeader(call),
      encoder,
    );
    return {
      message: (bytes) => {
        const request = decodeRequest(call, method, bytes) as WatchRequest | undefined;
        if (request !== undefined) served?.take(request);
      },
      // The watchers continue after the client's last request, until it cancels the call.
      closed: () => served?.end(status.CANCELLED),
    };
  };
}

/** Writes the responses of one turn of the event loop together: a change may have a hundred watchers on a stream. */
class WriteBatch {
  readonly #call: Pick<ServerCall, 'writeAll'>;
  #sent: ResponsesSent = () => undefined;
  #responses: WritableMessage[] = [];
  #bytes = 0;
  constructor(call: Pick<ServerCall, 'writeAll'>) {
    this.#call = call;
  }
  add(response: WritableMessage, sent: ResponsesSent): void {
    this.#sent = sent;
    this.#bytes += response.length;
    if (this.#responses.push(response) === 1) process.nextTick(() => this.flush());
  }
  flush(): void {
    const responses = this.#responses;
    if (responses.length === 0) return;
    const bytes = this.#bytes;
    const sent = this.#sent;
    this.#responses = [];
    this.#bytes = 0;
    this.#call.writeAll(responses, () => sent(responses.length, bytes));
  }
}

/** A watch stream, as its transport uses it. */
export interface ServedWatch {
  take(request: WatchRequest): void;
  /** Ends the stream; further calls have no effect. */
  end(code: status): void;
}

/** Receives the encoded responses of a watch stream. */
export interface WatchOutlet {
  write(response: WritableMessage, sent: ResponsesSent): void;
  fail(rejection: Partial<ServiceError>): void;
}

/** Starts a watch stream. If it is rejected, calls `outlet.fail` and returns undefined. */
export function serveWatch(
  member: RpcMember,
  count: RpcCount,
  outlet: WatchOutlet,
  caller: CallerSource,
  needsLeader: boolean,
  encoder: EventEncoder,
): ServedWatch | undefined {
  const startedMs = started(count);
  if (isLearner(member)) {
    handled(count, status.FAILED_PRECONDITION, startedMs);
    outlet.fail(grpcError(new EtcdError('notForLearners')));
    return undefined;
  }
  let open = true;
  const end = (code: status): void => {
    if (open) handled(count, code, startedMs);
    open = false;
    stream.close();
  };
  const stream: WatchStream = new WatchStream(
    member,
    {
      write: (response, sent) => {
        count.sent++;
        outlet.write(response, sent);
      },
      fail: (cause) => {
        const rejection = grpcError(cause);
        end(rejection.code ?? status.UNKNOWN);
        outlet.fail(rejection);
      },
    },
    caller,
    encoder,
  );
  stream.start(needsLeader);
  return {
    take: (request) => {
      count.received++;
      stream.take(request);
    },
    end,
  };
}
