import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { once } from 'node:events';
import { connect, type Server, type Socket } from 'node:net';
import { type Duplex, duplexPair } from 'node:stream';
import { put, testDeps, user } from '../../../pkg/apiserver/authentication/testdata/deps.ts';
import type { ConnectRequest } from '../../../pkg/apiserver/contracts/handlers.ts';
import { WatchedFiles } from '../../../pkg/apiserver/files/watched-files.ts';
import { streamHandlers } from '../../../pkg/apiserver/streams/stream-handlers.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { listen } from '../../../pkg/base/http/listen.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import type { Session } from '../../../pkg/cri/docker/commands.ts';
import { forward } from '../../../pkg/cri/docker/streaming/port-forward.ts';
import { StreamingServer } from '../../../pkg/cri/docker/streaming/streaming-server.ts';
import { passThrough } from '../../../pkg/kubelet/server/streaming-proxy.ts';
import { createCa, createCertificate } from '../../../pkg/base/pki/certificates.ts';
import { acceptPorts } from '../../../pkg/transport/streaming/accept-ports.ts';

export const loopback = '127.0.0.1';

const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'box', namespace: 'default' },
  spec: { nodeName: 'node', containers: [{ name: 'main' }] },
  status: { phase: 'Running' },
};
const pods = { resource: 'pods', singularResource: 'pod', scope: 'Namespaced', responseKind: { kind: 'Pod' } };
const documents: Readonly<Record<string, object>> = {
  '/api': {
    items: [{ metadata: { name: '' }, versions: [{ version: 'v1', resources: [{ ...pods, verbs: ['get'] }] }] }],
  },
  '/api/v1/namespaces/default/pods/box': pod,
};

/** A process in the container, as the engine sees it. It reads its input, writes frames, and exits by ending. */
export type Process = (engine: Duplex, command: readonly string[]) => void;

/** Wraps output in the frames of Docker's streams. */
export async function* stdoutFrames(output: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of output) {
    const header = Buffer.of(1, 0, 0, 0, 0, 0, 0, 0);
    header.writeUInt32BE(chunk.length, 4);
    yield Buffer.concat([header, chunk]);
  }
}

/**
 * The servers between kubectl and the pod `box`: the streaming code of the API server, the kubelet and cri-docker, on
 * real sockets. A test supplies the container's side. The pod's ports are those of the loopback interface.
 */
export class NodeRig {
  process: Process = (engine) => engine.end();
  log: (response: ServerResponse) => void = (response) => response.end();
  readonly #stopping = new AbortController();
  readonly #servers: Server[] = [];
  readonly #connections = new Map<Socket, Server>();
  readonly #runtime = new StreamingServer(loopback, 0, { clock: new SystemClock(), logger: silentLogger });
  #running: Promise<void> | undefined;
  readonly #apiServer = createServer();
  readonly #kubelet = createTlsServer();

  /** Returns the URL of the API server. */
  async start(): Promise<string> {
    this.#running = this.#runtime.run(this.#stopping.signal);
    const kubeletPort = await this.#startKubelet();
    return `http://${loopback}:${await this.#startApiServer(kubeletPort)}`;
  }

