import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { Duplex } from 'node:stream';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { type Clock, sleep } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { idleConnectionMs } from '../../base/http/health-server.ts';
import { httpDate } from '../../base/http/http-date.ts';
import { endStalledClients, httpLimits } from '../../base/http/http-limits.ts';
import { serveInOrder } from '../../base/http/http-order.ts';
import { listen, stopListening, trackConnections } from '../../base/http/listen.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import type { TlsLimits } from '../../base/crypto/tls-limits.ts';
import { isCriError } from '../../cri/client/cri-error.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { podName, podUid } from '../contracts/labels.ts';
import { latestContainer, readySandbox } from '../pod/runtime-state.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import { BadRequest, chooseLog, logOptions, sendLog } from './log-request.ts';
import type { RequestAuth } from './request-auth.ts';
import { refuseHandshakes } from './refuse-handshakes.ts';
import type { ServingPair } from './serving-certificate.ts';
import { serveLogQuery } from './node-log-query.ts';
import { sendNodeLog } from './node-logs.ts';
import {
  jsonResponse,
  podList,
  sendStatusResponse,
  type StatusResponse,
  statusEndpoint,
  type StatusView,
} from './status-endpoints.ts';
import { isWebSocket } from '../../base/http/web-socket.ts';
import { refuseUpgrade } from '../../transport/streaming/handshake.ts';
import { requestedPorts, requestedStreams, StreamQueryError } from '../../transport/streaming/stream-query.ts';
import { passThrough } from './streaming-proxy.ts';
import { noResumption } from '../../base/pki/verify-peer.ts';

type Runtime = Pick<ContainerRuntime, 'attach' | 'exec' | 'execSync' | 'portForward'>;

/** The parts of the kubelet that the server exposes. */
export interface ServerView extends StatusView {
  /** Includes the deleted pods whose containers are still stopping. */
  runningPods(): readonly Pod[];
  find(namespace: string, name: string): Pod | undefined;
  readonly cache: RuntimeCache;
  /** The directory with the logs of all pods. */
  readonly logsDir: string;
  readonly configz: object;
}

export interface KubeletServerOptions {
  readonly address: string;
  readonly port: number;
  /** Reloaded every 10 s, because the files may be replaced. */
  readonly pair: () => ServingPair | undefined;
  readonly clientCa: () => string | undefined;
  readonly tlsLimits: TlsLimits;
  /** Whether to run commands in containers and show their logs. */
  readonly debuggingHandlers: boolean;
  /** The directory served at /logs, or undefined to disable it. */
  readonly logDir: string | undefined;
  /** Whether /logs?query=SERVICE shows the logs of services. */
  readonly logQuery: boolean;
}

/** An exec command is part of the URL, so allow as much as upstream's server does. */
const headerBytesMax = 1024 * 1024;

/** The interval at which the certificate files are checked. */
const filesEveryMs = 10_000;
/** The same while there is no certificate, because scripts use the kubelet as soon as they have approved one. */
const missingPairEveryMs = 200;

/** The paths that `enableDebuggingHandlers: false` disables. */
const debuggingPaths = [
  'run',
  'exec',
  'attach',
  'portForward',
  'containerLogs',
  'runningpods',
  'checkpoint',
  'debug',
  'logs',
];

class HttpError extends Error {
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** The kubelet's API on 10250. Requests are authorized before anything else. */
export class KubeletServer implements Runnable {
  readonly name = 'kubelet server';
  readonly #options: KubeletServerOptions;
  readonly #view: ServerView;
  #clientCa: SecureContextOptions['ca'];
  readonly #auth: RequestAuth;
  readonly #cri: Runtime;
  readonly #clock: Clock;
  readonly #logger: Logger;
  constructor(
    options: KubeletServerOptions,
    deps: {
      readonly view: ServerView;
      readonly auth: RequestAuth;
      readonly cri: Runtime;
      readonly clock: Clock;
      readonly logger: Logger;
    },
  ) {
    this.#options = options;
    this.#view = deps.view;
    this.#auth = deps.auth;
    this.#cri = deps.cri;
    this.#clock = deps.clock;
    this.#logger = deps.logger;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { address, port, pair } = this.#options;
    const waitForPair = async (): Promise<void> => {
      while (!signal.aborted && pair() === undefined) {
        await sleep(this.#clock, missingPairEveryMs, { signal }).catch(() => undefined);
      }
    };
    while (!signal.aborted) {
      const credentials = this.#credentials();
      if (credentials.cert === undefined) await refuseHandshakes({ host: address, port }, waitForPair);
      else await this.#serve(credentials, signal);
    }
  }

  /** Serves until the signal aborts, or until there is no valid certificate. */
  async #serve(credentials: SecureContextOptions, signal: AbortSignal): Promise<void> {
    const { address, port } = this.#options;
    this.#clientCa = credentials.ca;
    const server: Server = createServer({
      ...credentials,
      requestCert: true,
      rejectUnauthorized: false,
      ALPNProtocols: ['http/1.1'],
      maxHeaderSize: headerBytesMax,
      ...httpLimits,
      keepAliveTimeout: idleConnectionMs,
    });
    serveInOrder(server);
    endStalledClients(server);
    const endConnections = trackConnections(server);
    server.on('tlsClientError', (_err, socket: TLSSocket) => socket.destroy());
    server.on('request', (request, response) => {
      void this.#respond(request, response);
    });
    server.on('upgrade', (request, socket, head) => {
      void this.#upgrade(request, socket, head);
    });
    await listen(server, { port, host: address });
    await this.#followFiles(server, credentials, signal);
    endConnections();
    await stopListening(server);
  }

