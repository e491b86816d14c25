import path from 'node:path';
import { formatTime } from '../../../pkg/api/meta/time.ts';
import { checkDns1123Subdomain } from '../../../pkg/api/names.ts';
import { runServices } from '../../../pkg/base/lifecycle.ts';
import { aborted } from '../../../pkg/base/signals.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { recordersOf } from '../../../pkg/client/event-recorder.ts';
import { InformerSet } from '../../../pkg/client/informer-set.ts';
import { Informer } from '../../../pkg/client/informer.ts';
import { metricsApiName } from '../../../pkg/client/metrics-api-service.ts';
import type { ApiObject, Resource } from '../../../pkg/client/resource.ts';
import {
  apiServices,
  configMaps,
  customResourceDefinitions,
  deployments,
  endpointSlices,
  ingressClasses,
  ingresses,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  services,
  storageClasses,
} from '../../../pkg/client/resources.ts';
import type { Trial } from '../../../pkg/client/testing/idempotence/component-idempotence.ts';
import { runTrial, testConflicts } from '../../../pkg/client/testing/idempotence/conflicts.ts';
import { type Component, MemoryCluster } from '../../../pkg/client/testing/idempotence/memory-cluster.ts';
import {
  change,
  changeAll,
  create,
  inOrder,
  remove,
  type Step,
} from '../../../pkg/client/testing/idempotence/steps.ts';
import { uncoveredWrites } from '../../../pkg/client/testing/idempotence/uncovered-writes.ts';
import { kindRow } from '../../../pkg/client/testing/kind-row.ts';
import { Iptables } from '../../../pkg/base/iptables/iptables.ts';
import type { CloudController } from '../../../pkg/addons/cloud/controllers.ts';
import { localControllers } from '../../../pkg/addons/cloud/controllers.ts';
import { AddressAnnouncer, addressesAnnotation } from '../../../pkg/addons/cloud/local/address-announcer.ts';
import { poolName } from '../../../pkg/addons/cloud/local/local-provider.ts';
import { ClusterState } from '../../../pkg/addons/ingress/cluster/cluster-state.ts';
import { gatewayControllerName } from '../../../pkg/addons/ingress/gateway/attach-routes.ts';
import { GatewayApi } from '../../../pkg/addons/ingress/gateway/gateway-api.ts';
import { LocalPathProvisioner } from '../../../pkg/addons/local-path/provisioner.ts';
import { installGatewayApi, reinstallGatewayApi } from '../../../pkg/addons/ingress/gateway/install.ts';
import { setUpGatewayApi } from '../../../pkg/addons/ingress/gateway/set-up.ts';
import {
  backendTlsPolicies,
  gatewayClasses,
  gateways,
  grpcRoutes,
  httpRoutes,
  referenceGrants,
} from '../../../pkg/addons/ingress/gateway/types.ts';
import type { Proxy } from '../../../pkg/addons/ingress/haproxy/proxy.ts';
import { IngressController } from '../../../pkg/addons/ingress/ingress-controller.ts';
import { defaultAnnotation, ingressControllerName } from '../../../pkg/api/ingress-classes.ts';
import type { ProxyModel } from '../../../pkg/addons/ingress/model.ts';
import { activator, unusedAddOn } from '../../../pkg/addons/ingress/testing/activator-trial.ts';
import { apiRegistration } from '../../../pkg/addons/metrics-server/registration.ts';
import { NodeNetwork } from '../../../pkg/addons/pod-network/node-network.ts';
import { Kernel } from '../../../pkg/addons/pod-network/testing/kernel.ts';
import { configurationName, webhookConfigurations } from '../../../pkg/addons/vpa/admission/registration.ts';
import { vpaRoles } from '../../../pkg/addons/vpa/roles.ts';
import { checkpoints, verticalPodAutoscalers } from '../../../pkg/addons/vpa/types.ts';

const directory = temporaryDirectory('addons-');

const cloud =
  (...makers: readonly CloudController['make'][]): Component =>
  (client, deps, signal) => {
    const informers = new InformerSet(client, deps);
    const made = makers.map((make) => make({ ...deps, client, informers, recorder: recordersOf(client, deps) }));
    return runServices([informers, ...made], signal);
  };
