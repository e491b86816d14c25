import { lookup } from 'node:dns/promises';
import {
  Agent as PlainAgent,
  request as requestPlain,
  type ClientRequest,
  type IncomingMessage,
  type OutgoingHttpHeaders,
} from 'node:http';
import { request as requestTls, type Agent, type RequestOptions } from 'node:https';
import { isIP } from 'node:net';
import { Readable } from 'node:stream';
import { errorCode } from '../../base/errors.ts';
import { tolerantRequest } from '../../base/http/tolerant-request.ts';
import { verifyingAgent } from '../../base/pki/verify-peer.ts';
import type {
  KeptConnections,
  Outgoing,
  OutgoingResponse,
  OutgoingRequest,
  Sender,
  TlsIdentity,
  Upgraded,
} from '../contracts/outgoing.ts';
import { isRepeatable, withKnownBody } from './request-body.ts';
import { systemCas } from './system-cas.ts';

const idleMs = 90_000;
const closedCodes = ['ECONNRESET', 'EPIPE'];

interface Agents {
  readonly plain: PlainAgent;
  readonly secure: Agent;
  isClosed: boolean;
}

/** Sends requests over the network. */
export function nodeOutgoing(): Outgoing {
  return {
    ...senderOn(undefined),
    keepAlive,
    lookup: async (host) => (await lookup(host, { all: true, verbatim: true })).map(({ address }) => address),
  };
}

function keepAlive(perServerMax = Infinity): KeptConnections {
  const options = { keepAlive: true, scheduling: 'lifo', timeout: idleMs, maxSockets: perServerMax } as const;
  const agents: Agents = { plain: new PlainAgent(options), secure: verifyingAgent(options), isClosed: false };
  return {
    ...senderOn(agents),
    close: () => {
      agents.isClosed = true;
      agents.plain.destroy();
      agents.secure.destroy();
    },
  };
}

function senderOn(agents: Agents | undefined): Sender {
  return {
    send: async (request) => send(await withKnownBody(request), agents),
    upgrade: (request) =>
      new Promise<OutgoingResponse | Upgraded>((resolve, reject) => {
        const sent = begin(request, undefined);
        sent.once('upgrade', ({ rawHeaders }, socket, head) => resolve({ kind: 'upgraded', socket, head, rawHeaders }));
        sent.once('response', (message) => resolve(responseOf(message)));
        sent.on('error', reject);
        sendBody(request.body, sent);
      }),
  };
}

/**
 * A server may close an idle connection just as it is reused. As Go's client does, this then repeats a request that is
 * safe to repeat. Each failure removes a connection from the pool, so the attempts end on a new one.
 */
function send(request: OutgoingRequest, agents: Agents | undefined): Promise<OutgoingResponse> {
  return new Promise((resolve, reject) => {
    const sent = begin(request, agents);
    let isUnanswered = (): boolean => false;
    sent.once('socket', (socket) => {
      const earlierBytes = socket.bytesRead;
      isUnanswered = () => socket.bytesRead === earlierBytes;
    });
    sent.once('response', (message) => resolve(responseOf(message)));
    sent.on('error', () => undefined);
    sent.once('error', (err) => {
      const isStale = sent.reusedSocket && isUnanswered() && closedCodes.includes(errorCode(err) ?? '');
      if (isStale && agents?.isClosed === false && isRepeatable(request)) resolve(send(request, agents));
      else reject(err);
    });
    // Node.js reports neither a response nor an error for an unrequested 101 status.
    sent.once('upgrade', (_, socket) => {
      socket.destroy();
      reject(new Error('the server switched protocols without an upgrade request'));
    });
    sendBody(request.body, sent);
  });
}

function begin({ tls, host, port, method, path, headers, signal }: OutgoingRequest, agents?: Agents): ClientRequest {
  const options = {
    host,
    port,
    method,
    path,
    headers: headers as OutgoingHttpHeaders,
    ...(signal === undefined ? {} : { signal }),
  };
  return tls === 'none'
    ? tolerantRequest(requestPlain, { ...options, agent: agents?.plain ?? false })
    : tolerantRequest<RequestOptions>(requestTls, {
        ...options,
        ...tlsOptions(host, tls),
        agent: agents?.secure ?? verifyingAgent(),
      });
}

/**
 * Returns the TLS options of one request. They are set per request and not on the agent, which pools connections by
 * identity, so renewed certificates apply to the next request without interrupting calls in flight.
 */
function tlsOptions(
  host: string,
  { clientCert, clientKey, serverName, insecure, ...trusted }: TlsIdentity,
): RequestOptions {
  const ca = trusted.ca ?? (insecure === true ? undefined : systemCas());
  const name = serverName ?? host;
  return {
    rejectUnauthorized: insecure !== true,
    // Without a server name Node uses the Host header, which for a forwarded request is the client's. An IP address
    // cannot be a server name; the certificate is then verified against the address.
    servername: name === host && isIP(host) !== 0 ? '' : name,
    ...(ca === undefined ? {} : { ca }),
    ...(clientCert === undefined ? {} : { cert: clientCert }),
    ...(clientKey === undefined ? {} : { key: clientKey }),
  };
}

function sendBody(body: OutgoingRequest['body'], sent: ClientRequest): void {
  if (body === undefined || typeof body === 'string') {
    sent.end(body);
    return;
  }
  const source = body instanceof Readable ? body : Readable.from(body, { objectMode: false });
  // A truncated body must not look complete.
  source.once('error', (err) => sent.destroy(err));
  source.pipe(sent);
}

function responseOf(message: IncomingMessage): OutgoingResponse {
  return {
    status: message.statusCode ?? 0,
    statusText: message.statusMessage ?? '',
    headers: message.headers,
    body: message,
    cancel: () => {
      message.destroy();
    },
  };
}
