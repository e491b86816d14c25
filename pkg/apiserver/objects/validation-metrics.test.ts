import { behaviorOf } from '../../api/kinds/behaviors.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { must } from '../../base/assert.ts';
import { ResourceTable } from '../resources/served-resource.ts';
import { heavyLoad } from '../responses/slices.ts';
import { TestServer } from '../testdata/api-server.ts';
import { runValidation } from './write-steps.ts';

const server = new TestServer();
beforeAll(() => server.start());
afterAll(() => server.end());

async function panicCount(): Promise<number> {
  const { text } = await server.send('GET', '/metrics');
  return Number(/^apiserver_validation_declarative_validation_panic_total (\d+)$/m.exec(text)?.[1]);
}

test('a validation that crashes is counted, and one that rejects its object is not', async () => {
  const before = await panicCount();
  const reply = await server.send('POST', '/api/v1/namespaces', { body: { metadata: { name: 'Invalid' } } });
  expect(reply.status).toBe(422);
  const pods = must(new ResourceTable(behaviorOf, defaultFeatures).find('', 'v1', 'pods'), 'pods are served');
  const crash = (): void => {
    throw new TypeError('a bug');
  };
  await expect(runValidation(heavyLoad(), pods, {}, crash)).rejects.toThrow('a bug');
  expect((await panicCount()) - before).toBe(1);
});
