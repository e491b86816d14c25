import type { LeaderRequest, LeaderResponse } from '../../generated/grpc/etcd.ts';
import type { CallHandler } from '../../transport/grpc/grpc-server.ts';
import type { Caller } from '../server/access-rules.ts';
import { keyOfBytes } from '../mvcc/types.ts';
import { EtcdError } from '../wire/errors.ts';
import { electionLeader, electionPrefix } from './election.ts';
import type { RpcMember } from '../rpc/member.ts';
import { decodeRequest, type Method } from '../rpc/request.ts';
import { started, type RpcCount } from '../rpc/rpc-counters.ts';
import { prefixRange, watchKeys } from './session.ts';
import { credentialsOf, isLearner, serveToEnd } from '../rpc/unary.ts';

/** Yields each leader and each value that it proclaims, until `signal` aborts. Short-lived leaders may be skipped. */
export async function* observeElection(
  member: RpcMember,
  request: LeaderRequest,
  caller: () => Promise<Caller>,
  signal: AbortSignal,
): AsyncGenerator<LeaderResponse> {
  const { key, range_end: end } = prefixRange(electionPrefix(request));
  let seen = 0;
  while (!signal.aborted) {
    const changed = watchKeys(member, { key: keyOfBytes(key), end: keyOfBytes(end) }, () => true, signal);
    try {
      const leader = await electionLeader(member, request, await caller()).catch((cause: unknown) => {
        if (cause instanceof EtcdError && cause.code === 'electionNoLeader') return undefined;
        throw cause;
      });
      const revision = Number(leader?.kv?.mod_revision ?? 0);
      if (leader !== undefined && revision !== seen) {
        seen = revision;
        yield leader;
      }
      await changed.found;
    } finally {
      changed.stop();
    }
  }
}

export function electionObserve(member: RpcMember, count: RpcCount, method: Method): CallHandler {
  return (call) => {
    const startedMs = started(count);
    const over = new AbortController();
    const serve = async (request: LeaderRequest): Promise<void> => {
      if (isLearner(member)) throw new EtcdError('notForLearners');
      const caller = (): Promise<Caller> => member.access.callerOf(credentialsOf(call));
      for await (const response of observeElection(member, request, caller, over.signal)) {
        count.sent++;
        await call.send(method.responseSerialize(response));
      }
    };
    return {
      message: (bytes) => {
        const request = decodeRequest(call, method, bytes) as LeaderRequest | undefined;
        if (request === undefined) return;
        count.received++;
        serveToEnd(call, count, startedMs, serve(request));
      },
      closed: () => over.abort(),
    };
  };
}
