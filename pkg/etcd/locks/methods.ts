import type { UnaryMethods } from '../rpc/restricted.ts';
import type { StreamingMethods } from '../rpc/services.ts';
import type { UnaryRpc } from '../rpc/unary.ts';
import { etcdErrorOf } from '../server/state-machine.ts';
import { TextOnlyError } from '../wire/errors.ts';
import { electionObserve } from './election-observe.ts';
import { campaign, electionLeader, proclaim, resign } from './election.ts';
import { lock, unlock } from './lock.ts';

/**
 * Converts errors to ones without a specific status code. Upstream's locks and elections are clients of the store and
 * return only its error text.
 */
function textOnly<Request, Response>(rpc: UnaryRpc<Request, Response>): UnaryRpc<Request, Response> {
  return async (member, request, caller, context) => {
    try {
      return await rpc(member, request, caller, context);
    } catch (cause) {
      const rejection = etcdErrorOf(cause);
      throw rejection.code === 'canceled' ? rejection : new TextOnlyError(rejection);
    }
  };
}

export const lockMethods: UnaryMethods = {
  'v3lockpb.Lock': { Lock: textOnly(lock), Unlock: textOnly(unlock) },
  'v3electionpb.Election': {
    Campaign: textOnly(campaign),
    Proclaim: textOnly(proclaim),
    Leader: textOnly(electionLeader),
    Resign: textOnly(resign),
  },
};

export const electionStreams: StreamingMethods = { 'v3electionpb.Election': { Observe: electionObserve } };
