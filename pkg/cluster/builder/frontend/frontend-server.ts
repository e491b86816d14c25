/**
 * BuildKit runs a frontend from an image, and talks to it over the container's standard streams. This frontend's image
 * has only BusyBox, which passes those streams to this process.
 */
import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo, Server, Socket } from 'node:net';
import { errorMessage } from '../../../base/errors.ts';
import type { Logger } from '../../../base/log.ts';
import { Layer } from '../../images/oci/layer.ts';
import { OciLayout } from '../../images/oci/oci-layout.ts';
import { NodeImages } from '../../images/registry/layout-registry.ts';
import { frontendImage } from '../dockerfile/adapt-dockerfile.ts';
import { withoutLongHeaders } from '../engine/long-headers.ts';
import { runFrontend } from './run-frontend.ts';

export interface FrontendSetup {
  /** Gets the image's layout. */
  readonly directory: string;
  /** A short path of the directory of the engine's sockets. */
  readonly sockets: string;
  readonly busybox: string;
  /** Listens on the loopback interface that steps have. */
  readonly openPort: () => Promise<Server>;
  readonly logger: Logger;
}

/** Usage: PORT KEY. The first line that it sends has the key and the environment. */
const relayScript = `
  variables=$(/busybox base64 -w 0 /proc/$$/environ)
  exec /busybox nc 127.0.0.1 "$1" < <(echo "$2 $variables"; exec /busybox cat)`;

const greetingBytesMax = 2 ** 23;
/** Those of the built-in frontend. */
const capabilities = ['inputs', 'subrequests', 'contexts', 'gitquerystring'];

/** Returns the first line, and leaves the rest in the stream. */
async function readGreeting(client: Socket): Promise<string> {
  let greeting = '';
  for await (const chunk of client.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    const end = chunk.indexOf('\n');
    if (end >= 0) {
      client.unshift(chunk.subarray(end + 1));
      return greeting + chunk.toString('latin1', 0, end);
    }
    greeting += chunk.toString('latin1');
    if (greeting.length > greetingBytesMax) {
      break;
    }
  }
  throw new Error('the client has sent no environment');
}

function frontendOptions(environment: string): Readonly<Record<string, string>> {
  const options: Record<string, string> = {};
  for (const variable of environment.split('\0')) {
    const [, name, value] = /^BUILDKIT_FRONTEND_OPT_\d+=(.*?)=(.*)$/s.exec(variable) ?? [];
    if (name !== undefined && value !== undefined) {
      options[name] = value;
    }
  }
  return options;
}

/** It opens its port and writes its image when a build first asks for that image. */
export class FrontendServer {
  readonly #setup: FrontendSetup;
  /** Steps, and pods with the node's network, can reach the port too. */
  readonly #key = randomUUID();
  #server: Server | undefined;
  #registry: Promise<NodeImages> | undefined;
  constructor(setup: FrontendSetup) {
    this.#setup = setup;
  }

  /** Serves a request to the image's registry. */
  async serveImage(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.#registry ??= this.#start().catch((err: unknown) => {
      this.#registry = undefined;
      throw err;
    });
    await (await this.#registry).handle(request, response);
  }

  async close(): Promise<void> {
    await this.#registry?.catch(() => undefined);
    this.#server?.close();
  }

  async #start(): Promise<NodeImages> {
    const { directory, busybox, openPort } = this.#setup;
    this.#server ??= (await openPort()).on('connection', (client) => void this.#serveBuild(client));
    const { port } = this.#server.address() as AddressInfo;
    const config = {
      Entrypoint: ['/busybox', 'sh', '-ec', relayScript, 'sh', String(port), this.#key],
      Labels: { 'moby.buildkit.frontend.caps': capabilities.map((name) => `moby.buildkit.frontend.${name}`).join() },
    };
    const layer = new Layer();
    layer.addCopy('busybox', busybox, 0o755);
    await rm(directory, { recursive: true, force: true });
    const layout = new OciLayout(directory);
    await layout.addImage([frontendImage], config, [await layout.addLayer(layer)]);
    await layout.writeIndex();
    return new NodeImages(directory, {});
  }

  async #serveBuild(client: Socket): Promise<void> {
    client.setNoDelay(true).on('error', () => undefined);
    try {
      const [key, environment] = (await readGreeting(client)).split(' ');
      if (key === this.#key && environment !== undefined) {
        const connection = await withoutLongHeaders(client, this.#setup.sockets);
        const options = frontendOptions(Buffer.from(environment, 'base64').toString());
        await runFrontend(connection, options);
      }
    } catch (err) {
      this.#setup.logger.warn({ cause: errorMessage(err) }, 'the frontend has lost its build');
    } finally {
      // A reset would make the container fail.
      client.resume().end();
    }
  }
}
