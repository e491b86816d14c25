import { withoutToken } from '../authentication/bearer.ts';
import type { ServerContext } from './server-context.ts';
import type { Exchange } from '../responses/exchange.ts';

/** Sets the authenticated user of the request. Throws 401 for an invalid credential. */
export async function authenticate(exchange: Exchange, server: ServerContext): Promise<void> {
  const protocols = exchange.headers['sec-websocket-protocol']?.split(',').map((protocol) => protocol.trim());
  const isWebSocket = exchange.headers.upgrade?.toLowerCase() === 'websocket';
  const user = await server.authenticator.authenticate(
    {
      rawHeaders: exchange.request.rawHeaders,
      path: exchange.info.path,
      ...(exchange.certificate === undefined ? {} : { certificate: exchange.certificate }),
      ...(exchange.caller === undefined ? {} : { caller: exchange.caller }),
      ...(protocols === undefined || !isWebSocket ? {} : { protocols }),
    },
    server.clock.nowMs(),
  );
  if (user !== undefined) exchange.user = user;
  // The headers may be forwarded: a node or a pod must not see the token, and another API server trusts the names that
  // come with the certificate of this one.
  for (const header of Object.keys(exchange.headers))
    if (server.authenticator.identifies?.(header) === true) delete exchange.headers[header];
  if (protocols !== undefined) exchange.headers['sec-websocket-protocol'] = withoutToken(protocols).join(', ');
}
