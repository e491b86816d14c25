import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { ApiClient } from '../../../pkg/client/api-client.ts';
import { startControlPlane, type ControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';

const definitionPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/widgets.example.com';
const schema = {
  openAPIV3Schema: {
    type: 'object',
    properties: { spec: { type: 'object', additionalProperties: { type: 'string' } } },
  },
};
const applyType = { contentType: 'application/apply-patch+yaml' };
const mergeType = { contentType: 'application/merge-patch+json' };
let controlPlane: ControlPlane;
let client: ApiClient;

const widgets = (version: string): string => `/apis/example.com/${version}/widgets`;

async function define(beta: 'served' | 'unserved' | 'removed'): Promise<void> {
  const versions = [
    { name: 'v1', served: true, storage: true, schema },
    ...(beta === 'removed' ? [] : [{ name: 'v1beta1', served: beta === 'served', storage: false, schema }]),
  ];
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'widgets.example.com' },
    spec: { group: 'example.com', scope: 'Cluster', names: { plural: 'widgets', kind: 'Widget' }, versions },
  };
  await client.raw('PATCH', `${definitionPath}?fieldManager=test`, definition, applyType);
  const isServed = (): Promise<boolean> =>
    client.raw('GET', widgets('v1beta1')).then(
      () => true,
      () => false,
    );
  await until('the versions are served', async () => (await isServed()) === (beta === 'served'));
}

function apply(manager: string, version: string, spec: object): Promise<unknown> {
  const widget = { apiVersion: `example.com/${version}`, kind: 'Widget', metadata: { name: 'one' }, spec };
  return client.raw('PATCH', `${widgets(version)}/one?fieldManager=${manager}`, widget, applyType);
}

beforeEach(async () => {
  controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  const transport = controlPlane.transport('admin', 'system:masters');
  const deps = { clock: new SystemClock(), logger: silentLogger };
  client = new ApiClient({ server: 'https://embedded' }, transport, { token: () => undefined }, deps);
  await define('served');
  await apply('old', 'v1beta1', { colour: 'red' });
});
afterEach(() => controlPlane.stop());

test('an apply fails while a manager has a version that the CRD has lost, until the managers are reset', async () => {
  await define('removed');
  const message = 'request to convert CR to an invalid group/version: example.com/v1beta1';
  await expect(apply('new', 'v1', { size: '1' })).rejects.toThrow(message);
  await expect(apply('old', 'v1', { colour: 'red' })).rejects.toThrow(message);
  const updated = await client.raw('PATCH', `${widgets('v1')}/one`, { spec: { shape: 'round' } }, mergeType);
  expect(updated).toMatchObject({ spec: { shape: 'round' }, metadata: { managedFields: [{ manager: 'old' }] } });

  await client.raw('PATCH', `${widgets('v1')}/one`, { metadata: { managedFields: [{}] } }, mergeType);
  await expect(apply('new', 'v1', { size: '1' })).resolves.toMatchObject({ spec: { colour: 'red', size: '1' } });
});

test('the manager of a version that is only not served keeps its fields', async () => {
  await define('unserved');
  await expect(apply('new', 'v1', { colour: 'blue' })).rejects.toThrow('conflict with "old"');
  await expect(apply('old', 'v1', { size: '1' })).resolves.toHaveProperty('spec', { size: '1' });
});
