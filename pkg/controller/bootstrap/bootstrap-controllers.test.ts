import { configMaps, secrets } from '../../client/resources.ts';
import type { Secret } from '../../generated/types/core-v1.ts';
import { withRig } from '../testing/rig.ts';
import { bootstrapSignerController, tokenCleanerController } from './bootstrap-controllers.ts';

function token(id: string, fields: Readonly<Record<string, string>>): Secret {
  const data = { 'token-id': id, 'usage-bootstrap-signing': 'true', ...fields };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: `bootstrap-token-${id}`, namespace: 'kube-system' },
    type: 'bootstrap.kubernetes.io/token',
    data: Object.fromEntries(Object.entries(data).map(([name, text]) => [name, Buffer.from(text).toString('base64')])),
  };
}

test('cluster-info is signed with every token that has a secret, even a malformed one', async () => {
  await withRig([bootstrapSignerController], async (rig) => {
    rig.server.seed(configMaps, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'cluster-info', namespace: 'kube-public' },
      data: { kubeconfig: 'text' },
    });
    rig.server.seed(secrets, token('abcdef', { 'token-secret': 'tokenSecret' }));
    rig.server.seed(secrets, token('empty0', {}));
    rig.server.seed(secrets, token('old000', { 'token-secret': 'tokenSecret', expiration: '2020-01-01T00:00:00Z' }));
    const signed = (): readonly string[] =>
      Object.keys(rig.server.get(configMaps, 'kube-public/cluster-info')?.data ?? {}).filter(
        (name) => name !== 'kubeconfig',
      );
    await rig.until('signed', () => signed().length > 0);
    expect(signed()).toEqual(['jws-kubeconfig-abcdef']);
  });
});

test('an expired token is removed, even a malformed one', async () => {
  await withRig([tokenCleanerController], async (rig) => {
    rig.server.seed(secrets, token('short0', { 'token-secret': 'x', expiration: '2020-01-01T00:00:00Z' }));
    rig.server.seed(secrets, token('stays0', { 'token-secret': 'x' }));
    await rig.until('removed', () => rig.server.get(secrets, 'kube-system/bootstrap-token-short0') === undefined);
    expect(rig.server.get(secrets, 'kube-system/bootstrap-token-stays0')).toBeDefined();
  });
});
