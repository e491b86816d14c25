import { forbiddenRequest, internalError, plainError } from '../contracts/api-error.ts';
import { forbiddenError } from '../contracts/forbidden-error.ts';
import { attributesOf } from '../contracts/request-attributes.ts';
import type { Target } from './target.ts';

/**
 * A PUT or an apply that finds no object creates one, so the client needs `create` for that name as well. Throws 403
 * without it.
 */
export async function authorizeCreation({ exchange, server }: Target): Promise<void> {
  const wanted = { ...attributesOf(exchange.info, exchange.user), verb: 'create' };
  const { allowed, reason, error } = await server.authorizer.authorize(wanted);
  if (allowed === true) return;
  throw error === undefined ? forbiddenError(wanted, reason) : internalError(error);
}

/**
 * A WebSocket is opened with GET, but exec and port forwarding are not reads, so they require `create`, as with POST.
 * Throws 403 without it.
 */
export async function authorizeStream({ exchange, served, server }: Target): Promise<void> {
  const { info, user } = exchange;
  if (info.verb === 'create' || !server.table.features.enabled('AuthorizePodWebsocketUpgradeCreatePermission')) return;
  const { allowed, reason, error } = await server.authorizer.authorize({ ...attributesOf(info, user), verb: 'create' });
  if (allowed === true) return;
  throw error === undefined ? forbiddenRequest(served, info.name, reason) : plainError(error);
}
