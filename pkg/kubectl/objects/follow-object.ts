import { readJson } from '../../api/decode/json-text.ts';
import { splitLines } from '../../client/watch-stream.ts';
import { StatusError } from '../failure.ts';
import type { KubeList, KubeObject } from '../server/object.ts';
import { type ObjectPlace, pathOf, type Server } from '../server/server.ts';

/**
 * The states of one object: as it is now, then after each change; undefined while it is not there. Ends only when the
 * caller leaves the loop, or throws the reason of the signal.
 */
export async function* followObject(
  server: Server,
  { kind, namespace, name }: ObjectPlace,
  signal: AbortSignal,
): AsyncGenerator<KubeObject | undefined> {
  const query = { fieldSelector: `metadata.name=${name ?? ''}` };
  const path = pathOf({ kind, namespace });
  for (;;) {
    signal.throwIfAborted();
    const list = await server.json<KubeList>('GET', path, { query, signal });
    const type = { apiVersion: list.apiVersion, kind: kind.kind };
    const [object] = list.items ?? [];
    yield object === undefined ? undefined : { ...type, ...object };
    const resourceVersion = list.metadata?.resourceVersion;
    const response = await server.open('GET', path, { query: { ...query, watch: true, resourceVersion }, signal });
    for await (const line of splitLines(response.body)) {
      const event = readJson(line) as unknown as { readonly type: string; readonly object: KubeObject };
      if (event.type === 'ERROR') {
        const refusal = new StatusError(event.object as unknown as StatusError['status']);
        // The server has forgotten that state: list again.
        if (refusal.status.code === 410) break;
        throw refusal;
      }
      if (event.type !== 'BOOKMARK') yield event.type === 'DELETED' ? undefined : event.object;
    }
  }
}