const local = (name: string): CloudController['make'] =>
  (localControllers.find((row) => row.name === name) as CloudController).make;
const node = (index: number, spec: object = {}): Step =>
  create(nodes, `w${index}`, {
    spec: { podCIDRs: [`172.16.${index}.0/24`], podCIDR: `172.16.${index}.0/24`, ...spec },
    status: {
      addresses: [{ type: 'InternalIP', address: `192.168.1.10${index}` }],
      conditions: [{ type: 'Ready', status: 'True' }],
    },
  });
const balancer = (name: string): Step =>
  create(services, name, { spec: { type: 'LoadBalancer', ipFamilies: ['IPv4'], ports: [{ port: 80 }] }, status: {} });
const pool = create(configMaps, poolName, {
  metadata: { namespace: 'kube-system' },
  data: { addresses: '192.0.2.0/28' },
});

/** The last configuration of the proxy. */
let model: ProxyModel | undefined;
const ingressController: Component = (client, deps, signal) => {
  const source = new GatewayApi(client, { namespace: 'default', selector: {}, firstPort: 10_000 }, deps);
  const state = new ClusterState(client, source.watches, deps);
  const check: Proxy['check'] = () => Promise.resolve(undefined);
  const apply: Proxy['apply'] = (given) => {
    model = given;
    return Promise.resolve('unchanged');
  };
  const controller = new IngressController(
    { namespace: 'default', service: 'ingress', ports: { http: 80, https: 443 } },
    {
      ...deps,
      client,
      state,
      others: [source],
      proxy: { apply, check } as Proxy,
      events: recordersOf(client, deps)('ingress-controller'),
    },
  );
  return runServices([state, controller], signal);
};
const gatewayKinds = [gatewayClasses, gateways, httpRoutes, grpcRoutes, referenceGrants, backendTlsPolicies].map(
  (row) => kindRow(row as Resource),
);
const olderRelease = {
  'gateway.networking.k8s.io/bundle-version': 'v1.0.0',
  'gateway.networking.k8s.io/channel': 'standard',
};
const listeners = (port: number): object => ({ listeners: [{ name: 'http', port, protocol: 'HTTP' }] });
const localSpec = (host: string): object => ({
  ingressClassName: 'coxswain',
  defaultBackend: { service: { name: 'web', port: { number: 80 } } },
  rules: [{ host }],
});
const gateway = (name: string): Step =>
  create(gateways, name, { spec: { gatewayClassName: 'coxswain', ...listeners(80) } });

const vpa: Component = (client, deps, signal) =>
  runServices(vpaRoles(client, { ca: 'ca', intervalMs: 60_000 }, deps).services, signal);
/** A Deployment with one pod that uses far more than it requests. */
const autoscaled = (name: string, updateMode: string, autoscaler = name): Step =>
  inOrder(
    create(deployments, name, { metadata: { uid: name }, spec: { replicas: 1 } }),
    create(pods, name, {
      metadata: { ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', name, uid: name, controller: true }] },
      spec: { nodeName: 'w1', containers: [{ name: 'app', resources: { requests: { cpu: '1m', memory: '1Mi' } } }] },
      status: { phase: 'Running', startTime: '2030-01-01T00:00:00Z' },
    }),
    create(verticalPodAutoscalers, autoscaler, {
      spec: {
        targetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name },
        updatePolicy: { updateMode, minReplicas: 1 },
      },
    }),
    ({ clock, server }) => {
      const items = server.all(pods).map(({ metadata }) => ({
        metadata: { name: metadata.name ?? '' },
        timestamp: formatTime(clock.nowMs()),
        containers: [{ name: 'app', usage: { cpu: '500m', memory: '500Mi' } }],
      }));
      server.documents.set('/apis/metrics.k8s.io/v1beta1/namespaces/default/pods', { items });
    },
  );
const vpaKinds = [kindRow(verticalPodAutoscalers as Resource), kindRow(checkpoints as Resource)];

