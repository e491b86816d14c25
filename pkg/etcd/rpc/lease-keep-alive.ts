import { status, type handleBidiStreamingCall, type ServerDuplexStream } from '@grpc/grpc-js';
import type { LeaseKeepAliveRequest, LeaseKeepAliveResponse } from '../../generated/grpc/etcd.ts';
import type { CallHandler } from '../../transport/grpc/grpc-server.ts';
import type { Caller } from '../server/access-rules.ts';
import { EtcdError } from '../wire/errors.ts';
import { checkLeaseChange, checkNow } from '../server/permissions.ts';
import { bigintOf } from '../server/wire-values.ts';
import type { RpcMember } from './member.ts';
import { decodeRequest, type Method } from './request.ts';
import { handled, started, type RpcCount } from './rpc-counters.ts';
import { credentialsOf, grpcError, isLearner } from './unary.ts';

/** Renews a lease for a client. */
export async function keepAlive(
  member: RpcMember,
  request: LeaseKeepAliveRequest,
  credentials: () => ReturnType<typeof credentialsOf>,
): Promise<LeaseKeepAliveResponse> {
  if (isLearner(member)) throw new EtcdError('notForLearners');
  return renewAs(member, request, await member.access.callerOf(credentials()));
}

/** Renews a lease if the caller may write its keys. All renewals for clients use this. */
export async function renewAs(
  member: RpcMember,
  request: LeaseKeepAliveRequest,
  caller: Caller,
): Promise<LeaseKeepAliveResponse> {
  await checkNow(member.server, (guarded) => checkLeaseChange(guarded, caller, bigintOf(request.ID)));
  return member.leases.keepAlive(request, false);
}

/** Serves clients: renewals are processed one after the other, in the order of the requests. */
export function leaseKeepAlive(member: RpcMember, count: RpcCount, method: Method): CallHandler {
  return (call) => {
    const startedMs = started(count);
    let open = true;
    let turn: Promise<void> = Promise.resolve();
    const end = (code: status): void => {
      if (open) handled(count, code, startedMs);
      open = false;
    };
    const serve = async (request: LeaseKeepAliveRequest): Promise<void> => {
      if (!open) return;
      try {
        const response = await keepAlive(member, request, () => credentialsOf(call));
        count.sent++;
        await call.send(method.responseSerialize(response));
      } catch (cause) {
        const { code = status.UNKNOWN, details = '' } = grpcError(cause);
        end(code);
        call.fail(code, details);
      }
    };
    return {
      message: (bytes) => {
        const request = decodeRequest(call, method, bytes) as LeaseKeepAliveRequest | undefined;
        if (request === undefined) return undefined;
        count.received++;
        turn = turn.then(() => serve(request));
        return turn;
      },
      end: () => {
        void turn.then(() => {
          end(status.OK);
          call.finish();
        });
      },
      closed: () => end(status.CANCELLED),
    };
  };
}

/**
 * Serves members that forward renewals to this leader. They come from many clients, so they are processed concurrently.
 */
export function leaseKeepAliveHere(
  member: RpcMember,
): handleBidiStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
  return (call) => servePeer(member, call);
}

/** RenewalStream limits the number of pending requests at the other end. */
function servePeer(member: RpcMember, call: ServerDuplexStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>): void {
  let failed = false;
  let turn: Promise<void> = Promise.resolve();
  call.on('error', () => {
    failed = true;
  });
  call.on('cancelled', () => {
    failed = true;
  });
  call.on('data', (request: LeaseKeepAliveRequest) => {
    const renewed = member.leases.keepAlive(request, true);
    renewed.catch(() => undefined);
    turn = turn
      .then(() => renewed)
      .then(
        (response) => {
          if (!failed) call.write(response);
        },
        (cause: unknown) => {
          if (!failed) call.emit('error', grpcError(cause));
        },
      );
  });
  call.on('end', () => {
    void turn.then(() => {
      if (!failed) call.end();
    });
  });
}