  #credentials(): SecureContextOptions {
    const { pair, clientCa, tlsLimits } = this.#options;
    const ca = clientCa();
    return { ...pair(), ...tlsLimits, ...noResumption, ...(ca === undefined ? {} : { ca }) };
  }

  /**
   * Reloads certificates for new connections. A certificate that does not match its key, as during rotation, is retried
   * later.
   */
  async #followFiles(server: Server, first: SecureContextOptions, signal: AbortSignal): Promise<void> {
    let used = first;
    while (!signal.aborted) {
      await sleep(relaxed(this.#clock), filesEveryMs, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      try {
        const found = this.#credentials();
        if (found.cert === undefined) return;
        if (found.cert === used.cert && found.key === used.key && found.ca === used.ca) continue;
        server.setSecureContext(found);
        used = found;
        this.#clientCa = found.ca;
        this.#logger.info({}, 'reloaded certificates');
      } catch (err) {
        this.#logger.warn({ cause: errorMessage(err) }, 'failed to reload certificates');
      }
    }
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    response.setHeader('date', httpDate());
    try {
      const verdict = await this.#auth.check(request, this.#clientCa);
      if (!verdict.allowed) throw new HttpError(verdict.status, verdict.message);
      this.#assertEnabled(request);
      await this.#route(request, response);
    } catch (err) {
      const { status, message } = this.#failure(err);
      if (response.headersSent) response.destroy();
      else response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(message);
    }
  }

  #assertEnabled({ url = '/' }: IncomingMessage): void {
    const page = decodeURIComponent(new URL(url, 'https://kubelet').pathname.split('/')[1] ?? '');
    if (!this.#options.debuggingHandlers && debuggingPaths.includes(page))
      throw new HttpError(405, 'Debug endpoints are disabled.\n');
  }

