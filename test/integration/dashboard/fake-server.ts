import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { acceptWebSocket } from '../../../pkg/base/http/web-socket.ts';
import type { ApiObject } from '../../../pkg/client/resource.ts';
import type { ObjectId } from '../../../pkg/tools/history/change.ts';
import type { DashboardBackend } from '../../../pkg/tools/dashboard/server/dashboard-server.ts';
import type { Recording } from '../diagnosis/recorded-server.ts';

/** Serves fixed lists and idle watches, and optionally the time and logs of a recording. */
export class FakeServer implements DashboardBackend {
  readonly #lists = new Map<string, string>();
  readonly #recorded: Omit<Recording, 'objects'> | undefined;

  constructor(objects: readonly (readonly [ObjectId, ApiObject])[], recorded?: Omit<Recording, 'objects'>) {
    this.#recorded = recorded;
    const byPlural = new Map<string, ApiObject[]>();
    for (const [id, object] of objects) {
      const plural = id.split(/[./]/)[0] ?? '';
      byPlural.set(plural, [...(byPlural.get(plural) ?? []), object]);
    }
    for (const [plural, items] of byPlural) this.#lists.set(plural, this.#list(items));
  }

  handle({ url = '/' }: IncomingMessage, response: ServerResponse): void {
    const { pathname, searchParams } = new URL(url, 'http://fake');
    const { now = Date.now(), logs = {} } = this.#recorded ?? {};
    response.writeHead(200, { 'content-type': 'application/json', date: new Date(now).toUTCString() });
    const [, namespace, pod] = /\/namespaces\/([^/]+)\/pods\/([^/]+)\/log$/.exec(pathname) ?? [];
    if (pod === undefined) response.end(this.#lists.get(pathname.split('/').at(-1) ?? '') ?? this.#list([]));
    else {
      const lines = logs[`${namespace}/${pod}/${searchParams.get('container')}`] ?? [];
      response.end(lines.map((line) => `${new Date(now - 60_000).toISOString()} ${line}\n`).join(''));
    }
  }

  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    void acceptWebSocket(request, socket, head, 'watch.k8s.io').then((watch) => watch.resume());
  }

  close(): void {
    this.#lists.clear();
  }

  #list(items: readonly ApiObject[]): string {
    return JSON.stringify({ kind: 'List', apiVersion: 'v1', metadata: { resourceVersion: '1' }, items });
  }
}
