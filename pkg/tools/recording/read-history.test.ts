import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { ApiClient } from '../../client/api-client.ts';
import { namespaces, secrets } from '../../client/resources.ts';
import type { Transport } from '../../client/transport.ts';
import { startControlPlane } from '../../libraries/embedded/control-plane.ts';
import { History } from '../history/history.ts';
import { latestRevision, readHistory, readSecrets } from './read-history.ts';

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

function clientOf(transport: Transport): ApiClient {
  const deps = { clock: new SystemClock(), logger: silentLogger };
  return new ApiClient({ server: 'https://embedded', userAgent: 'test' }, transport, { token: () => undefined }, deps);
}

test('starts where the server can watch, if it can list older revisions', async () => {
  const controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  try {
    const transport = controlPlane.transport('admin', 'system:masters');
    const client = clientOf(transport);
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

test('knows the values of Secrets that were changed or deleted, and says if it may not read them', async () => {
  const controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  try {
    const transport = controlPlane.transport('admin', 'system:masters');
    const client = clientOf(transport);
    const secret = (name: string, password: string) =>
      ({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { namespace: 'default', name },
        stringData: { password },
      }) as const;
    await client.create(secrets, secret('changed', 'first-1'));
    await client.update(secrets, secret('changed', 'second-2'));
    await client.create(secrets, secret('deleted', 'third-3'));
    await client.delete(secrets, { namespace: 'default', name: 'deleted' });

    const known = await readSecrets(transport);
    expect(known?.values.redact('first-1 second-2 third-3 other')).toBe('[redacted] [redacted] [redacted] other');
    const visitor = controlPlane.transport('visitor');
    const send = jest.spyOn(visitor, 'send');
    expect(await readSecrets(visitor)).toBeUndefined();
    expect(send.mock.calls.length).toBeLessThanOrEqual(2);
  } finally {
    await controlPlane.stop();
  }
});