  /** Opens a port, which closes with the rig. */
  serve(server: Server): Promise<number> {
    this.#servers.push(server);
    server.on('connection', (socket: Socket) => {
      this.#connections.set(socket, server);
      socket.on('error', () => undefined).on('close', () => this.#connections.delete(socket));
    });
    return listen(server, { host: loopback, port: 0 });
  }

  /** Closes the connections of a component, as its exit would. */
  kill(component: 'API server' | 'kubelet'): void {
    const killed = component === 'kubelet' ? this.#kubelet : this.#apiServer;
    for (const [socket, server] of this.#connections) {
      if (server === killed) socket.destroy();
    }
  }

  /** Resolves when the API server has released all its streams. */
  async released(): Promise<void> {
    await until('the API server to close its connections', () => {
      return ![...this.#connections.values()].includes(this.#apiServer);
    });
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const server of this.#servers) server.close();
    for (const socket of this.#connections.keys()) socket.destroy();
    await this.#running;
  }

  async #startApiServer(kubeletPort: number): Promise<number> {
    const deps = testDeps();
    await put(deps, '', 'pods', pod);
    await put(deps, '', 'nodes', {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'node' },
      status: {
        addresses: [{ type: 'InternalIP', address: loopback }],
        daemonEndpoints: { kubeletEndpoint: { Port: kubeletPort } },
      },
    });
    const handlers = await streamHandlers(
      { addressTypes: ['InternalIP'] },
      { ...deps, watched: new WatchedFiles(deps.readText, deps), checkHost: () => Promise.resolve() },
    );
    const route = (request: IncomingMessage, reply: Pick<ConnectRequest, 'response' | 'upgrade'>): boolean => {
      const { pathname: path, searchParams: query } = new URL(request.url ?? '', 'http://server');
      const subresource = path.split('/')[7] ?? '';
      const handler = handlers.find((each) => each.resource === 'pods' && each.subresource === subresource);
      const gone = new AbortController();
      reply.response?.on('close', () => gone.abort());
      const resource = { group: '', version: 'v1', resource: 'pods', subresource, ...pod.metadata };
      void handler?.connect({
        attributes: { user: user('admin'), verb: 'get', resourceRequest: true, path, ...resource },
        method: request.method ?? '',
        query,
        request,
        dryRun: false,
        warn: () => undefined,
        signal: gone.signal,
        proxyPath: '',
        ...reply,
      });
      return handler !== undefined;
    };
    this.#apiServer.on('request', (request, response) => {
      if (route(request, { response })) return;
      response.end(JSON.stringify(documents[request.url?.split('?')[0] ?? ''] ?? { items: [] }));
    });
    this.#apiServer.on('upgrade', (request, socket, head) => route(request, { upgrade: { socket, head } }));
    return this.serve(this.#apiServer);
  }

  async #startKubelet(): Promise<number> {
    const validity = { notBeforeMs: Date.parse('2020-01-01'), notAfterMs: Date.parse('2100-01-01') };
    const ca = await createCa('kubelet', validity.notBeforeMs, validity.notAfterMs);
    const { certPem, keyPem } = await createCertificate(ca, {
      commonName: 'node',
      usages: ['server auth'],
      ...validity,
    });
    this.#kubelet.setSecureContext({ cert: certPem, key: keyPem });
    const portsUrl = `http://${loopback}:${await this.serve(createServer().on('upgrade', forwardPorts))}`;
    this.#kubelet.on('request', (_, response) => this.log(response));
    this.#kubelet.on('upgrade', (request, socket, head) => {
      const { pathname, searchParams } = new URL(request.url ?? '', 'https://kubelet');
      const url = pathname.startsWith('/portForward/') ? `${portsUrl}?${searchParams}` : this.#commandUrl(searchParams);
      void passThrough(request, socket, head, new URL(url));
    });
    return this.serve(this.#kubelet);
  }

  #commandUrl(query: URLSearchParams): string {
    const streams = { stdin: query.has('input'), stdout: query.has('output'), stderr: query.has('error'), tty: false };
    const begin = (): Promise<Session> => {
      const [socket, engine] = duplexPair();
      socket.on('close', () => engine.destroy());
      engine.on('error', (err) => socket.destroy(err));
      this.process(engine, query.getAll('command'));
      return Promise.resolve({ socket, resize: () => Promise.resolve(), exitCode: () => Promise.resolve(0) });
    };
    return this.#runtime.url({ kind: 'command', streams, begin });
  }
}

/** Forwards ports as cri-docker does, but without entering a network namespace, which needs root. */
function forwardPorts(request: IncomingMessage, socket: Duplex, head: Buffer): void {
  const dialer = {
    connect: async (port: number): Promise<Socket> => {
      const target = connect({ host: loopback, port, allowHalfOpen: true });
      await once(target, 'connect');
      return target;
    },
  };
  const ports = new URL(request.url ?? '', 'http://runtime').searchParams.getAll('port').map(Number);
  void acceptPorts({ request, socket, head }, ports, (port, data, error) => forward(dialer, port, data, error));
}
