import { SystemClock } from '../../pkg/base/clock.ts';
import { silentLogger } from '../../pkg/base/log.ts';
import { ApiClient } from '../../pkg/client/api-client.ts';
import { startControlPlane } from '../../pkg/embedded/control-plane.ts';
import { gatewayDefinitions, versionAnnotation } from '../../pkg/addons/ingress/gateway/crds/definitions.ts';
import { disownGatewayApi, installGatewayApi } from '../../pkg/addons/ingress/gateway/install.ts';

test('another release of the Gateway API can be applied server-side over the built-in one', async () => {
  const controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  const deps = { clock: new SystemClock(), logger: silentLogger, signal: new AbortController().signal };
  const config = { server: 'https://embedded', userAgent: 'ingress-controller' };
  const client = new ApiClient(config, controlPlane.transport('a', 'system:masters'), { token: () => undefined }, deps);
  const definition = JSON.parse(JSON.stringify(gatewayDefinitions()[0]));
  definition.metadata.annotations[versionAnnotation] = 'v99.0.0';
  definition.spec.versions[0].schema.openAPIV3Schema.description = 'A later release.';
  const path = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${definition.metadata.name}`;
  const apply = () =>
    client.raw('PATCH', `${path}?fieldManager=kubectl`, definition, { contentType: 'application/apply-patch+yaml' });
  try {
    await installGatewayApi(client, deps);
    await expect(apply()).rejects.toThrow('conflicts with "ingress-controller"');
    await disownGatewayApi(client, deps.signal);
    expect(await apply()).toMatchObject({ metadata: { annotations: { [versionAnnotation]: 'v99.0.0' } } });
  } finally {
    await controlPlane.stop();
  }
});
