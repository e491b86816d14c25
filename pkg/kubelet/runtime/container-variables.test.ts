import { stub } from '../../base/testing/stub.ts';
import { webPod } from '../testing/web-pod.ts';
import { containerVariables } from './container-variables.ts';

const objects = {
  services: () => [
    {
      metadata: { namespace: 'shop', name: 'db' },
      spec: { clusterIP: '192.0.2.1', ports: [{ name: 'sql', port: 5432 }] },
    },
  ],
  configMap: async (_namespace: string, name: string) => (name === 'app' ? { data: { key: 'value' } } : undefined),
  secret: async (_namespace: string, name: string) => (name === 'app' ? { data: { key: btoa('value') } } : undefined),
};

async function variables(container: object, spec: object = { enableServiceLinks: false }): Promise<object> {
  return Object.fromEntries(await containerVariables(webPod(spec), stub(container), stub(objects), stub(), stub()));
}

describe.each([
  ['ConfigMap', 'configMapRef', 'configMapKeyRef'],
  ['Secret', 'secretRef', 'secretKeyRef'],
])('a %s', (kind, objectField, keyField) => {
  const fromKey = (selector: object) => variables({ env: [{ name: 'A', valueFrom: { [keyField]: selector } }] });
  const fromObject = (selector: object) => variables({ envFrom: [{ prefix: 'app_', [objectField]: selector }] });

  test('provides one key or all', async () => {
    expect(await fromKey({ name: 'app', key: 'key' })).toEqual({ A: 'value' });
    expect(await fromObject({ name: 'app' })).toEqual({ app_key: 'value' });
  });

  test('must exist and have the key', async () => {
    await expect(fromKey({ name: 'app', key: 'other' })).rejects.toThrow(`couldn't find key other in ${kind} shop/app`);
    await expect(fromKey({ name: 'absent', key: 'key' })).rejects.toThrow(`${kind.toLowerCase()} "absent" not found`);
    await expect(fromObject({ name: 'absent' })).rejects.toThrow(`${kind.toLowerCase()} "absent" not found`);
  });

  test('sets nothing if it is optional and missing', async () => {
    expect(await fromKey({ name: 'app', key: 'other', optional: true })).toStrictEqual({});
    expect(await fromObject({ name: 'absent', optional: true })).toStrictEqual({});
  });
});

test('a container can refer to the variables of a Service, and override them', async () => {
  const env = [{ name: 'DB_PORT', value: '$(DB_SERVICE_HOST):$(DB_SERVICE_PORT_SQL)' }];
  expect(await variables({ env }, {})).toMatchObject({ DB_PORT: '192.0.2.1:5432', DB_PORT_5432_TCP_PROTO: 'tcp' });
});
