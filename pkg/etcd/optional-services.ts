import { JsonGateway } from './gateway/gateway.ts';
import { electionStreams, lockMethods } from './locks/methods.ts';
import type { RpcMember } from './rpc/member.ts';
import { storeMethods } from './rpc/methods.ts';
import { type ClientMethods, storeStreams } from './rpc/services.ts';
import type { ReplicatedRules } from './server/access-rules.ts';
import { userMethods } from './users/methods.ts';
import { ReplicatedUsers } from './users/replicated-users.ts';

/** All methods of the client port: key-value, auth, locks and elections. */
export const clientMethods: ClientMethods = {
  unary: { ...storeMethods, ...userMethods, ...lockMethods },
  streaming: { ...storeStreams, ...electionStreams },
};

/** The same methods as JSON over HTTP. */
export function createGateway(member: RpcMember): JsonGateway {
  return new JsonGateway(member, clientMethods.unary);
}

/** Creates the empty user and role state of a new cluster. */
export function createRules(): ReplicatedRules {
  return new ReplicatedUsers();
}

export { createTokens } from './token/token-options.ts';
