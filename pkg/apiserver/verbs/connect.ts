import type { ConnectHandler } from '../contracts/handlers.ts';
import { attributesOf } from '../contracts/request-attributes.ts';
import { admit } from '../objects/write-steps.ts';
import { authorizeStream } from '../objects/extra-authorization.ts';
import { warn, type ApiResponse } from '../responses/exchange.ts';
import { admissionAttributes, type Target } from '../objects/target.ts';
import { connectOptions } from '../streams/connect-options.ts';

const podStreams: ReadonlySet<string> = new Set(['exec', 'attach', 'portforward']);

/** Passes the request to a handler that writes the response itself: log, exec, attach, portforward, proxy. */
export async function connect(target: Target, handler: ConnectHandler): Promise<ApiResponse> {
  const { exchange, server, name } = target;
  const { info, request, response, upgrade } = exchange;
  if (info.subresource !== 'log')
    await admit(
      server,
      admissionAttributes(target, 'CONNECT', { name, dryRun: false, object: connectOptions(target) }),
    );
  if (podStreams.has(info.subresource)) await authorizeStream(target);
  await handler.connect({
    attributes: attributesOf(info, exchange.user),
    query: info.query,
    dryRun: false,
    warn: (text) => warn(exchange, text),
    signal: exchange.cancellation.signal,
    method: info.method,
    proxyPath: info.subresource === 'proxy' ? pathBelow(request.url ?? '', info.parts.length - 3) : '',
    request,
    ...(response === undefined ? {} : { response }),
    ...(upgrade === undefined ? {} : { upgrade }),
  });
  return { kind: 'done' };
}

/**
 * Returns the last `count` segments of a path with the slash before them, exactly as the client wrote them; '' when no
 * slash follows.
 */
export function pathBelow(url: string, count: number): string {
  const path = url.split('?', 1)[0] as string;
  const segments = path.split('/').filter((segment) => segment !== '').length - count;
  let at = 0;
  for (let i = 0; i < segments && at >= 0; i++) {
    while (path[at] === '/') at++;
    at = path.indexOf('/', at);
  }
  return at < 0 ? '' : path.slice(at);
}
