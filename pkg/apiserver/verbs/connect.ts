import { badRequest } from '../contracts/api-error.ts';
import type { ConnectHandler } from '../contracts/handlers.ts';
import { attributesOf } from '../contracts/request-attributes.ts';
import { admit } from '../objects/write-steps.ts';
import { authorizeStream } from '../objects/extra-authorization.ts';
import { warn, type ApiResponse } from '../responses/exchange.ts';
import { negotiate } from '../responses/negotiate.ts';
import { admissionAttributes, type Target } from '../objects/target.ts';
import { connectOptions } from '../streams/connect-options.ts';
import { proxiedPath } from '../streams/proxy-path.ts';

const podStreams: ReadonlySet<string> = new Set(['exec', 'attach', 'portforward']);

/** Passes the request to a handler that writes the response itself: log, exec, attach, portforward, proxy. */
export async function connect(target: Target, handler: ConnectHandler): Promise<ApiResponse> {
  const { exchange, server, name } = target;
  const { info, request, response, upgrade } = exchange;
  if (info.subresource === 'log') {
    // A log is always text, but upstream negotiates the format of an object first.
    negotiate(request.headers.accept, '', info.query, { plainFormats: ['json', 'yaml', 'protobuf'] });
  } else {
    if (info.query.has('dryRun')) throw badRequest('dryRun is not supported');
    await admit(
      server,
      admissionAttributes(target, 'CONNECT', { name, dryRun: false, object: connectOptions(target) }),
    );
  }
  if (podStreams.has(info.subresource)) await authorizeStream(target);
  await handler.connect({
    attributes: attributesOf(info, exchange.user),
    query: info.query,
    dryRun: false,
    warn: (text) => warn(exchange, text),
    signal: exchange.cancellation.signal,
    method: info.method,
    proxyPath: info.subresource === 'proxy' ? proxiedPath(request.url ?? '') : '',
    request,
    ...(response === undefined ? {} : { response }),
    ...(upgrade === undefined ? {} : { upgrade }),
  });
  return { kind: 'done' };
}
