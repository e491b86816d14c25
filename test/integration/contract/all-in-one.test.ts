import { sleep } from '../../../pkg/base/clock.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { at, itemsOf } from './read-field.ts';
import { clock, ContractServer } from './server.ts';

test('in one process the API server, controllers and scheduler work as in three', async () => {
  const server = await ContractServer.start({ allInOne: true });
  try {
    const client = server.client('json');
    const labels = { app: 'web' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
    const deployment = await client.create('/apis/apps/v1/namespaces/default/deployments', {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'web' },
      spec: { replicas: 2, selector: { matchLabels: labels }, template },
    });
    expect(deployment.status).toBe(201);
    const reasons = (pods: readonly JsonObject[]): readonly unknown[] =>
      pods.map((pod) => at(pod, 'status', 'conditions', 0, 'reason'));
    let seen: readonly unknown[] = [];
    while (seen.length < 2 || !seen.every((reason) => reason === 'Unschedulable')) {
      await sleep(clock, 100);
      seen = reasons(itemsOf((await client.get('/api/v1/namespaces/default/pods')).object));
    }
  } finally {
    await server.stop();
  }
});
