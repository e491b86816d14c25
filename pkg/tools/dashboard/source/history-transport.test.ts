import { collectionPath } from '../../../client/resource.ts';
import { getJson } from '../../recording/get-json.ts';
import { ClusterState } from '../../history/cluster-state.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import { HistoryTransport } from './history-transport.ts';

const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { namespace: 'default', name: 'web' },
  spec: { containers: [] },
  status: {},
};
const transport = new HistoryTransport(new ClusterState([['pods/default/web', pod]]), 0, 7);
const { signal } = new AbortController();

test('serves a table for every watched resource', async () => {
  const empty = new HistoryTransport(new ClusterState(), 0, 7);
  for (const resource of watchedResources) {
    const { body } = await getJson(empty, collectionPath(resource), signal, { accept: 'application/json;as=Table' });
    expect(body).toMatchObject({ kind: 'Table', rows: [] });
  }
});

test('does not mistake a subresource for its object', async () => {
  const path = '/api/v1/namespaces/default/pods/web';
  expect((await getJson(transport, path, signal)).body).toEqual(pod);
  expect((await getJson(transport, `${path}/log`, signal)).status).toBe(404);
});
