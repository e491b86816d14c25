import type { IncomingMessage } from 'node:http';
import { isWebSocket } from '../../base/http/web-socket.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { ApiError, badRequest, notFound, resourceName } from '../contracts/api-error.ts';
import type { ConnectHandler, ConnectRequest } from '../contracts/handlers.ts';
import { queryBool } from '../contracts/request-info.ts';
import { dialText, type KubeletTransport } from './kubelet-transport.ts';
import { sendLog } from './log-web-socket.ts';
import { chooseContainer, logQuery } from './pod-location.ts';
import { backendError, bodyText, copyBody } from './respond.ts';
import type { HttpResponse } from '../contracts/http.ts';
import type { OutgoingResponse } from '../contracts/outgoing.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

/** Handles pods/log: streams the container log from the kubelet of the pod's node. */
export class LogHandler implements ConnectHandler {
  readonly group = '';
  readonly resource = 'pods';
  readonly subresource = 'log';
  readonly #transport: KubeletTransport;
  readonly #deps: Pick<ServerDeps, 'storage'>;
  constructor(transport: KubeletTransport, deps: Pick<ServerDeps, 'storage'>) {
    this.#transport = transport;
    this.#deps = deps;
  }

  async connect({ attributes, query, request, response, upgrade, signal }: ConnectRequest): Promise<void> {
    const { namespace, name } = attributes;
    const kubeletQuery = logQuery(query, name);
    const stored = await this.#deps.storage.get(storedAt('', 'pods'), { namespace, name });
    if (stored === undefined) throw notFound(resourceName('', 'pods'), name);
    const pod = stored.object as Pod;
    const container = chooseContainer(pod, query.get('container') ?? '');
    if (upgrade !== undefined && !isWebSocket(request as IncomingMessage)) {
      throw badRequest('logs can be read over a WebSocket, not over another upgraded connection');
    }
    if ((pod.spec.nodeName ?? '') === '') {
      if (response !== undefined) response.statusCode = 204;
      response?.end();
      upgrade?.socket.end('HTTP/1.1 204 No Content\r\nconnection: close\r\n\r\n');
      return;
    }
    const endpoint = await this.#transport.locate(pod.spec.nodeName as string);
    const path = `/containerLogs/${namespace}/${name}/${container}${kubeletQuery === '' ? '' : `?${kubeletQuery}`}`;
    const reply = await this.#transport
      .send(endpoint, { method: 'GET', path, headers: {}, signal }, queryBool(query, 'insecureSkipTLSVerifyBackend'))
      .catch((err: unknown) => {
        const url = `https://${endpoint.host}:${endpoint.port}${path}`;
        throw new ApiError(500, '', `Get "${url}": ${dialText(endpoint, err as Error)}`);
      });
    if (reply.status !== 200) throw backendError(reply.status, await bodyText(reply.body));
    if (upgrade !== undefined) await sendLog(reply, request as IncomingMessage, upgrade);
    else if (response !== undefined) await writeLog(reply, response, signal);
  }
}

async function writeLog(reply: OutgoingResponse, response: HttpResponse, signal: AbortSignal): Promise<void> {
  response.statusCode = 200;
  response.setHeader('content-type', 'text/plain');
  response.flushHeaders();
  try {
    await copyBody(reply.body, response, signal);
  } catch {
    // The kubelet or the client disconnected. Destroy the connection so that the client does not treat the log as
    // complete.
    response.destroy();
  } finally {
    reply.cancel();
  }
}