/** The fake server cannot create an object by an apply, so this creates it when the apply arrives. */
const createOnApply: Step = (cluster) => {
  const isApplied = cluster.server.requests.some((request) => request.startsWith('PATCH'));
  if (isApplied && cluster.server.all(apiServices).length === 0) create(apiServices, metricsApiName)(cluster);
};

const definitionBy = (manager: string, plural: string): Step =>
  create(customResourceDefinitions, `${plural}.${gatewayClasses.group}`, {
    metadata: { managedFields: [{ manager, fieldsV1: { 'f:spec': {} } }] },
    spec: { group: gatewayClasses.group },
  });

const localPath = 'rancher.io/local-path';
/** A claim that needs a volume, and a volume that has been released. */
const localPathWork = inOrder(
  create(configMaps, 'local-path-config', {
    data: { 'config.json': '{"sharedFileSystemPath": "/data"}', 'helperPod.yaml': 'spec: {containers: [{name: a}]}' },
  }),
  create(storageClasses, 'standard', { provisioner: localPath }),
  create(persistentVolumeClaims, 'new', {
    metadata: { annotations: { 'volume.kubernetes.io/storage-provisioner': localPath } },
    spec: { storageClassName: 'standard' },
  }),
  create(persistentVolumes, 'old', {
    metadata: { annotations: { 'pv.kubernetes.io/provisioned-by': localPath } },
    spec: { hostPath: { path: '/data/old' }, persistentVolumeReclaimPolicy: 'Delete' },
    status: { phase: 'Released' },
  }),
);

const trials = {
  'service-lb-controller': [
    cloud(local('service-lb-controller')),
    { start: inOrder(pool, balancer('web')), then: { 'is deleted': remove(services, 'web') } },
  ],
  'load-balancer-address-controller': [
    cloud(local('service-lb-controller'), (context) => new AddressAnnouncer(context, () => Promise.resolve(true))),
    {
      start: inOrder(pool, node(1), node(2), balancer('web')),
      then: { 'the node fails': change(nodes, 'w1', { status: { conditions: [] } }) },
    },
  ],
  'cloud-node-controller': [
    cloud(local('cloud-node-controller')),
    { start: node(1, { taints: [{ key: 'node.cloudprovider.kubernetes.io/uninitialized', effect: 'NoSchedule' }] }) },
  ],
  'ingress controller': [
    ingressController,
    {
      customKinds: gatewayKinds,
      start: inOrder(
        create(services, 'ingress', { spec: { clusterIPs: ['10.96.0.9'] } }),
        create(ingressClasses, 'coxswain', {
          metadata: { annotations: { [defaultAnnotation]: 'true' } },
          spec: { controller: ingressControllerName },
        }),
        create(ingressClasses, 'other', { spec: { controller: 'example.com/other' } }),
        create(ingresses, 'web', { spec: { ingressClassName: 'coxswain' }, status: {} }),
        create(gatewayClasses, 'coxswain', { spec: { controllerName: gatewayControllerName } }),
        gateway('a'),
        gateway('b'),
        create(httpRoutes, 'web', { spec: { parentRefs: [{ name: 'b' }] } }),
      ),
      then: {
        'a listener changes': change(gateways, 'a', { spec: listeners(81) }),
        'a Gateway is deleted': remove(gateways, 'a'),
      },
    },
  ],
  'local hosts of the ingress controller': [
    ingressController,
    {
      customKinds: gatewayKinds,
      start: inOrder(
        create(services, 'ingress', { spec: { clusterIPs: ['10.96.0.9'], ports: [{ port: 80, targetPort: 80 }] } }),
        create(ingressClasses, 'coxswain', { spec: { controller: ingressControllerName } }),
        create(ingresses, 'web', { spec: localSpec('a.localhost'), status: {} }),
      ),
      then: {
        'the host changes': change(ingresses, 'web', { spec: localSpec('b.localhost') }),
        'the Ingress is deleted': remove(ingresses, 'web'),
      },
    },
  ],
  'ingress activator': [
    activator,
    { customKinds: gatewayKinds, start: unusedAddOn(), then: { 'is used': create(ingresses, 'web', { spec: {} }) } },
  ],
  'Gateway API installer': [
    async (client, deps, signal) => {
      await installGatewayApi(client, { ...deps, signal });
      await aborted(signal);
    },
    {
      customKinds: gatewayKinds,
      start: () => undefined,
      then: { 'the CRDs are older': changeAll(customResourceDefinitions, { metadata: { annotations: olderRelease } }) },
    },
  ],
  'Gateway API setup for a checkpoint': [
    async (client, deps, signal) => {
      await setUpGatewayApi(client, { ...deps, signal });
      await aborted(signal);
    },
    { customKinds: gatewayKinds, start: () => undefined },
  ],
  'Gateway API cleanup': [
    (client, deps, signal) => reinstallGatewayApi(client, { ...deps, signal }),
    {
      customKinds: gatewayKinds,
      start: inOrder(definitionBy('kubectl', 'gatewayclasses'), definitionBy('ingress-controller', 'grpcroutes')),
      seconds: 150,
    },
  ],
  'local path provisioner': [
    (client, deps, signal) =>
      new LocalPathProvisioner(
        { namespace: 'default', helperImage: 'helper' },
        { ...deps, client, fillTemplate: (text) => text },
      ).run(signal),
    { start: localPathWork, others: changeAll(pods, { status: { phase: 'Succeeded' } }) },
  ],
  'metrics API registration': [
    (client, deps, signal) => apiRegistration(client, { namespace: 'kube-system', name: 'metrics' }, deps).run(signal),
    { start: () => undefined, others: createOnApply },
  ],
  'node network': [
    (client, deps, signal) => {
      const { run } = new Kernel();
      const informer = new Informer(client, nodes, {}, deps);
      const network = new NodeNetwork(
        {
          nodeName: 'w1',
          clusterCidrs: ['172.16.0.0/16'],
          tunnel: 'never',
          cniConfDir: directory,
          mtu: 1500,
        },
        {
          ...deps,
          client,
          nodes: informer,
          iptables: () => new Iptables('nft', run),
          run,
          policies: { hasRules: false, onChange: () => undefined },
        },
      );
      return runServices([informer, network], signal);
    },
    { start: node(1) },
  ],
  'vertical pod autoscaler': [
    vpa,
    {
      customKinds: vpaKinds,
      start: inOrder(
        create(webhookConfigurations, configurationName, { webhooks: [{ name: 'vpa.k8s.io', clientConfig: {} }] }),
        autoscaled('resized', 'InPlaceOrRecreate'),
        autoscaled('evicted', 'Recreate'),
      ),
      seconds: 300,
    },
  ],
} satisfies Readonly<Record<string, readonly [Component, Trial]>>;

