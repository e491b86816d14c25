import type { IncomingMessage } from 'node:http';
import type { WebSocket } from 'ws';
import type { Upgraded } from '../contracts/outgoing.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { badRequest, internalError, notFound, resourceName } from '../contracts/api-error.ts';
import type { ConnectHandler, ConnectRequest } from '../contracts/handlers.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Clock } from '../../base/clock.ts';
import { halfCloseProtocol } from '../../transport/streaming/remote-streams.ts';
import { CommandTranslator, reportStartFailure } from './command-translator.ts';
import { dialText, type KubeletEndpoint, type KubeletTransport } from './kubelet-transport.ts';
import {
  assignedNode,
  chooseContainer,
  commandOptions,
  commandQuery,
  type ExecOptions,
  forwardedPorts,
} from './pod-location.ts';
import { readUpgrade, relayUpgrade, writeErrorResponse, type UpgradeResponse } from './upgrade.ts';
import { acceptWebSocket, isWebSocket, offeredProtocols } from '../../base/http/web-socket.ts';
import { runTunnel } from './tunnel.ts';

type Upgrade = NonNullable<ConnectRequest['upgrade']>;

/** Precedes a SPDY protocol in the name of the WebSocket subprotocol that carries it. */
const tunnelPrefix = 'SPDY/3.1+';

/** Handles exec, attach and portforward: streams between a client and the kubelet of the pod's node. */
export function podStreamHandlers(
  transport: KubeletTransport,
  deps: Pick<ServerDeps, 'storage' | 'clock'>,
): readonly ConnectHandler[] {
  const handler = (subresource: string, connect: ConnectHandler['connect']): ConnectHandler => ({
    group: '',
    resource: 'pods',
    subresource,
    connect,
  });
  const command = (subresource: 'exec' | 'attach') =>
    handler(subresource, async (request) => {
      const { namespace, name } = request.attributes;
      const pod = await readPod(request, deps);
      const options = commandOptions(request.query);
      const container = chooseContainer(pod, request.query.get('container') ?? '');
      const endpoint = await transport.locate(assignedNode(pod));
      const path = `/${subresource}/${namespace}/${name}/${container}?${commandQuery(options)}`;
      await runCommand(request, transport, endpoint, path, options, deps.clock);
    });
  return [
    command('exec'),
    command('attach'),
    handler('portforward', async (request) => {
      const { namespace, name } = request.attributes;
      const endpoint = await transport.locate(assignedNode(await readPod(request, deps)));
      const ports = forwardedPorts(request.query).join(',');
      await forwardPorts(
        request,
        transport,
        endpoint,
        `/portForward/${namespace}/${name}${ports === '' ? '' : `?port=${encodeURIComponent(ports)}`}`,
      );
    }),
  ];
}

async function readPod({ attributes }: ConnectRequest, { storage }: Pick<ServerDeps, 'storage'>): Promise<Pod> {
  const { namespace, name } = attributes;
  const stored = await storage.get(storedAt('', 'pods'), { namespace, name });
  if (stored === undefined) throw notFound(resourceName('', 'pods'), name);
  return stored.object as Pod;
}

function needUpgrade({ upgrade }: ConnectRequest): Upgrade {
  if (upgrade === undefined) throw badRequest('Upgrade request required');
  // The client may disconnect before its connection is joined with that to the node.
  upgrade.socket.on('error', () => undefined);
  return upgrade;
}