  #failure(err: unknown): { readonly status: number; readonly message: string } {
    if (err instanceof HttpError) return { status: err.status, message: err.message };
    if (err instanceof BadRequest || err instanceof StreamQueryError) return { status: 400, message: err.message };
    if (isCriError(err, 'notFound')) return { status: 404, message: errorMessage(err) };
    this.#logger.debug({ cause: errorMessage(err) }, 'request failed');
    return { status: 500, message: errorMessage(err) };
  }

  async #route(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url ?? '/', 'https://kubelet');
    const [, page = '', ...rest] = url.pathname.split('/').map(decodeURIComponent);
    const send = (shown: StatusResponse): void => sendStatusResponse(response, shown);
    const known = await statusEndpoint(this.#view, [page, ...rest], request);
    if (known !== undefined) return send(known);
    switch (page) {
      case 'runningpods':
        return send(podList(this.#view.runningPods()));
      case 'configz':
        return send(jsonResponse({ kubeletconfig: this.#view.configz }));
      case 'containerLogs':
        return this.#logs(rest, url.searchParams, response);
      case 'logs':
        if (request.url === '/logs') return redirect(response, '/logs/');
        return this.#nodeLogs(rest, url.searchParams, response);
      case 'run':
        return send({
          status: 200,
          type: 'text/plain; charset=utf-8',
          body: await this.#runCommand(request, rest, url.searchParams),
        });
      case 'exec':
      case 'attach':
      case 'portForward':
        if (page !== 'portForward') requestedStreams(url.searchParams);
        this.#pod(rest);
        throw new HttpError(400, 'Upgrade request required');
      case 'checkpoint':
        throw new HttpError(404, 'checkpointing containers is not supported by this kubelet');
      default:
        return notFound();
    }
  }

  /** Returns the pod of a path that starts with its namespace and name. */
  #pod([namespace = '', name = '']: readonly string[], message = 'pod does not exist'): Pod {
    const pod = this.#view.find(namespace, name);
    if (pod === undefined) throw new HttpError(404, message);
    return pod;
  }

  /** Returns the ID of the running container for a path of namespace, name, optional UID and container. */
  #containerId(parts: readonly string[], message = `container not found ("${parts.at(-1)}")`): string {
    if (parts.length < 3) notFound();
    const container = latestContainer(this.#view.cache.get(podUid(this.#pod(parts))), parts.at(-1) ?? '');
    // The cache may not yet know that a created container has started, so the runtime decides about that one.
    if (container === undefined || container.state === 'CONTAINER_EXITED') throw new HttpError(500, message);
    return container.id;
  }

  async #logs(parts: readonly string[], query: URLSearchParams, response: ServerResponse): Promise<void> {
    const pod = this.#pod(parts, `pod "${parts[1]}" does not exist`);
    const options = logOptions(query, this.#clock.nowMs());
    const previous = query.get('previous') === 'true' || query.get('previous') === '1';
    const { name } = containerSpec(pod, parts[2] ?? '');
    await sendLog(response, chooseLog(pod, name, previous, this.#view), options, this.#clock);
  }

  async #nodeLogs(parts: readonly string[], query: URLSearchParams, response: ServerResponse): Promise<void> {
    const { logDir, logQuery } = this.#options;
    if (logDir === undefined) throw new HttpError(405, 'logs endpoint is disabled.\n');
    if (logQuery && (await serveLogQuery(query, logDir, response))) return;
    if (!(await sendNodeLog(logDir, parts, response))) notFound();
  }

  async #runCommand(request: IncomingMessage, parts: readonly string[], query: URLSearchParams): Promise<string> {
    if (request.method !== 'POST') throw new HttpError(405, 'Method Not Allowed');
    const command = (query.get('cmd') ?? '').split(' ').filter((word) => word !== '');
    const { stdout, stderr, exitCode } = await this.#cri.execSync(this.#containerId(parts), command, 0);
    const output = Buffer.concat([stdout, stderr]).toString('utf8');
    if (exitCode !== 0) throw new HttpError(500, `command terminated with exit code ${exitCode}: ${output}`);
    return output;
  }

  async #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    socket.on('error', () => socket.destroy());
    try {
      const verdict = await this.#auth.check(request, this.#clientCa);
      if (!verdict.allowed) throw new HttpError(verdict.status, verdict.message);
      this.#assertEnabled(request);
      await passThrough(request, socket, head, new URL(await this.#streamingUrl(request)));
    } catch (err) {
      const { status, message } = this.#failure(err);
      refuseUpgrade(socket, status, message);
    }
  }

  async #streamingUrl(request: IncomingMessage): Promise<string> {
    const url = new URL(request.url ?? '/', 'https://kubelet');
    const query = url.searchParams;
    const [, page = '', ...rest] = url.pathname.split('/').map(decodeURIComponent);
    const fullName = `${rest[1]}_${rest[0]}`;
    switch (page) {
      case 'exec': {
        const streams = requestedStreams(query);
        return this.#cri.exec(this.#containerId(rest), query.getAll('command'), streams);
      }
      case 'attach': {
        const streams = requestedStreams(query);
        const name = rest.at(-1) ?? '';
        const id = this.#containerId(rest, `container ${name} not found in pod ${fullName}`);
        // A running process cannot gain or lose its terminal.
        const { tty = false } = containerSpec(this.#pod(rest), name);
        return this.#cri.attach(id, { ...streams, tty });
      }
      case 'portForward': {
        const ports = isWebSocket(request) ? requestedPorts(query) : [];
        const sandbox = readySandbox(this.#view.cache.get(podUid(this.#pod(rest))));
        if (sandbox === undefined) throw new HttpError(500, `pod not found ("${fullName}")`);
        return this.#cri.portForward(sandbox.id, ports);
      }
      default:
        return notFound();
    }
  }
}

function containerSpec(pod: Pod, name: string): Pick<Container, 'name' | 'tty'> {
  const { initContainers = [], containers, ephemeralContainers = [] } = pod.spec;
  const found = [...initContainers, ...containers, ...ephemeralContainers].find((container) => container.name === name);
  if (found === undefined) throw new HttpError(404, `container "${name}" not found in pod "${podName(pod)}"`);
  return found;
}

/** The links of a directory's page are relative, so its address must end with a slash. */
function redirect(response: ServerResponse, location: string): void {
  response.writeHead(301, { location, 'content-type': 'text/html; charset=utf-8' });
  response.end(`<a href="${location}">Moved Permanently</a>.\n\n`);
}

function notFound(): never {
  throw new HttpError(404, '404 page not found\n');
}
