import { SystemClock, VirtualClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { ApiClient } from '../../../pkg/client/api-client.ts';
import { readOrUndefined } from '../../../pkg/client/client-error.ts';
import { customResourceDefinitions, ingressClasses } from '../../../pkg/client/resources.ts';
import { type ControlPlane, startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { yieldDefaultClass } from '../../../pkg/addons/ingress/cluster/default-class.ts';
import {
  channelAnnotation,
  gatewayDefinitions,
  versionAnnotation,
} from '../../../pkg/addons/ingress/gateway/crds/definitions.ts';
import { installGatewayApi, reinstallGatewayApi } from '../../../pkg/addons/ingress/gateway/install.ts';
import { gatewayClasses } from '../../../pkg/addons/ingress/gateway/types.ts';
import { findOptionalKinds } from '../../../pkg/addons/ingress/gateway/optional-kinds.ts';

const deps = { clock: new SystemClock(), logger: silentLogger, signal: new AbortController().signal };
const name = 'gatewayclasses.gateway.networking.k8s.io';
let controlPlane: ControlPlane;
let client: ApiClient;

function clientOf(userAgent: string): ApiClient {
  const config = { server: 'https://embedded', userAgent };
  return new ApiClient(config, controlPlane.transport('a', 'system:masters'), { token: () => undefined }, deps);
}

beforeEach(async () => {
  controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  client = clientOf('ingress-controller');
});
afterEach(() => controlPlane.stop());

/** Applies the GatewayClass CRD of another release server-side, without forcing conflicts. */
function applyRelease(version: string): Promise<unknown> {
  const definition = JSON.parse(JSON.stringify(gatewayDefinitions()[0]));
  definition.metadata.annotations[versionAnnotation] = version;
  definition.spec.versions[0].schema.openAPIV3Schema.description = 'Another release.';
  const path = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${name}?fieldManager=kubectl`;
  return client.raw('PATCH', path, definition, { contentType: 'application/apply-patch+yaml' });
}

const installedVersion = async (): Promise<string | undefined> =>
  (await client.get(customResourceDefinitions, { name })).metadata.annotations?.[versionAnnotation];

test('other releases of the Gateway API replace the built-in one, which returns after an uninstall', async () => {
  await installGatewayApi(client, deps);
  const builtIn = await installedVersion();
  for (const version of ['v99.0.0', 'v1.2.0']) {
    await applyRelease(version);
    await installGatewayApi(client, deps);
    expect(await installedVersion()).toBe(version);
  }

  const [clock, stop] = [new VirtualClock(), new AbortController()];
  const running = reinstallGatewayApi(client, { ...deps, clock, signal: stop.signal });
  const advanceUntilClass = async (exists: boolean): Promise<void> => {
    while (((await readOrUndefined(client.get(gatewayClasses, { name: 'coxswain' }))) !== undefined) !== exists) {
      await new Promise(setImmediate);
      if (exists) await clock.advanceAsync(1000);
    }
  };
  await client.delete(customResourceDefinitions, { name });
  await advanceUntilClass(false);
  await advanceUntilClass(true);
  expect(await installedVersion()).toBe(builtIn);
  stop.abort();
  await running;
});

test('a release in which TCPRoute is alpha can replace its CRD, and its version is then read', async () => {
  await installGatewayApi(client, deps);
  const versions = async (): Promise<readonly string[]> =>
    (await findOptionalKinds(client, deps.signal))
      .filter(({ kind }) => kind.startsWith('T'))
      .map(({ kind, version }) => `${kind} ${version}`);
  expect(await versions()).toEqual(['TLSRoute v1', 'TCPRoute v1']);
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  await client.named('kubectl').patch(
    customResourceDefinitions,
    { name: 'tcproutes.gateway.networking.k8s.io' },
    {
      type: 'merge',
      body: {
        metadata: { annotations: { [versionAnnotation]: 'v1.2.0', [channelAnnotation]: 'experimental' } },
        spec: { versions: [{ name: 'v1alpha2', served: true, storage: true, schema }] },
      },
    },
  );
  await installGatewayApi(client, deps);
  expect(await versions()).toEqual(['TLSRoute v1', 'TCPRoute v1alpha2']);
});

test("invalid objects are rejected with upstream's messages", async () => {
  await installGatewayApi(client, deps);
  const create = (kind: string, spec: object): Promise<unknown> =>
    clientOf('kubectl').raw('POST', `/apis/gateway.networking.k8s.io/v1/namespaces/default/${kind.toLowerCase()}s`, {
      apiVersion: 'gateway.networking.k8s.io/v1',
      kind,
      metadata: { generateName: 'a-' },
      spec,
    });
  const listeners = [{ name: 'a', port: 53, protocol: 'UDP', hostname: 'example.com' }];
  const cases: readonly (readonly [kind: string, spec: object, message: string])[] = [
    ['ListenerSet', { parentRef: { name: 'a' }, listeners }, "hostname must not be specified for protocols ['TCP', "],
    ['UDPRoute', { rules: [{ backendRefs: [{ name: 'a' }] }] }, 'Must have port for Service reference'],
    ['HTTPRoute', { rules: [{ matches: [{ path: { value: '/a/..' } }] }] }, "must not end with '/..' when type"],
    ['HTTPRoute', { rules: [{ filters: [{ type: 'CORS' }] }] }, 'filter.cors must be specified for CORS filter.type'],
    ['GRPCRoute', { parentRefs: [{ name: 'a' }, { name: 'a' }] }, 'sectionName must be unique when parentRefs'],
  ];
  for (const [kind, spec, message] of cases) await expect(create(kind, spec)).rejects.toThrow(message);
  await create('UDPRoute', { rules: [{ backendRefs: [{ name: 'a', port: 53 }] }] });
});

test('the built-in IngressClass is the default only while there is no other controller', async () => {
  const annotations = { 'ingressclass.kubernetes.io/is-default-class': 'true' };
  const createClass = (metadata: object, controller: string): Promise<unknown> =>
    client.raw('POST', '/apis/networking.k8s.io/v1/ingressclasses', { metadata, spec: { controller } });
  const classOfNewIngress = async (): Promise<string | undefined> => {
    await yieldDefaultClass(client, (await client.list(ingressClasses, {})).items, deps.signal);
    const defaultBackend = { service: { name: 'web', port: { number: 80 } } };
    const { spec } = await client.raw<{ readonly spec: { readonly ingressClassName?: string } }>(
      'POST',
      '/apis/networking.k8s.io/v1/namespaces/default/ingresses',
      { metadata: { generateName: 'web-' }, spec: { defaultBackend } },
    );
    return spec.ingressClassName;
  };
  await createClass({ name: 'coxswain', annotations }, 'coxswain.io/ingress-controller');
  await createClass({ name: 'alias' }, 'coxswain.io/ingress-controller');
  expect(await classOfNewIngress()).toBe('coxswain');
  await createClass({ name: 'nginx' }, 'k8s.io/ingress-nginx');
  expect(await classOfNewIngress()).toBeUndefined();
  await client.delete(ingressClasses, { name: 'nginx' });
  expect(await classOfNewIngress()).toBe('coxswain');

  // The user's own choice stays.
  await createClass({ name: 'nginx' }, 'k8s.io/ingress-nginx');
  expect(await classOfNewIngress()).toBeUndefined();
  await client.patch(ingressClasses, { name: 'coxswain' }, { type: 'merge', body: { metadata: { annotations } } });
  expect(await classOfNewIngress()).toBe('coxswain');
});
