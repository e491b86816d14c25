// Versions of the network modules in which each TCP port is a Unix socket below the simulated root.
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import net from 'node:net';
import path from 'node:path';
import tls from 'node:tls';
import type { SimulatedFiles } from './file-system.ts';

type Address = number | string | { readonly port?: number; readonly path?: string };

const firstEphemeralPort = 40_000;

function rejectConnection(): never {
  throw new Error('the simulated host has no network');
}

function portOfAddress(address: Address): number | undefined {
  if (typeof address === 'object') return address.port;
  return typeof address === 'number' ? address : undefined;
}

export class SimulatedNetwork {
  readonly #files: SimulatedFiles;
  readonly #servers = new Map<string, net.Server>();
  readonly #serversOfCommands: net.Server[] = [];

  constructor(files: SimulatedFiles) {
    this.#files = files;
  }

  #socketPath(address: Address): string {
    const name = String(typeof address === 'object' ? (address.path ?? address.port) : address);
    return this.#files.realPath(name.startsWith('/') ? name : `/run/ports/${name.replaceAll('\0', '')}`);
  }

  /** Listens as another process of the host would. */
  serve(address: Address, server: net.Server = net.createServer((client) => client.destroy())): void {
    const file = this.#socketPath(address);
    this.stopServing(address);
    this.#files.makeDirectory(path.dirname(file));
    this.#servers.set(file, server.listen(file).unref());
  }

  stopServing(address: Address): void {
    this.#servers.get(this.#socketPath(address))?.close();
  }

  close(): void {
    for (const server of [...this.#servers.values(), ...this.#serversOfCommands.splice(0)]) server.close();
    this.#servers.clear();
  }

  freePort(lowest: number, reserved: readonly number[] = []): number {
    let port = lowest;
    while (reserved.includes(port) || this.#files.exists(this.#socketPath(port))) port++;
    return port;
  }

  #confine<Server extends net.Server>(server: Server): Server {
    const listen = server.listen.bind(server);
    const listenOnSocket = (address: Address, ...rest: unknown[]): Server => {
      const requested = portOfAddress(address);
      const port = requested === 0 ? this.freePort(firstEphemeralPort) : requested;
      if (port !== undefined && port < 1024 && this.#files.uid !== 0) {
        setImmediate(() => server.emit('error', Object.assign(new Error('listen EACCES'), { code: 'EACCES' })));
        return server;
      }
      if (port !== undefined) server.address = () => ({ port, address: '127.0.0.1', family: 'IPv4' });
      this.#serversOfCommands.push(server);
      const onListening = rest.find((value) => typeof value === 'function') as (() => void) | undefined;
      return listen(this.#socketPath(port ?? address), onListening).unref();
    };
    return Object.assign(server, { listen: listenOnSocket });
  }

  modules(): Readonly<Record<string, object>> {
    const connect = (address: Address): net.Socket =>
      net.connect(this.#socketPath(address)).on('error', (err: NodeJS.ErrnoException) => {
        if (portOfAddress(address) !== undefined) err.code = 'ECONNREFUSED';
      });
    const request = (options: http.RequestOptions, onResponse?: () => void): http.ClientRequest => {
      const socketPath = this.#socketPath(options.socketPath ?? rejectConnection());
      return http.request({ ...options, socketPath, agent: false }, onResponse);
    };
    const web = {
      request,
      get: rejectConnection,
      createServer: (...args: []) => this.#confine(http.createServer(...args)),
    };
    const createServer = (...args: []): net.Server => this.#confine(net.createServer(...args));
    return {
      net: { ...net, connect, createConnection: connect, createServer },
      http: { ...http, ...web },
      // There is no TLS, so a test's server needs no certificate.
      https: { ...https, ...web },
      http2: { ...http2, connect: rejectConnection },
      tls: { ...tls, connect: rejectConnection },
      dgram: { createSocket: rejectConnection },
      'dns/promises': { lookup: () => Promise.resolve({ address: '127.0.0.1', family: 4 }) },
    };
  }
}
