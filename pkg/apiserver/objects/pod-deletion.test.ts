import { at } from '../../api/behavior.ts';
import type { JsonObject } from '../../base/json.ts';
import { TestServer, type Reply } from '../testdata/api-server.ts';

const pods = '/api/v1/namespaces/default/pods';
/** Runs once, between the two writes of a deletion. */
let beforeRemoval: (() => Promise<unknown>) | undefined;

const server = new TestServer((memory) => {
  const remove = memory.delete.bind(memory);
  memory.delete = async (resource, key, check) => {
    const interfere = beforeRemoval;
    beforeRemoval = undefined;
    await interfere?.();
    return remove(resource, key, check);
  };
  return memory;
});

beforeAll(() => server.start());
afterAll(() => server.end());

const metaOf = ({ body }: Reply, field: string): unknown => at(body as JsonObject, 'metadata', field);

function create(name: string, nodeName?: string): Promise<Reply> {
  const spec = { nodeName, containers: [{ name: 'c', image: 'i' }] };
  return server.send('POST', pods, { body: { metadata: { name }, spec } });
}

/** Returns the type and the deletionGracePeriodSeconds of each event, from the pod's creation to its removal. */
async function eventsAfter(created: Reply): Promise<readonly string[]> {
  const resource = { name: 'pods', prefix: '/registry/pods', group: '', kind: 'Pod', namespaced: true };
  const options = { fromRevision: Number(metaOf(created, 'resourceVersion')), signal: server.stop.signal };
  const events: string[] = [];
  for await (const event of server.storage.watch({ ...resource, storageVersion: 'v1' }, options)) {
    if (event.type === 'BOOKMARK') continue;
    const grace = at(event.stored.object, 'metadata', 'deletionGracePeriodSeconds');
    events.push(`${event.type} ${JSON.stringify(grace)}`);
    if (event.type === 'DELETED') break;
  }
  return events;
}

test.each([
  ['unscheduled', undefined, '/unscheduled'],
  ['forced', 'n', '/forced?gracePeriodSeconds=0'],
  ['listed', undefined, '?fieldSelector=metadata.name%3Dlisted'],
])('watchers see the %s pod as terminating before it is removed', async (name, nodeName, path) => {
  const created = await create(name, nodeName);
  expect((await server.send('DELETE', `${pods}${path}`)).status).toBe(200);
  expect(await eventsAfter(created)).toEqual(['MODIFIED 0', 'DELETED 0']);
});

test("the kubelet's deletion ends the grace period before it removes the pod", async () => {
  const created = await create('running', 'n');
  const marked = await server.send('DELETE', `${pods}/running`);
  const preconditions = { uid: metaOf(marked, 'uid'), resourceVersion: metaOf(marked, 'resourceVersion') };
  const removed = await server.send('DELETE', `${pods}/running`, { body: { gracePeriodSeconds: 0, preconditions } });
  expect(removed.status).toBe(200);
  expect(await eventsAfter(created)).toEqual(['MODIFIED 30', 'MODIFIED 0', 'DELETED 0']);
});

test('an update between the two writes does not prevent the removal', async () => {
  const created = await create('updated');
  const headers = { 'content-type': 'application/merge-patch+json' };
  beforeRemoval = () => server.send('PATCH', `${pods}/updated/status`, { body: { status: { message: 'm' } }, headers });
  const body = { preconditions: { resourceVersion: metaOf(created, 'resourceVersion') } };
  expect((await server.send('DELETE', `${pods}/updated`, { body })).status).toBe(200);
  expect((await server.send('GET', `${pods}/updated`)).status).toBe(404);
});

test('a deletion succeeds if another client completes it, and spares a new pod of the same name', async () => {
  const created = await create('web-0');
  beforeRemoval = async () => {
    await server.send('DELETE', `${pods}/web-0`);
    await create('web-0');
  };
  const removed = await server.send('DELETE', `${pods}/web-0`);
  expect([removed.status, metaOf(removed, 'uid')]).toEqual([200, metaOf(created, 'uid')]);
  expect((await server.send('GET', `${pods}/web-0`)).status).toBe(200);
});
