import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { setMaxListeners } from 'node:events';
import { createServer as createHttp2, type ServerHttp2Stream } from 'node:http2';
import { createServer, request, type IncomingHttpHeaders, type Server } from 'node:http';
import { request as requestTls } from 'node:https';
import type { Server as SocketServer } from 'node:net';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../../base/clock.ts';
import { readTextResponse, responseTo } from '../../../base/http/client-response.ts';
import { listen } from '../../../base/http/listen.ts';
import { silentLogger, type Logger } from '../../../base/log.ts';
import { createSelfSigned } from '../../../base/pki/certificates.ts';
import { SeededRandom } from '../../../base/random.ts';
import { freePortBlock, freePorts } from '../../../base/testing/free-ports.ts';
import { until } from '../../../base/testing/until.ts';
import { EventRecorder } from '../../../client/event-recorder.ts';
import type { ApiObject, Resource } from '../../../client/resource.ts';
import { endpointSlices, events, namespaces, secrets, services } from '../../../client/resources.ts';
import { FakeApiServer } from '../../../client/testing/fake-api-server.ts';
import { kindRow } from '../../../client/testing/kind-row.ts';
import { MemoryTransport } from '../../../client/testing/memory-transport.ts';
import { ClusterState } from '../cluster/cluster-state.ts';
import { optionalKinds } from '../gateway/optional-kinds.ts';
import { GatewayApi } from '../gateway/gateway-api.ts';
import {
  backendTlsPolicies,
  gatewayClasses,
  gateways,
  grpcRoutes,
  httpRoutes,
  referenceGrants,
  tcpRoutes,
  tlsRoutes,
} from '../gateway/types.ts';
import { checkWithHaproxy } from '../haproxy/check-config.ts';
import { callRuntimeApi } from '../haproxy/runtime-api.ts';
import { Proxy } from '../haproxy/proxy.ts';
import { IngressController } from '../ingress-controller.ts';

export interface EdgeRequest {
  readonly port: number;
  readonly host?: string;
  readonly path?: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** The server name defaults to the host. */
  readonly tls?: boolean | ConnectionOptions;
}

export interface EdgeResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
  /** The backend that responded, and the request that it received. */
  readonly backend?: string;
  readonly seen?: { readonly path: string; readonly method: string; readonly headers: IncomingHttpHeaders };
  /** Common name of the certificate. */
  readonly certificate?: string;
}

/** A proxy starts slowly on a busy host. */
const timeoutMs = 45_000;
const startScript = path.resolve(import.meta.dirname, '../../../../deploy/images/haproxy.sh');
const maxHeaderSize = 100_000;
const selector = { 'k8s-app': 'ingress' };

/** The controller with a real HAProxy on loopback, an in-memory API server, and backends that identify themselves. */
export class EdgeRig {
  /** The output of the proxy and the controller. */
  output = '';
  readonly clock = new SystemClock();
  readonly #deps = { clock: this.clock, random: new SeededRandom(1), logger: this.#logger() };
  readonly server = new FakeApiServer(
    this.#deps,
    [gatewayClasses, gateways, httpRoutes, grpcRoutes, tlsRoutes, tcpRoutes, referenceGrants, backendTlsPolicies].map(
      (row) => kindRow(row as Resource),
    ),
  );
  readonly transport = new MemoryTransport(this.server);
  readonly #client = this.transport.client(this.#deps);
  readonly #directory = mkdtempSync(path.join(tmpdir(), 'coxswain-edge-'));
  readonly #stop = new AbortController();
  readonly #backends: Server[] = [];
  readonly #others: SocketServer[] = [];
  #proxy: ChildProcess | undefined;
  #running: Promise<unknown> | undefined;
  #addresses = 0;
  http = 0;
  https = 0;

