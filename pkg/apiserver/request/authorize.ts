import { forbiddenError } from '../contracts/forbidden-error.ts';
import { ApiError } from '../contracts/api-error.ts';
import type { ServerContext } from './server-context.ts';
import type { Exchange } from '../responses/exchange.ts';
import { attributesOf } from '../contracts/request-attributes.ts';

/** Throws 403 unless an authorizer allows the request, and 500 when none did and one of them failed. */
export async function authorize(exchange: Exchange, server: ServerContext): Promise<void> {
  const attributes = attributesOf(exchange.info, exchange.user);
  const decision = await server.authorizer.authorize(attributes);
  exchange.audit?.annotate('authorization.k8s.io/decision', decision.allowed === true ? 'allow' : 'forbid');
  exchange.audit?.annotate(
    'authorization.k8s.io/reason',
    decision.error === undefined || decision.allowed === true ? decision.reason : 'internal error',
  );
  if (decision.allowed === true) return;
  if (decision.error !== undefined) throw authorizerError(attributes.path, decision.error);
  throw forbiddenError(attributes, decision.reason);
}

function authorizerError(path: string, cause: string): ApiError {
  const err = new ApiError(
    500,
    'InternalError',
    `Internal Server Error: ${JSON.stringify(path)}: ${cause}`,
    undefined,
    { 'x-content-type-options': 'nosniff' },
  );
  err.textOnly = true;
  return err;
}