for (const [name, [component, trial]] of Object.entries(trials)) testConflicts(name, component, trial);

test('every cloud controller, and every write, is covered', async () => {
  expect(Object.keys(trials)).toEqual(expect.arrayContaining(localControllers.map(({ name }) => name)));
  expect(await uncoveredWrites(path.resolve(__dirname, '../../../pkg/addons'), Object.values(trials))).toEqual([]);
});

test('an Ingress gets its address only when the pod of the proxy is ready', async () => {
  const [component, trial] = trials['ingress controller'];
  const cluster = new MemoryCluster(trial.customKinds);
  const slice = (ready: boolean): object => ({
    metadata: { labels: { 'kubernetes.io/service-name': 'ingress' } },
    endpoints: [{ addresses: ['192.0.2.1'], conditions: { ready } }],
  });
  const address = (): unknown => cluster.server.get(ingresses, 'default/web')?.status?.loadBalancer;
  inOrder(trial.start, create(endpointSlices, 'ingress', slice(false)))(cluster);
  let early: unknown;
  cluster.clock.after(10_000, () => {
    early = address();
    cluster.server.change(endpointSlices, 'default/ingress', (old) => ({
      ...old,
      ...slice(true),
      metadata: old.metadata,
    }));
  });
  await runTrial(cluster, component, trial);
  expect([early, address()]).toEqual([undefined, { ingress: [{ ip: '10.96.0.9' }] }]);
});

