import type { Exchange } from '../responses/exchange.ts';
import { raftEndpoint } from './raft-endpoint.ts';

test('etcd member status is served read-only', async () => {
  const view = { at: 5, members: [{ id: '1', name: 'm-k8s', isLearner: false }] };
  const page = raftEndpoint(() => Promise.resolve(view));
  const ask = (method: string) => page.answer({ info: { method } } as Exchange);
  expect(await ask('GET')).toMatchObject({ status: 200, contentType: 'application/json', body: JSON.stringify(view) });
  await expect(ask('POST')).rejects.toThrow('does not allow this method');
});
