import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { TLSSocket } from 'node:tls';
import { certificateUser } from '../../base/crypto/certificate-user.ts';
import { attempt, errorMessage } from '../../base/errors.ts';
import { serveInOrder } from '../../base/http/http-order.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Identity } from '../../libraries/embedded/identity.ts';
import { peerCertificate } from '../../base/pki/verify-peer.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import { serveUntil } from '../../cluster/host/serve-until.ts';
import { type ClusterParts, localService } from '../../cluster/service/cluster-service.ts';
import { serveCall } from '../../cluster/service/serve-call.ts';

interface Reply {
  readonly status: number;
  readonly text: string;
}

/** The dependencies of the control server that are available once the API server is up. */
export interface ControlledNode {
  readonly identity: Pick<Identity, 'ca' | 'serving'>;
  /** Returns the kubeconfig with which a worker joins under this name. */
  readonly admitNode: (name: string) => Promise<string>;
  /** Stops the kubelet, and keeps the other components running. */
  readonly stopKubelet: () => void;
  /** Writes the state file. Absent without --state. */
  readonly keep?: (() => Promise<void>) | undefined;
}

/** What becomes available when the cluster is ready. */
export interface ReadyNode {
  readonly parts: ClusterParts;
  /** Pods and Services of the saved state that did not become ready again. */
  readonly notReady: readonly string[];
  /** For files that are on their way to a client. */
  readonly workDirectory: string;
}

const done: Reply = { status: 200, text: '' };
const administrators = 'system:masters';

function isAdministrator(request: IncomingMessage): boolean {
  const certificate = peerCertificate(request.socket as TLSSocket);
  return (
    certificate !== undefined && attempt(() => certificateUser(certificate).groups.includes(administrators)) === true
  );
}

function newOutgoingFile({ workDirectory }: ReadyNode): string {
  return path.join(workDirectory, `outgoing-${randomUUID()}`);
}

async function serveService(node: ReadyNode, request: IncomingMessage, response: ServerResponse): Promise<void> {
  response.writeHead(200, { 'content-type': 'application/octet-stream' }).flushHeaders();
  await serveCall(request, response, {
    methodsFor: ({ progress }) => localService(node.parts, progress),
    outgoingFile: newOutgoingFile(node),
    drainsInput: true,
  });
  response.end();
}

async function sendSavedCluster(node: ReadyNode, response: ServerResponse): Promise<void> {
  const file = newOutgoingFile(node);
  try {
    const { bytes } = await node.parts.save(file);
    response.writeHead(200, { 'content-type': 'application/x-tar', 'content-length': bytes });
    await pipeline(createReadStream(file), response);
  } finally {
    await rm(file, { force: true });
  }
}

/**
 * The control API of a quick cluster. It requires an administrator's client certificate. Every request except the first
 * three waits until the cluster is ready.
 *
 *     POST /nodes/NAME  returns the kubeconfig for a worker
 *     POST /kept        writes objects and keys to the --state file
 *     DELETE /kubelet   stops the kubelet, before the node shuts down
 *     GET /ready        returns the workloads that did not recover, one per line
 *     POST /service     runs one operation of pkg/cluster/service
 *     GET /saved        returns the saved cluster, for --from
 */
export class ControlServer implements Runnable {
  readonly name = 'control server';
  readonly #address: number | string;
  readonly #node: ControlledNode;
  readonly #ready: Promise<ReadyNode>;
  /** Listens on a port or on a Unix socket. */
  constructor(address: number | string, node: ControlledNode, ready: Promise<ReadyNode>) {
    this.#address = address;
    this.#node = node;
    this.#ready = ready;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { ca, serving } = this.#node.identity;
    const server = createServer(
      {
        cert: serving.certPem,
        key: serving.keyPem,
        ca: ca.certPem,
        requestCert: true,
        rejectUnauthorized: true,
      },
      (request, response) => void this.#respond(request, response),
    );
    serveInOrder(server);
    // An image upload can take arbitrarily long.
    server.requestTimeout = 0;
    const address = this.#address;
    // A killed process leaves its socket behind.
    if (typeof address === 'string') await rm(address, { force: true });
    await serveUntil(server, typeof address === 'string' ? { path: address } : { port: address }, signal);
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const reply = await this.#handle(request, response).catch(
      (err: unknown): Reply => ({
        status: 500,
        text: err instanceof ClusterError ? `${err.message}; ${err.fix}` : errorMessage(err),
      }),
    );
    if (reply === undefined) return;
    if (response.headersSent) response.destroy();
    else response.writeHead(reply.status, { 'content-type': 'text/plain; charset=utf-8' }).end(reply.text);
  }

  /** Returns nothing if it has sent the response itself. */
  async #handle(request: IncomingMessage, response: ServerResponse): Promise<Reply | undefined> {
    if (!isAdministrator(request)) return { status: 403, text: `forbidden: requires the group ${administrators}` };
    const call = `${request.method ?? ''} ${request.url ?? ''}`;
    const { admitNode, stopKubelet, keep } = this.#node;
    const [, worker] = /^POST \/nodes\/([^/]+)$/.exec(call) ?? [];
    if (worker !== undefined) return { status: 201, text: await admitNode(worker) };
    if (call === 'POST /kept' && keep !== undefined) return keep().then(() => done);
    if (call === 'DELETE /kubelet') {
      stopKubelet();
      return done;
    }
    const node = await this.#ready;
    if (call === 'GET /ready') return { status: 200, text: node.notReady.join('\n') };
    if (call === 'POST /service') await serveService(node, request, response);
    else if (call === 'GET /saved') await sendSavedCluster(node, response);
    else return { status: 404, text: `not found: ${call}` };
    return undefined;
  }
}
