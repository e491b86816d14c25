import { readFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { AuditEvent } from '../audit/event.ts';
import { TestServer, type Reply } from '../testdata/api-server.ts';

const directory = temporaryDirectory('audit-');
const file = path.join(directory, 'audit.log');
const server = new TestServer();
/** The last event of a request is written after its response. */
async function eventsOf({ headers }: Reply, lastStage: string): Promise<readonly AuditEvent[]> {
  const own = (): readonly AuditEvent[] =>
    readFileSync(file, 'utf8')
      .split('\n')
      .flatMap((line) => (line.includes(String(headers['audit-id'])) ? [JSON.parse(line) as AuditEvent] : []));
  await server.until(() => Promise.resolve(own().at(-1)?.stage === lastStage));
  return own();
}

beforeAll(async () => {
  server.files.set(
    'policy',
    'kind: Policy\napiVersion: audit.k8s.io/v1\nrules: [{level: RequestResponse, namespaces: [default]}]\n',
  );
  const rotation = { file, bytesMax: 0, backupsMax: 0, ageMsMax: 0, compress: false };
  const batch = { bufferMax: 1, batchMax: 1, waitMs: 0 };
  await server.start({ audit: { policyFile: 'policy', log: { mode: 'blocking', format: 'json', batch, rotation } } });
});
afterAll(async () => {
  await server.end();
});

test('the log records the submitted object with its defaults', async () => {
  const spec = { containers: [{ name: 'c', image: 'i' }] };
  const body = { apiVersion: 'v1', kind: 'Pod', metadata: { generateName: 'p' }, spec };
  const made = await server.send('POST', '/api/v1/namespaces/default/pods', { body });
  expect((await eventsOf(made, 'ResponseComplete')).at(-1)).toMatchObject({
    requestObject: {
      kind: 'Pod',
      apiVersion: 'v1',
      spec: { restartPolicy: 'Always', terminationGracePeriodSeconds: 30 },
    },
  });
});

test('a rejected credential produces one event with the response status', async () => {
  const headers = { authorization: 'Bearer wrong' };
  const rejected = await server.send('GET', '/api/v1/namespaces/default/pods', { headers, admin: false });
  expect(await eventsOf(rejected, 'ResponseStarted')).toMatchObject([
    { responseStatus: { status: 'Failure', message: 'Unauthorized', code: 401 } },
  ]);
});

test('the log records the metadata of a list as the client received it', async () => {
  const maps = '/api/v1/namespaces/default/configmaps';
  for (const name of ['a', 'b']) await server.send('POST', maps, { body: { metadata: { name } } });
  const page = await server.send('GET', `${maps}?limit=1`);
  expect(page.body['metadata']).toHaveProperty('continue');
  expect((await eventsOf(page, 'ResponseComplete')).at(-1)).toMatchObject({
    responseObject: { kind: 'ConfigMapList', metadata: page.body['metadata'] },
  });
});
