import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { acceptWebSocket } from '../../../pkg/base/web-socket.ts';
import type { ApiObject } from '../../../pkg/client/resource.ts';
import type { ObjectId } from '../../../pkg/recording/history/change.ts';
import type { DashboardBackend } from '../../../pkg/dashboard/server/dashboard-server.ts';

/** Serves fixed lists and idle watches, so that a benchmark measures only the dashboard. */
export class FakeServer implements DashboardBackend {
  readonly #lists = new Map<string, string>();

  constructor(objects: readonly (readonly [ObjectId, ApiObject])[]) {
    const byPlural = new Map<string, ApiObject[]>();
    for (const [id, object] of objects) {
      const plural = id.split(/[./]/)[0] ?? '';
      byPlural.set(plural, [...(byPlural.get(plural) ?? []), object]);
    }
    for (const [plural, items] of byPlural) this.#lists.set(plural, this.#list(items));
  }

  handle({ url = '/' }: IncomingMessage, response: ServerResponse): void {
    const [path = ''] = url.split('?');
    response.writeHead(200, { 'content-type': 'application/json', date: new Date().toUTCString() });
    response.end(this.#lists.get(path.split('/').at(-1) ?? '') ?? this.#list([]));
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
