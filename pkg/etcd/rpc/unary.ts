import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { status, type handleUnaryCall, type ServiceError } from '@grpc/grpc-js';
import { certificateUser } from '../../base/crypto/certificate-user.ts';
import { errorMessage } from '../../base/errors.ts';
import { peerCertificate } from '../../base/pki/verify-peer.ts';
import type { CallHandler } from '../../transport/grpc/grpc-server.ts';
import type { ServerCall } from '../../transport/grpc/server-call.ts';
import { anonymous, type Caller } from '../server/access-rules.ts';
import { noMember } from '../raft/types.ts';
import { EtcdError } from '../wire/errors.ts';
import { etcdErrorOf } from '../server/state-machine.ts';
import { tokenOf, type CallerCredentials } from './access.ts';
import type { RpcMember } from './member.ts';
import { handled, started, type RpcCount } from './rpc-counters.ts';
import { decodeRequest, type Method } from './request.ts';

export type UnaryRpc<Request, Response> = (
  member: RpcMember,
  request: Request,
  caller: Caller,
  context: CallContext,
) => Promise<Response>;

/** The context of a call, which a few RPCs need. */
export interface CallContext {
  /** Aborts when the client cancels the call or disconnects. */
  readonly signal: AbortSignal;
  /** For calls that wait, and check the caller again afterwards. Absent for other members, which have no credentials. */
  readonly credentials?: () => CallerCredentials;
}

/** Converts an error to a gRPC status; no other place does. */
export function grpcError(cause: unknown): Partial<ServiceError> {
  try {
    const rejection = etcdErrorOf(cause);
    return { code: rejection.grpcStatus, details: rejection.message };
  } catch (bug) {
    return { code: status.INTERNAL, details: errorMessage(bug) };
  }
}

/** Returns true if the client's metadata requires the member to have a leader. */
export function requiresLeader(call: ServerCall): boolean {
  return call.header('hasleader') === 'true';
}

export function isLearner({ server }: RpcMember): boolean {
  return server.state.membership.get(server.memberId)?.isLearner === true;
}

/**
 * Returns true for requests that learners serve. A learner may be far behind, so those are the requests that tolerate
 * stale data.
 */
function servedByLearners(count: RpcCount, request: unknown): boolean {
  return (
    count.method === 'Status' ||
    (count.method === 'Range' && (request as { readonly serializable?: boolean }).serializable === true)
  );
}

export function credentialsOf(call: ServerCall): CallerCredentials {
  return { token: tokenOf((name) => call.header(name)), commonName: commonNameOf(call.socket) };
}

function commonNameOf(socket: Duplex & Partial<Pick<TLSSocket, 'getPeerX509Certificate'>>): string | undefined {
  const certificate = peerCertificate(socket);
  return certificate && certificateUser(certificate).name;
}

/** Runs an RPC with the steps that all have in common: authentication, the check for learners, and counting. */
export async function runRpc<Request, Response>(
  member: RpcMember,
  count: RpcCount,
  rpc: UnaryRpc<Request, Response>,
  request: Request,
  credentials: () => CallerCredentials,
  context: CallContext,
): Promise<Response> {
  const startedMs = started(count);
  count.received++;
  try {
    if (isLearner(member) && !servedByLearners(count, request)) throw new EtcdError('notForLearners');
    const caller = member.access.enabled ? await member.access.callerOf(credentials()) : anonymous;
    const response = await rpc(member, request, caller, context);
    handled(count, status.OK, startedMs);
    count.sent++;
    return response;
  } catch (cause) {
    const err = grpcError(cause);
    handled(count, err.code ?? status.UNKNOWN, startedMs);
    if (err.code === status.INTERNAL)
      member.server.options.logger.error(
        { err: cause, method: `${count.service}/${count.method}` },
        'request failed with an internal error',
      );
    throw cause;
  }
}

/** The context of calls between members, which are never cancelled. */
const uncancelled: CallContext = { signal: new AbortController().signal };

/** Adapts an RPC to the peer port. Other members are trusted, and have authenticated the client. */
export function unary<Request, Response>(
  member: RpcMember,
  rpc: UnaryRpc<Request, Response>,
): handleUnaryCall<Request, Response> {
  return (call, callback) => {
    rpc(member, call.request, anonymous, uncancelled).then(
      (response) => callback(null, response),
      (cause: unknown) => callback(grpcError(cause)),
    );
  };
}

/** Ends a streaming call with the result of `served`. `onBug` is called for internal errors. */
export function serveToEnd(
  call: ServerCall,
  count: RpcCount,
  startedMs: number,
  served: Promise<void>,
  onBug?: (cause: unknown) => void,
): void {
  served.then(
    () => {
      handled(count, status.OK, startedMs);
      call.finish();
    },
    (cause: unknown) => {
      const { code = status.UNKNOWN, details = '' } = grpcError(cause);
      handled(count, code, startedMs);
      if (code === status.INTERNAL) onBug?.(cause);
      call.fail(code, details);
    },
  );
}

/** Adapts an RPC to the client port. */
export function clientUnary(
  member: RpcMember,
  count: RpcCount,
  rpc: UnaryRpc<unknown, unknown>,
  method: Method,
): CallHandler {
  const calls = member.counters.pendingCalls.kindOf(count.method);
  return (call) => {
    const credentials = (): CallerCredentials => credentialsOf(call);
    const context = new CallerContext(credentials);
    let requested = false;
    const rejectCall = (cause: unknown): void => {
      const { code = status.UNKNOWN, details = '' } = grpcError(cause);
      context.answered = true;
      call.fail(code, details);
    };
    const serve = (request: unknown): void => {
      if (requiresLeader(call) && member.server.node.raft.leader === noMember) {
        rejectCall(new EtcdError('noLeader'));
        return;
      }
      member.counters.countClient('unary', call.header('client-api-version'));
      calls.set(context, () => {
        if (calls.delete(context)) rejectCall(new EtcdError('stopped'));
      });
      runRpc(member, count, rpc, request, credentials, context).then(
        (response) => {
          if (!calls.delete(context)) return;
          context.answered = true;
          call.finish(method.responseSerialize(response));
        },
        (cause: unknown) => {
          if (calls.delete(context)) rejectCall(cause);
        },
      );
    };
    return {
      message: (bytes) => {
        const request = requested ? undefined : decodeRequest(call, method, bytes);
        if (request === undefined) return;
        requested = true;
        serve(request);
      },
      end: () => {
        if (!requested) call.fail(status.INTERNAL, 'the call has no request message');
      },
      closed: () => context.close(),
    };
  };
}

/** Creates the signal only when an RPC uses it. It aborts only if the client disconnects before the response. */
class CallerContext implements CallContext {
  answered = false;
  readonly credentials: () => CallerCredentials;
  #controller: AbortController | undefined;
  #closed = false;
  constructor(credentials: () => CallerCredentials) {
    this.credentials = credentials;
  }
  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#closed) this.#controller.abort();
    return this.#controller.signal;
  }
  close(): void {
    if (this.answered) return;
    this.#closed = true;
    this.#controller?.abort();
  }
}