test.each(['x', 'e.', '.o'])(
  'VerticalPodAutoscalers with the longest names get their own checkpoints',
  async (filler) => {
    const cluster = new MemoryCluster(vpaKinds);
    for (const name of ['a', 'b']) autoscaled(name, 'Off', `${'v'.padEnd(252, filler)}${name}`)(cluster);
    await runTrial(cluster, vpa, { start: () => undefined });
    const errors = cluster.server.all(checkpoints).map(({ metadata }) => checkDns1123Subdomain(metadata.name ?? ''));
    expect(errors).toEqual([[], []]);
  },
);

describe('an object that always fails does not stop the others', () => {
  const deny =
    (request: RegExp): Step =>
    ({ server }) =>
      server.failNext(Infinity, 403, 'Forbidden', (method, url) => request.test(`${method} ${url}`));
  async function run([component, trial]: readonly [Component, Trial], ...steps: readonly Step[]) {
    const cluster = new MemoryCluster(trial.customKinds);
    await trial.start(cluster);
    for (const step of steps) {
      step(cluster);
      await runTrial(cluster, component, trial);
    }
    return cluster.server;
  }
  const ingress = trials['ingress controller'];
  const namesOf = (all: readonly ApiObject[]): unknown => all.map(({ metadata }) => metadata.name);

  test.each([
    ['the status of an Ingress', deny(/^PATCH .*\/ingresses\//), ['gateway-default-a', 'gateway-default-b']],
    ['the status of a Gateway', deny(/^PATCH .*\/gateways\/a/), ['gateway-default-a', 'gateway-default-b']],
    [
      'the Service of a Gateway',
      create(services, 'gateway-default-a', { spec: { clusterIPs: ['10.96.0.1'] } }),
      ['gateway-default-a', 'gateway-default-b'],
    ],
    ['all Services', deny(/^POST .*\/services$/), []],
  ])('%s', async (_, step, made) => {
    const server = await run(ingress, step);
    expect(namesOf(server.all(services))).toEqual(['ingress', ...made]);
    expect(server.get(gateways, 'default/a')?.status?.addresses ?? []).toEqual([]);
    expect(server.get(gateways, 'default/b')?.status?.listeners).toMatchObject([{ attachedRoutes: 1 }]);
    expect(server.get(httpRoutes, 'default/web')?.status?.parents).toHaveLength(1);
    expect(server.get(ingressClasses, 'coxswain')?.metadata.annotations?.[defaultAnnotation]).toBe('false');
  });

  const parametersRef = { group: '', kind: 'ConfigMap', name: 'c' };
  test.each([
    ['its class has parameters', change(gatewayClasses, 'coxswain', { spec: { parametersRef } }), []],
    ['it has parameters', change(gateways, 'a', { spec: { infrastructure: { parametersRef } } }), ['default_b_80']],
    ['its address is a name', change(gateways, 'a', { spec: { addresses: [{ type: 'Hostname' }] } }), ['default_b_80']],
  ])('a Gateway is no longer served when %s', async (_, step, served) => {
    const server = await run(ingress, () => undefined, step);
    expect(model?.frontends.map(({ name }) => name)).toEqual(['ingress', ...served]);
    expect(server.get(gateways, 'default/a')?.status?.conditions).toMatchObject([
      { type: 'Accepted', status: 'False' },
      { type: 'Programmed', status: 'False', reason: 'Invalid' },
    ]);
  });

  test('a node that cannot be annotated', async () => {
    const fail = change(nodes, 'w1', { status: { conditions: [] } });
    const trial = trials['load-balancer-address-controller'];
    const server = await run(trial, () => undefined, inOrder(deny(/^PATCH .*\/nodes\/w1/), fail));
    expect(server.get(nodes, 'w2')?.metadata.annotations?.[addressesAnnotation]).toMatch(/^192\.0\.2\.\d$/);
  });

  test('the status of a VerticalPodAutoscaler', async () => {
    const server = await run(trials['vertical pod autoscaler'], deny(/^PATCH .*autoscalers\/resized/));
    expect(server.get(verticalPodAutoscalers, 'default/evicted')?.status?.recommendation).toBeDefined();
    expect(server.all(checkpoints)).toHaveLength(2);
  });
});
