import { rm } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { pipeline } from 'node:stream/promises';
import type { TLSSocket } from 'node:tls';
import { create } from 'tar';
import { certificateUser } from '../../base/crypto/certificate-user.ts';
import { attempt, errorMessage } from '../../base/errors.ts';
import { serveInOrder } from '../../base/http/http-order.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Identity } from '../../libraries/embedded/identity.ts';
import { peerCertificate } from '../../base/pki/verify-peer.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import { serveUntil } from '../../cluster/host/serve-until.ts';
import type { LocalImages } from './local-images.ts';
import type { NodeCheckpoints } from './node-checkpoints.ts';

interface Reply {
  readonly status: number;
  readonly text: string;
  /** Is sent instead of `text`. */
  readonly archive?: AsyncIterable<Buffer>;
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

/** The handlers that become available when the cluster is ready. */
export interface ControlHandlers {
  readonly states: Pick<NodeCheckpoints, 'takeInitial' | 'take' | 'restore' | 'forget'>;
  readonly images: Pick<LocalImages, 'load' | 'inventory' | 'archive'>;
  /** Pods and Services of the saved state that did not become ready again. */
  readonly notReady?: readonly string[];
  /** Saves the cluster to files in a directory, which the caller removes. */
  readonly save: () => Promise<{ readonly folder: string; readonly files: readonly string[] }>;
}

const done: Reply = { status: 200, text: '' };
const administrators = 'system:masters';

function isAdministrator(request: IncomingMessage): boolean {
  const certificate = peerCertificate(request.socket as TLSSocket);
  return (
    certificate !== undefined && attempt(() => certificateUser(certificate).groups.includes(administrators)) === true
  );
}

async function loadImages(images: ControlHandlers['images'], request: IncomingMessage): Promise<Reply> {
  try {
    return { status: 201, text: (await images.load(request)).join('\n') };
  } catch (err) {
    if (!(err instanceof ClusterError)) throw err;
    return { status: 422, text: err.message };
  } finally {
    // A client may read the response only after it has sent the rest of an invalid archive.
    request.resume();
  }
}

async function imageArchive(images: ControlHandlers['images'], query: URLSearchParams): Promise<Reply> {
  const name = query.get('name');
  if (name === null) return { status: 400, text: 'specify the full name of an image with ?name=' };
  const archive = await images.archive(name, query.get('tag') ?? name);
  return archive === undefined ? { status: 404, text: `image ${name} not found` } : { ...done, archive };
}

/**
 * The control API of a quick cluster. It requires an administrator's client certificate. Every request except the first
 * three waits until the cluster is ready.
 *
 *     POST /nodes/NAME              returns the kubeconfig for a worker
 *     POST /kept                    writes objects and keys to the --state file
 *     DELETE /kubelet               stops the kubelet, before the node shuts down
 *     GET /ready                    returns the workloads that did not recover, one per line
 *     POST /snapshots               takes a snapshot and returns its name; accepts ?restartPods=false
 *     POST /initial                 takes the snapshot "initial", unless it was taken before
 *     DELETE /snapshots/NAME        deletes a snapshot
 *     POST /snapshots/NAME/restore  restores a snapshot
 *     GET /saved                    returns an archive of the whole cluster, for --from
 *     POST /images                  loads a "docker save" or OCI archive and returns the image names
 *     GET /images                   returns the images and their layers as JSON
 *     GET /images/archive           returns the image ?name= as an archive, in which it has the name &tag=
 */
export class ControlServer implements Runnable {
  readonly name = 'control server';
  readonly #address: number | string;
  readonly #node: ControlledNode;
  readonly #ready: Promise<ControlHandlers>;
  /** Serializes saves, because each one pauses the pods. */
  #lastSave: Promise<unknown> = Promise.resolve();
  /** Listens on a port or on a Unix socket. */
  constructor(address: number | string, node: ControlledNode, ready: Promise<ControlHandlers>) {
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
    if (request.method === 'GET' && request.url === '/saved' && isAdministrator(request)) {
      await this.#sendSaved(response).catch((err: unknown) => {
        if (response.headersSent) response.destroy();
        else response.writeHead(500).end(errorMessage(err));
      });
      return;
    }
    const { status, text, archive } = await this.#handle(request).catch(
      (err: unknown): Reply => ({
        status: 500,
        text: err instanceof ClusterError ? `${err.message}; ${err.fix}` : errorMessage(err),
      }),
    );
    if (archive === undefined) {
      response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(text);
      return;
    }
    response.writeHead(status, { 'content-type': 'application/x-tar' });
    await pipeline(archive, response).catch(() => response.destroy());
  }

  async #sendSaved(response: ServerResponse): Promise<void> {
    const { save } = await this.#ready;
    const saved = this.#lastSave.then(save);
    this.#lastSave = saved.catch(() => undefined);
    const { folder, files } = await saved;
    try {
      response.writeHead(200, { 'content-type': 'application/x-tar' });
      // On an error, pipeline destroys the response, so the client sees that it is incomplete.
      await pipeline(create({ cwd: folder, portable: true, strict: true }, [...files]), response);
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  }

  async #handle(request: IncomingMessage): Promise<Reply> {
    if (!isAdministrator(request)) return { status: 403, text: `forbidden: requires the group ${administrators}` };
    const [, what, name = '', verb] = (request.url ?? '').split('/');
    const call = [request.method, what, name === '' ? '' : 'NAME', verb ?? ''].join(' ').trim();
    const { admitNode, stopKubelet, keep } = this.#node;
    if (call === 'POST nodes NAME') return { status: 201, text: await admitNode(name) };
    if (call === 'POST kept' && keep !== undefined) return keep().then(() => done);
    if (call === 'DELETE kubelet') {
      stopKubelet();
      return done;
    }
    const { states, images, notReady = [] } = await this.#ready;
    if (call === 'GET ready') return { status: 200, text: notReady.join('\n') };
    const unknownState = { status: 404, text: `snapshot ${name} not found` };
    if (/^POST snapshots(\?restartPods=(true|false))?$/.test(call)) {
      return { status: 201, text: await states.take({ restartPods: !call.endsWith('false') }) };
    }
    if (call === 'POST initial') return states.takeInitial().then(() => done);
    if (call === 'POST snapshots NAME restore') return (await states.restore(name)) ? done : unknownState;
    if (call === 'DELETE snapshots NAME') return (await states.forget(name)) ? done : unknownState;
    if (call === 'POST images') return loadImages(images, request);
    if (call === 'GET images') return { status: 200, text: JSON.stringify(await images.inventory()) };
    const { pathname, searchParams } = new URL(request.url ?? '', 'https://node');
    if (request.method === 'GET' && pathname === '/images/archive') return imageArchive(images, searchParams);
    return { status: 404, text: `not found: ${request.method ?? ''} ${request.url ?? ''}` };
  }
}