  #logger(): Logger {
    const note = (...parts: readonly unknown[]): void => {
      this.output += `${JSON.stringify(parts)}\n`;
    };
    return { ...silentLogger, debug: note, warn: note, error: note };
  }

  async start(): Promise<void> {
    setMaxListeners(0, this.#stop.signal);
    const [http = 0, https = 0] = await freePorts(2);
    [this.http, this.https] = [http, https];
    this.#proxy = spawn('sh', [startScript, this.#directory], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, DRAIN_SECONDS: '0' },
    });
    for (const stream of [this.#proxy.stdout, this.#proxy.stderr])
      stream?.on('data', (text: Buffer) => {
        this.output += text.toString();
      });
    const options = { namespace: 'kube-system', selector, firstPort: await freePortBlock() };
    const gatewayApi = new GatewayApi(
      this.#client,
      options,
      this.#deps,
      optionalKinds.map(([kind]) => kind),
    );
    const state = new ClusterState(this.#client, gatewayApi.watches, this.#deps);
    const controller = new IngressController(
      {
        namespace: 'kube-system',
        service: 'ingress',
        ports: { http, https },
      },
      {
        ...this.#deps,
        client: this.#client,
        state,
        others: [gatewayApi],
        proxy: new Proxy(
          { directory: this.#directory, ipv6: false, accessLog: false },
          { ...this.#deps, runtimeApi: callRuntimeApi, checkConfig: checkWithHaproxy },
        ),
        events: new EventRecorder(this.#client, { component: 'ingress-controller' }, this.#deps),
      },
    );
    this.#running = Promise.all([state.run(this.#stop.signal), controller.run(this.#stop.signal)]);
  }

  async stop(): Promise<void> {
    this.#stop.abort(new Error('the test ended'));
    await this.#running;
    const proxy = this.#proxy;
    if (proxy !== undefined && proxy.exitCode === null)
      await new Promise<void>((resolve) => {
        proxy.once('exit', () => resolve());
        proxy.kill('SIGTERM');
      });
    for (const server of this.#backends) {
      server.closeAllConnections();
      server.close();
    }
    for (const server of this.#others) server.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** Makes a server of the test the only endpoint of a new Service, with port 8080. */
  async serveWith(namespace: string, name: string, server: SocketServer): Promise<number> {
    this.#others.push(server);
    const port = await listen(server, { host: '127.0.0.1', port: 0 });
    this.#seedService(namespace, name, 8080, {});
    this.setEndpoints(namespace, name, [port]);
    return port;
  }

  /**
   * Starts another server for a backend and returns its port. The request headers `x-respond-status` and
   * `x-respond-with-NAME` set the status and the headers of its response.
   */
  async listen(name: string): Promise<number> {
    const server = createServer({ maxHeaderSize }, (requested, response) => {
      requested.resume().on('end', () => {
        const { url: path, method, headers } = requested;
        response.statusCode = Number(headers['x-respond-status'] ?? 200);
        for (const [field, value] of Object.entries(headers)) {
          if (field.startsWith('x-respond-with-'))
            response.setHeader(field.replace('x-respond-with-', ''), value ?? '');
        }
        response.setHeader('content-type', 'application/json');
        response.end(JSON.stringify({ backend: name, seen: { path, method, headers } }));
      });
    });
    server.keepAliveTimeout = 60_000;
    // An echo protocol.
    server.on('upgrade', (_, socket) => {
      socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n');
      // The proxy resets a connection that has timed out.
      socket.on('error', () => socket.destroy()).pipe(socket);
    });
    this.#backends.push(server);
    return listen(server, { host: '127.0.0.1', port: 0 });
  }

  /** Starts a backend that serves HTTP/2 without TLS and responds like a gRPC server. */
  async serveGrpc(namespace: string, name: string): Promise<void> {
    const server = createHttp2();
    server.on('stream', (stream: ServerHttp2Stream) => {
      stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
      stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
      stream.pipe(stream);
    });
    this.#others.push(server);
    const port = await listen(server, { host: '127.0.0.1', port: 0 });
    await this.serve(namespace, name, 8080, { appProtocol: 'kubernetes.io/h2c' });
    this.setEndpoints(namespace, name, [port]);
  }

  /** A Service with one port, and one endpoint that responds with the Service's name. */
  async serve(namespace: string, name: string, port = 8080, more: object = {}): Promise<void> {
    const target = await this.listen(name);
    this.#seedService(namespace, name, port, more);
    this.setEndpoints(namespace, name, [target]);
  }

  #seedService(namespace: string, name: string, port: number, more: object): void {
    this.server.seed(services, {
      metadata: { namespace, name },
      spec: {
        clusterIP: '127.0.0.1',
        clusterIPs: ['127.0.0.1'],
        ports: [{ name: 'web', port, protocol: 'TCP', ...more }],
      },
    } as never);
  }

  setEndpoints(namespace: string, name: string, ports: readonly number[]): void {
    // One slice for each port, as all endpoints have the same address here.
    const resource = endpointSlices;
    for (const slice of this.#slices(namespace, name))
      if (!ports.includes(Number(slice.slice(slice.lastIndexOf('-') + 1)))) this.server.remove(resource, slice);
    const existing = this.#slices(namespace, name);
    for (const port of ports.filter((row) => !existing.includes(`${namespace}/${name}-${row}`)))
      this.server.seed(resource, {
        metadata: { namespace, name: `${name}-${port}`, labels: { 'kubernetes.io/service-name': name } },
        addressType: 'IPv4',
        ports: [{ name: 'web', port, protocol: 'TCP' }],
        endpoints: [{ addresses: ['127.0.0.1'], conditions: { ready: true } }],
      } as never);
  }

  #slices(namespace: string, name: string): readonly string[] {
    return this.server
      .all(endpointSlices)
      .filter(
        ({ metadata }) => metadata.namespace === namespace && metadata.labels?.['kubernetes.io/service-name'] === name,
      )
      .map(({ metadata }) => `${namespace}/${metadata.name ?? ''}`);
  }

  namespace(name: string, labels: Readonly<Record<string, string>> = {}): void {
    this.server.seed(namespaces, {
      metadata: { name, labels: { 'kubernetes.io/metadata.name': name, ...labels } },
    } as never);
  }

  async certificate(namespace: string, name: string): Promise<void> {
    const { cert, key } = await createSelfSigned(name, this.clock.nowMs());
    const encoded = (text: string): string => Buffer.from(text).toString('base64');
    this.server.seed(secrets, {
      metadata: { namespace, name },
      type: 'kubernetes.io/tls',
      data: { 'tls.crt': encoded(cert), 'tls.key': encoded(key) },
    } as never);
  }

  get events(): readonly string[] {
    return this.server.all(events).map(({ reason, message }) => `${reason ?? ''}: ${message ?? ''}`);
  }

  /** Gives new Services an address, as the API server does. */
  #assignAddresses(): void {
    for (const { metadata, spec } of this.server.all(services))
      if (spec.clusterIP === undefined) {
        const address = `10.96.1.${++this.#addresses}`;
        this.server.change(services, `${metadata.namespace ?? ''}/${metadata.name ?? ''}`, (service) => ({
          ...service,
          spec: { ...service.spec, clusterIP: address, clusterIPs: [address] },
        }));
      }
  }

  async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    const holds = (): boolean | Promise<boolean> => {
      this.#assignAddresses();
      return condition();
    };
    await until(what, holds, { timeoutMs, intervalMs: 20, details: () => this.output.slice(-3000) });
  }

  object<T extends ApiObject>(resource: Resource<T>, namespace: string, name: string): T | undefined {
    return this.server
      .all(resource)
      .find(({ metadata }) => (metadata.namespace ?? '') === namespace && metadata.name === name);
  }

  /** Returns the proxy port that receives the traffic for a Gateway's port. */
  gatewayPort(namespace: string, name: string, port: number): number {
    const service = this.object(services, 'kube-system', `gateway-${namespace}-${name}`);
    return Number(service?.spec.ports?.find((row) => row.port === port)?.targetPort ?? 0);
  }

  async send({
    port,
    host = 'localhost',
    path: url = '/',
    method = 'GET',
    headers = {},
    body,
    tls = false,
  }: EdgeRequest): Promise<EdgeResponse> {
    const sent = (tls ? requestTls : request)({
      host: '127.0.0.1',
      port,
      path: url,
      method,
      headers: { host, ...headers },
      agent: false,
      maxHeaderSize,
      ...(tls && { servername: host.replace(/:.*/, ''), rejectUnauthorized: false }),
      ...(typeof tls === 'object' && tls),
    });
    const response = await responseTo(sent, body);
    const certificate = tls ? (response.socket as TLSSocket).getPeerCertificate().subject?.CN : undefined;
    const { status, text } = await readTextResponse(response);
    const isJson = response.headers['content-type'] === 'application/json';
    return {
      status,
      headers: response.headers,
      text,
      ...(isJson && (JSON.parse(text) as object)),
      ...(certificate !== undefined && { certificate: String(certificate) }),
    };
  }
}
