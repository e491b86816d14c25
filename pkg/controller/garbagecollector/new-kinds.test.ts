import { configMaps, customResourceDefinitions, jobs } from '../../client/resources.ts';
import { create, inOrder, serveOnly } from '../../client/testing/idempotence/steps.ts';
import { runScript } from '../testing/virtual-cluster.ts';

test('a new CRD triggers discovery before the next period', async () => {
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: 'gone' }];
  const install = inOrder(
    serveOnly(configMaps, jobs),
    create(jobs, 'lost', { metadata: { ownerReferences } }),
    create(customResourceDefinitions, 'jobs.batch'),
  );
  const { server } = await runScript('garbage-collector-controller', { steps: { 5: install }, seconds: 8 });
  expect(server.all(jobs)).toEqual([]);
});