async function runCommand(
  request: ConnectRequest,
  transport: KubeletTransport,
  endpoint: KubeletEndpoint,
  path: string,
  options: ExecOptions,
  clock: Clock,
): Promise<void> {
  const upgrade = needUpgrade(request);
  const incoming = request.request as IncomingMessage;
  if (!isWebSocket(incoming) || !offeredProtocols(incoming).includes(halfCloseProtocol)) {
    await passThrough(request, transport, endpoint, path, upgrade);
    return;
  }
  // The node is connected first, so that a client cannot send its input and leave while the input has nowhere to go.
  const response = await spdyUpgrade(request, transport, endpoint, path, 'v4.channel.k8s.io').catch(errorMessage);
  if (typeof response === 'string' || response.kind === 'refused') {
    const reason = typeof response === 'string' ? response : `unable to upgrade connection: ${response.body.trim()}`;
    const client = await acceptWebSocket(incoming, upgrade.socket, upgrade.head, halfCloseProtocol);
    reportStartFailure(client, options, reason);
    return;
  }
  const webSocket = await acceptClient(incoming, upgrade, halfCloseProtocol, response);
  await new CommandTranslator({ webSocket, socket: upgrade.socket }, response, options, clock).closed;
}

/** Completes the client's handshake. If either side has failed meanwhile, this closes the other and throws. */
async function acceptClient(
  incoming: IncomingMessage,
  { socket, head }: Upgrade,
  protocol: string,
  backend: Upgraded,
): Promise<WebSocket> {
  backend.socket.on('error', () => undefined);
  const client = await acceptWebSocket(incoming, socket, head, protocol).catch((err: unknown) => {
    backend.socket.destroy();
    throw badRequest(errorMessage(err));
  });
  if (!backend.socket.destroyed) return client;
  client.terminate();
  throw internalError('the connection to the node closed');
}

function spdyUpgrade(
  { request, signal }: ConnectRequest,
  transport: KubeletTransport,
  endpoint: KubeletEndpoint,
  path: string,
  protocol: string,
): Promise<UpgradeResponse> {
  const headers = {
    connection: 'Upgrade',
    upgrade: 'SPDY/3.1',
    'x-stream-protocol-version': protocol,
    'user-agent': request.headers['user-agent'] ?? 'coxswain',
  };
  return readUpgrade(transport.upgrade(endpoint, { method: 'POST', path, headers, signal }), (err) =>
    dialText(endpoint, err),
  );
}

/** Forwards the client's upgrade request without its credentials, then copies bytes in both directions. */
async function passThrough(
  request: ConnectRequest,
  transport: KubeletTransport,
  endpoint: KubeletEndpoint,
  path: string,
  upgrade: Upgrade,
): Promise<void> {
  const headers = forwardedHeaders(request.request as IncomingMessage);
  const requested = transport.upgrade(endpoint, { method: request.method, path, headers, signal: request.signal });
  await relayUpgrade(upgrade, await readUpgrade(requested, (err) => dialText(endpoint, err)));
}

/** Port forwarding uses SPDY. Newer clients wrap it in WebSocket messages, which are unwrapped here. */
async function forwardPorts(
  request: ConnectRequest,
  transport: KubeletTransport,
  endpoint: KubeletEndpoint,
  path: string,
): Promise<void> {
  const upgrade = needUpgrade(request);
  const incoming = request.request as IncomingMessage;
  const tunneled = offeredProtocols(incoming)
    .filter((name) => name.startsWith(tunnelPrefix) && name.endsWith('.k8s.io'))
    .map((name) => name.slice(tunnelPrefix.length));
  if (!isWebSocket(incoming) || tunneled.length === 0) {
    await passThrough(request, transport, endpoint, path, upgrade);
    return;
  }
  const response = await spdyUpgrade(request, transport, endpoint, path, tunneled.join(', '));
  if (response.kind === 'refused') {
    writeErrorResponse(upgrade.socket, response);
    return;
  }
  const client = await acceptClient(incoming, upgrade, `${tunnelPrefix}portforward.k8s.io`, response);
  await runTunnel({ webSocket: client, socket: upgrade.socket }, response);
}

/** Headers that are not forwarded: credentials, and those of the client's own connection. */
const ownHeaders = new Set(['authorization', 'host', 'cookie', 'content-length']);

function forwardedHeaders(request: IncomingMessage): Record<string, string | string[]> {
  return Object.fromEntries(
    Object.entries(request.headers).filter(
      ([name, value]) => value !== undefined && !ownHeaders.has(name) && !name.startsWith('impersonate-'),
    ),
  ) as Record<string, string | string[]>;
}
