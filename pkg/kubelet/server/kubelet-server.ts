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
import { passThrough } from './streaming-proxy.ts';
import { noResumption } from '../../pki/verify-peer.ts';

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
  readonly pair: () => ServingPair;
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
    const { address, port } = this.#options;
    const credentials = this.#credentials();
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
      else response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(`${message}\n`);
    }
  }

  #assertEnabled({ url = '/' }: IncomingMessage): void {
    const page = decodeURIComponent(new URL(url, 'https://kubelet').pathname.split('/')[1] ?? '');
    if (!this.#options.debuggingHandlers && debuggingPaths.includes(page))
      throw new HttpError(405, 'Debug endpoints are disabled.');
  }

  #failure(err: unknown): { readonly status: number; readonly message: string } {
    if (err instanceof HttpError) return { status: err.status, message: err.message };
    if (err instanceof BadRequest) return { status: 400, message: err.message };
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
        throw new HttpError(400, `${page} requires a connection upgrade`);
      case 'checkpoint':
        throw new HttpError(404, 'checkpointing containers is not supported by this kubelet');
      default:
        return notFound();
    }
  }

  #pod(namespace: string | undefined, name: string | undefined): Pod {
    const pod = this.#view.find(namespace ?? '', name ?? '');
    if (pod === undefined)
      throw new HttpError(404, `pod ${JSON.stringify(`${namespace ?? ''}/${name ?? ''}`)} not found`);
    return pod;
  }

  /** Returns the ID of the running container for a path of namespace, name, optional UID and container. */
  #containerId(parts: readonly string[]): string {
    const pod = this.#pod(parts[0], parts[1]);
    const name = parts[parts.length - 1] ?? '';
    const found = latestContainer(this.#view.cache.get(podUid(pod)), name);
    // kubectl up to 1.28 parses the runtime's error for an exited container as an object and shows nothing.
    if (found === undefined || found.state === 'CONTAINER_EXITED' || parts.length < 3)
      throw new HttpError(404, `container not found (${JSON.stringify(name)})`);
    return found.id;
  }

  async #logs(parts: readonly string[], query: URLSearchParams, response: ServerResponse): Promise<void> {
    const pod = this.#pod(parts[0], parts[1]);
    const options = logOptions(query, this.#clock.nowMs());
    const previous = query.get('previous') === 'true' || query.get('previous') === '1';
    const { name } = containerSpec(pod, parts[2] ?? '');
    await sendLog(response, chooseLog(pod, name, previous, this.#view), options, this.#clock);
  }

  async #nodeLogs(parts: readonly string[], query: URLSearchParams, response: ServerResponse): Promise<void> {
    const { logDir, logQuery } = this.#options;
    if (logDir === undefined) throw new HttpError(405, 'logs endpoint is disabled.');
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
      const body = `${message}\n`;
      socket.end(
        `HTTP/1.1 ${status} ${status === 404 ? 'Not Found' : 'Error'}\r\ncontent-type: text/plain; charset=utf-8\r\ncontent-length: ${Buffer.byteLength(body)}\r\nconnection: close\r\n\r\n${body}`,
      );
    }
  }

  async #streamingUrl(request: IncomingMessage): Promise<string> {
    const url = new URL(request.url ?? '/', 'https://kubelet');
    const query = url.searchParams;
    const [, page = '', ...rest] = url.pathname.split('/').map(decodeURIComponent);
    const on = (...names: readonly string[]): boolean =>
      names.some((name) => query.get(name) === '1' || query.get(name) === 'true');
    const streams = {
      stdin: on('input', 'stdin'),
      stdout: on('output', 'stdout'),
      stderr: on('error', 'stderr') && !on('tty'),
      tty: on('tty'),
    };
    if (page === 'exec' || page === 'attach') {
      if (!streams.stdin && !streams.stdout && !streams.stderr)
        throw new HttpError(400, 'you must specify at least 1 of stdin, stdout, stderr');
      const id = this.#containerId(rest);
      if (page === 'exec') return this.#cri.exec(id, query.getAll('command'), streams);
      // A running process cannot gain or lose its terminal.
      const { tty = false } = containerSpec(this.#pod(rest[0], rest[1]), rest.at(-1) ?? '');
      return this.#cri.attach(id, { ...streams, tty });
    }
    if (page === 'portForward') {
      const pod = this.#pod(rest[0], rest[1]);
      const sandbox = readySandbox(this.#view.cache.get(podUid(pod)));
      if (sandbox === undefined) throw new HttpError(404, `pod ${pod.metadata.name ?? ''} has no running sandbox`);
      return this.#cri.portForward(
        sandbox.id,
        query
          .getAll('port')
          .flatMap((text) => text.split(','))
          .map(Number),
      );
    }
    return notFound();
  }
}

function containerSpec(pod: Pod, name: string): Pick<Container, 'name' | 'tty'> {
  const { initContainers = [], containers, ephemeralContainers = [] } = pod.spec;
  const found = [...initContainers, ...containers, ...ephemeralContainers].find((container) => container.name === name);
  if (found === undefined) throw new HttpError(404, `container "${name}" not found in pod "${podName(pod)}"`);
  return found;
}

function notFound(): never {
  throw new HttpError(404, '404 page not found');
}
