import { splitLines } from '../../client/watch-stream.ts';
import { StatusError } from '../failure.ts';
import { asTyped, readWatchEvent, type KubeList, type KubeObject } from '../server/object.ts';
import { type ObjectLocation, pathOf, type Server } from '../server/server.ts';

/**
 * Yields the current state of an object, then each change. Undefined means that it does not exist. Runs until the
 * caller leaves the loop, or throws when the signal aborts.
 */
export async function* followObject(
  server: Server,
  { kind, namespace, name }: ObjectLocation,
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
      const event = readWatchEvent(line);
      if (event.type === 'ERROR') {
        const statusError = new StatusError(asTyped(event.object));
        // The resource version has expired, so list again.
        if (statusError.status.code === 410) break;
        throw statusError;
      }
      if (event.type !== 'BOOKMARK') yield event.type === 'DELETED' ? undefined : event.object;
    }
  }
}
