import { rm } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { pipeline } from 'node:stream/promises';
import type { TLSSocket } from 'node:tls';
import { create } from 'tar';
import { errorMessage } from '../../../base/errors.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import { aborted } from '../../../base/signals.ts';
import type { Identity } from '../../../embedded/identity.ts';
import type { ImageIndex } from './image-index.ts';
import type { SnapshotStore } from './snapshot-store.ts';

interface Answer {
  readonly status: number;
  readonly text: string;
}

/** What there is from the moment when the API server answers. */
export interface ControlCredentials {
  readonly identity: Pick<Identity, 'authority' | 'serving'>;
  /** Makes the kubeconfig with which a machine joins as this node. */
  readonly admitNode: (name: string) => Promise<string>;
}

/** What there is once the cluster is ready. */
export interface ControlHandlers {
  readonly states: Pick<SnapshotStore, 'take' | 'restore' | 'forget'>;
  readonly images: Pick<ImageIndex, 'add'>;
  /** Pods and Services of the saved state that did not become ready again. */
  readonly notReady?: readonly string[];
  /** Absent without a file to keep the state in. */
  readonly keep?: (() => Promise<void>) | undefined;
  /** Writes the cluster to files in a folder, which the caller removes. */
  readonly save: () => Promise<{ readonly folder: string; readonly files: readonly string[] }>;
}

const administrators = 'system:masters';

function isAdministrator(request: IncomingMessage): boolean {
  return [(request.socket as TLSSocket).getPeerCertificate().subject.O].flat().includes(administrators);
}

/**
 * What Kubernetes has no API for, for the administrator's certificate:
 *
 *     POST /nodes/NAME           -> the kubeconfig of a further node
 *     GET /ready                 -> what did not come back, one line each; it and all calls below wait until the cluster is ready
 *     POST /snapshots            -> the name of the state
 *     DELETE /snapshots/NAME
 *     POST /snapshots/NAME/restore    ("initial": as the cluster started)
 *     GET /saved                 -> an archive with the whole cluster, for the flag --from
 *     POST /kept                 writes objects and keys to the file of --state
 *     POST /images               an archive of "docker save" -> the names of its images
 */
export class ControlServer implements Runnable {
  readonly name = 'control server';
  readonly #place: number | string;
  readonly #basis: ControlCredentials;
  readonly #ready: Promise<ControlHandlers>;
  /** One copy after the other: each lets the pods stand still. */
  #lastSave: Promise<unknown> = Promise.resolve();
  /** Listens at a port, or at a socket in the file system. */
  constructor(place: number | string, basis: ControlCredentials, ready: Promise<ControlHandlers>) {
    this.#place = place;
    this.#basis = basis;
    this.#ready = ready;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { authority, serving } = this.#basis.identity;
    const server = createServer(
      {
        cert: serving.certPem,
        key: serving.keyPem,
        ca: authority.certPem,
        requestCert: true,
        rejectUnauthorized: true,
      },
      (request, response) => void this.#respond(request, response),
    );
    // Images take as long as they take.
    server.requestTimeout = 0;
    // Left by a process that was killed.
    if (typeof this.#place === 'string') await rm(this.#place, { force: true });
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen(this.#place, resolve);
    });
    await aborted(signal);
    server.closeAllConnections();
    server.close();
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (request.method === 'GET' && request.url === '/saved' && isAdministrator(request)) {
      await this.#sendSaved(response).catch((err: unknown) => {
        if (response.headersSent) response.destroy();
        else response.writeHead(500).end(errorMessage(err));
      });
      return;
    }
    const { status, text } = await this.#answer(request).catch((err: unknown) => ({
      status: 500,
      text: errorMessage(err),
    }));
    response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(text);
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

  async #answer(request: IncomingMessage): Promise<Answer> {
    if (!isAdministrator(request)) return { status: 403, text: `only the group ${administrators} may do this` };
    const [, what, name = '', verb] = (request.url ?? '').split('/');
    const call = [request.method, what, name === '' ? '' : 'NAME', verb ?? ''].join(' ').trim();
    if (call === 'POST nodes NAME') return { status: 201, text: await this.#basis.admitNode(name) };
    const { states, images, keep, notReady = [] } = await this.#ready;
    if (call === 'GET ready') return { status: 200, text: notReady.join('\n') };
    const unknownState = { status: 404, text: `there is no state ${name}` };
    if (call === 'POST snapshots') return { status: 201, text: states.take() };
    if (call === 'POST snapshots NAME restore')
      return (await states.restore(name)) ? { status: 200, text: '' } : unknownState;
    if (call === 'DELETE snapshots NAME') return states.forget(name) ? { status: 200, text: '' } : unknownState;
    if (call === 'POST kept' && keep !== undefined) {
      await keep();
      return { status: 200, text: '' };
    }
    if (call === 'POST images') {
      const { ok, text } = await images.add(request);
      return { status: ok ? 201 : 422, text };
    }
    return { status: 404, text: `there is no ${request.method ?? ''} ${request.url ?? ''}` };
  }
}
