import type { Transport } from '../../../client/transport.ts';
import type { Status } from '../../../generated/types/meta-v1.ts';
import type { SimulatedRequest, SimulatedResponse } from '../../../libraries/simulator/http.ts';
import { assertWithinLimit } from '../../../libraries/simulator/limits.ts';
import { CommandError } from '../../../libraries/simulator/command-error.ts';

export type Request = Omit<SimulatedRequest, 'from'>;

/** The API server rejected a proxied request, or could not reach its target. */
export class ProxyError extends CommandError {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Sends a request to the API server and reads the whole response. */
export async function sendToApi(
  transport: Transport,
  request: Request,
  signal: AbortSignal,
): Promise<SimulatedResponse> {
  // Browsers set the first two themselves.
  const { host: _host, 'user-agent': _agent, authorization, ...headers } = request.headers;
  if (authorization !== undefined) throw new CommandError('this terminal cannot send an Authorization header');
  const response = await transport.send({ ...request, headers: { accept: '*/*', ...headers }, signal });
  let body = '';
  for await (const chunk of response.body) body = assertWithinLimit(body + chunk);
  const extra = ['location', 'server'].flatMap((name) => response.headers(name).map((value) => [name, value] as const));
  const type = response.header('content-type') ?? 'text/plain';
  return { status: response.status, type, body, headers: Object.fromEntries(extra) };
}

/** Throws ProxyError if a response is the API server's own error, and not the response of a proxied container. */
export function assertNotApiError({ status, type, body }: SimulatedResponse): void {
  if (status < 400 || type?.startsWith('application/json') !== true || !/"kind":\s*"Status"/.test(body)) return;
  throw new ProxyError(status, (JSON.parse(body) as Status).message ?? `status ${status}`);
}

/** Sends a request through the proxy subresource of a pod or Service. `target` is like `/api/v1/.../pods/web:80`. */
export async function sendThroughProxy(
  transport: Transport,
  target: string,
  request: Request,
  signal: AbortSignal,
): Promise<SimulatedResponse> {
  const prefix = `${target}/proxy`;
  // Normalizing the path keeps `..` from leaving the proxy subresource.
  const { pathname, search } = new URL(`http://target${request.path}`);
  const response = await sendToApi(transport, { ...request, path: prefix + pathname + search }, signal);
  assertNotApiError(response);
  // The proxy adds its prefix to the links in HTML.
  return { ...response, body: response.body.replaceAll(prefix, '') };
}
