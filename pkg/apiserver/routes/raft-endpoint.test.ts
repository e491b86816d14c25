import type { Exchange } from '../responses/exchange.ts';
import { raftEndpoint } from './raft-endpoint.ts';

test('etcd member status is served read-only', async () => {
  const view = { at: 5, members: [{ id: '1', name: 'm-k8s', isLearner: false }] };
  const page = raftEndpoint(() => Promise.resolve(view));
  const send = (method: string) => page.handle({ info: { method } } as Exchange);
  expect(await send('GET')).toMatchObject({ status: 200, contentType: 'application/json', body: JSON.stringify(view) });
  await expect(send('POST')).rejects.toThrow('does not allow this method');
});
