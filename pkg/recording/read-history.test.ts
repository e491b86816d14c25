import { SystemClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { ApiClient } from '../client/api-client.ts';
import { namespaces } from '../client/resources.ts';
import type { Transport } from '../client/transport.ts';
import { startControlPlane } from '../embedded/control-plane.ts';
import { History } from '../history/history.ts';
import { latestRevision, readHistory } from './read-history.ts';

/** Answers watches from before `floor` as an API server does whose cache has started at that revision. */
function withCacheFrom(floor: number, transport: Transport): Transport {
  async function* expired(revision: number): AsyncGenerator<string> {
    const message = `too old resource version: ${revision} (${floor})`;
    yield `${JSON.stringify({ type: 'ERROR', object: { kind: 'Status', code: 410, reason: 'Expired', message } })}\n`;
  }
  return {
    close: () => undefined,
    send: async (request) => {
      const revision = Number(/watch=1&resourceVersion=(\d+)/.exec(request.path)?.[1] ?? floor);
      return revision < floor
        ? { status: 200, header: () => undefined, headers: () => [], body: expired(revision) }
        : transport.send(request);
    },
  };
}

const namespace = (name: string) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name }, spec: {} }) as const;

test('starts where the server can watch, if it can list older revisions', async () => {
  const controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  try {
    const transport = controlPlane.transport('admin', 'system:masters');
    const deps = { clock: new SystemClock(), logger: silentLogger };
    const client = new ApiClient(
      { server: 'https://embedded', userAgent: 'test' },
      transport,
      { token: () => undefined },
      deps,
    );
    await client.create(namespaces, namespace('before'));
    const floor = await latestRevision(transport, new AbortController().signal);
    await client.create(namespaces, namespace('after'));

    const history = new History();
    await readHistory(withCacheFrom(floor, transport), history, undefined);
    expect(history.changes.map(({ after }) => after?.metadata.name)).toEqual(['after']);
  } finally {
    await controlPlane.stop();
  }
});
