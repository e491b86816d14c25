import { localControllers } from '../../../pkg/addons/cloud/controllers.ts';
import { ClusterState } from '../../../pkg/addons/ingress/cluster/cluster-state.ts';
import { GatewayApi } from '../../../pkg/addons/ingress/gateway/gateway-api.ts';
import { installGatewayApi } from '../../../pkg/addons/ingress/gateway/install.ts';
import { gateways } from '../../../pkg/addons/ingress/gateway/types.ts';
import { Proxy } from '../../../pkg/addons/ingress/haproxy/proxy.ts';
import { IngressController } from '../../../pkg/addons/ingress/ingress-controller.ts';
import { FakeProxyProcess } from '../../../pkg/addons/ingress/testing/fake-proxy-process.ts';
import { directoryProvisioner } from '../../../pkg/api/claim-directories.ts';
import { defaultFeatures } from '../../../pkg/api/testing/default-features.ts';
import { SystemClock, VirtualClock } from '../../../pkg/base/clock.ts';
import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { runServices } from '../../../pkg/base/lifecycle.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { ApiClient } from '../../../pkg/client/api-client.ts';
import { EventRecorder } from '../../../pkg/client/event-recorder.ts';
import { apiVersionOf, type ApiObject, type Resource } from '../../../pkg/client/resource.ts';
import * as kinds from '../../../pkg/client/resources.ts';
import type { Transport } from '../../../pkg/client/transport.ts';
import { runControllers } from '../../../pkg/controller/controller-manager.ts';
import { defaultOptions } from '../../../pkg/controller/default-options.ts';
import { controllers } from '../../../pkg/controller/registry.ts';
import { buildScheduler } from '../../../pkg/scheduler/scheduler-parts.ts';
import { type ControlPlane, startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { fakeNode } from '../../../pkg/libraries/embedded/fake-nodes/fake-node.ts';

// Every component that derives a name, a label value or a key from the name of an object gets the longest valid name.
// The components run against the real API server, each with its own permissions, and no request may be invalid.

/** Returns a name of this length that starts with `prefix`. */
type Namer = (prefix: string, length?: number) => string;

/** The last two put a dot at every position at which a name can be cut. */
const fillers = { plain: 'x', even: 'e.', odd: '.o' };
const namerOf =
  (filler: string): Namer =>
  (prefix, length = 253) =>
    `${prefix.padEnd(length - 1, filler)}z`;
/** For kinds whose names cannot have dots. */
const label = (prefix: string, length = 63): string => prefix.padEnd(length, 'x');

interface Row {
  readonly objects: (name: Namer) => readonly (readonly [Resource, string, object])[];
  /** The kind that the component creates, and a text that identifies the result among the objects of that kind. */
  readonly yields: (name: Namer) => readonly [Resource, string];
}

const containers = [{ name: 'c', image: 'i' }];
const template = (app: string, restartPolicy = 'Always'): object => ({
  metadata: { labels: { app } },
  spec: { containers, restartPolicy },
});
const workload = (app: string): object => ({ selector: { matchLabels: { app } }, template: template(app) });
const ownsPod = (resource: Resource, app: string, spec: object = workload(app)): Row => ({
  objects: (name) => [[resource, name(app), { spec }]],
  yields: () => [kinds.pods, `"app":"${app}"`],
});
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const ports = [{ port: 80 }];
const slicesOf = (service: string): readonly [Resource, string] => [kinds.endpointSlices, label(service)];

const rows: Readonly<Record<string, Row>> = {
  'deployment-controller': ownsPod(kinds.deployments, 'deployment'),
  'replicaset-controller': ownsPod(kinds.replicaSets, 'replicaset'),
  'replicationcontroller-controller': ownsPod(kinds.replicationControllers, 'rc', { template: template('rc') }),
  'daemonset-controller': ownsPod(kinds.daemonSets, 'daemonset'),
  'statefulset-controller': {
    // As upstream, longer names give pods a revision label of more than 63 characters.
    objects: () => [
      [
        kinds.statefulSets,
        label('set', 52),
        { spec: { ...workload('set'), volumeClaimTemplates: [{ metadata: { name: label('data') }, spec: claim }] } },
      ],
    ],
    yields: () => [kinds.pods, `${label('data')}-${label('set', 52)}-0`],
  },
  'job-controller': {
    objects: (name) => [
      [kinds.jobs, name('job', 63), { spec: { template: template('job', 'Never') } }],
      [
        kinds.jobs,
        label('indexed', 61),
        { spec: { completionMode: 'Indexed', completions: 1, template: template('indexed', 'Never') } },
      ],
    ],
    yields: () => [kinds.pods, '"app":"indexed"'],
  },
  'cronjob-controller': {
    objects: (name) => [
      [
        kinds.cronJobs,
        name('cron', 52),
        { spec: { schedule: '* * * * *', jobTemplate: { spec: { template: template('cron', 'Never') } } } },
      ],
    ],
    yields: () => [kinds.pods, '"app":"cron"'],
  },
  'endpoints-controller': {
    objects: () => [[kinds.services, label('endpoints'), { spec: { ports, selector: { app: 'daemonset' } } }]],
    yields: () => [kinds.endpoints, label('endpoints')],
  },
  'endpointslice-controller': {
    objects: () => [[kinds.services, label('slices'), { spec: { ports, selector: { app: 'daemonset' } } }]],
    yields: () => slicesOf('slices'),
  },
  'endpointslice-mirroring-controller': {
    objects: () => [
      [kinds.services, label('mirror'), { spec: { ports } }],
      [kinds.endpoints, label('mirror'), { subsets: [{ addresses: [{ ip: '192.0.2.1' }], ports }] }],
    ],
    yields: () => slicesOf('mirror'),
  },
  'resourceclaim-controller': {
    objects: (name) => [
      [kinds.resourceClaimTemplates, name('template'), { spec: { spec: {} } }],
      [
        kinds.pods,
        name('device'),
        { spec: { containers, resourceClaims: [{ name: label('gpu'), resourceClaimTemplateName: name('template') }] } },
      ],
    ],
    yields: () => [kinds.resourceClaims, label('gpu')],
  },
  'ephemeral-volume-controller': {
    // Pod validation limits the two names together.
    objects: (name) => [
      [
        kinds.pods,
        name('ephemeral', 189),
        { spec: { containers, volumes: [{ name: label('v'), ephemeral: { volumeClaimTemplate: { spec: claim } } }] } },
      ],
    ],
    yields: () => [kinds.persistentVolumeClaims, label('v')],
  },
  'persistentvolume-attach-detach-controller': {
    objects: (name) => [
      [
        kinds.persistentVolumes,
        name('volume'),
        {
          spec: {
            accessModes: claim.accessModes,
            capacity: { storage: '1Gi' },
            csi: { driver: label('driver'), volumeHandle: name('handle', 128) },
          },
        },
      ],
      [kinds.persistentVolumeClaims, name('attached'), { spec: { ...claim, volumeName: name('volume') } }],
      [
        kinds.pods,
        name('attached'),
        { spec: { containers, volumes: [{ name: 'v', persistentVolumeClaim: { claimName: name('attached') } }] } },
      ],
    ],
    yields: (name) => [kinds.volumeAttachments, name('volume')],
  },
  'folder-provisioner-controller': {
    objects: (name) => [
      [
        kinds.storageClasses,
        name('class'),
        { provisioner: directoryProvisioner, volumeBindingMode: 'WaitForFirstConsumer' },
      ],
      [
        kinds.persistentVolumeClaims,
        name('directory'),
        {
          metadata: { annotations: { 'volume.kubernetes.io/selected-node': nodeName } },
          spec: { ...claim, storageClassName: name('class') },
        },
      ],
    ],
    yields: (name) => [kinds.persistentVolumes, name('directory')],
  },
  'service-lb-controller': {
    objects: () => [
      [kinds.services, label('lb'), { spec: { ports, type: 'LoadBalancer', loadBalancerClass: 'coxswain.io/local' } }],
    ],
    yields: () => [kinds.events, 'EnsuringLoadBalancer'],
  },
  'the scheduler': {
    objects: (name) => [[kinds.pods, name('scheduled'), { spec: { containers } }]],
    yields: (name) => [kinds.events, `Successfully assigned ${namespaceOf(name)}/${name('scheduled')}`],
  },
  'the Gateway controller': {
    objects: (name) => [
      [
        gateways,
        name('gateway'),
        { spec: { gatewayClassName: 'coxswain', listeners: [{ name: name('http'), port: 80, protocol: 'HTTP' }] } },
      ],
    ],
    yields: () => [gateways, '"reason":"Programmed"'],
  },
};

/** The names of what these controllers create are constant, or are made of UIDs and hashes. */
const deriveNoNames = `
  bootstrap-signer certificatesigningrequest-approving certificatesigningrequest-cleaner
  certificatesigningrequest-signing cloud-node clusterrole-aggregation device-taint-eviction disruption
  folder-snapshotter garbage-collector horizontal-pod-autoscaler
  kube-apiserver-serving-clustertrustbundle-publisher legacy-serviceaccount-token-cleaner load-balancer-address
  namespace node-ipam node-lifecycle persistentvolume-binder persistentvolume-expander persistentvolume-protection
  persistentvolumeclaim-protection pod-garbage-collector podcertificaterequest-cleaner resourcequota
  root-ca-certificate-publisher service-cidr serviceaccount serviceaccount-token storage-version-migrator
  taint-eviction token-cleaner ttl ttl-after-finished validatingadmissionpolicy-status
  volumeattributesclass-protection volumesnapshot`;

const nodeName = namerOf('x')('node');
const namespaceOf = (name: Namer): string => label(name('ns', 6).replaceAll('.', '-'));
const all = [...controllers, ...localControllers.map((row) => ({ ...row, make: () => row.make }))];
const clock = new VirtualClock(Date.UTC(2030, 0, 1));
const deps = { clock, random: new SeededRandom(1), logger: silentLogger };
const directory = temporaryDirectory('long-names-');
const stop = new AbortController();
const invalid = new Set<string>();
let plane: ControlPlane;
let admin: ApiClient;
let running: Promise<void>;

function connect(user: string, group = 'system:authenticated'): ApiClient {
  const direct = plane.transport(user, group);
  const transport: Transport = {
    send: async (request) => {
      const response = await direct.send(request);
      const isRejectedEvent = response.status === 403 && request.path.includes('/events');
      if (response.status === 422 || isRejectedEvent) invalid.add(`${user}: ${request.method} ${request.path}`);
      return response;
    },
    close: () => direct.close(),
  };
  return new ApiClient({ server: 'https://embedded' }, transport, { token: () => undefined }, deps);
}
const accountOf = (account: string): ApiClient => connect(`system:serviceaccount:kube-system:${account}`);

function create(resource: Resource, metadata: object, body: { readonly metadata?: object } = {}): Promise<unknown> {
  const type = { apiVersion: apiVersionOf(resource), kind: resource.kind };
  return admin.create(resource, { ...body, ...type, metadata: { ...body.metadata, ...metadata } } as ApiObject);
}

beforeAll(async () => {
  plane = await startControlPlane({ clock, controllers: [], scheduler: false, labelledNodes: true });
  admin = connect('admin', 'system:masters');
  await installGatewayApi(admin, { ...deps, clock: new SystemClock(), signal: stop.signal });
  const source = new GatewayApi(admin, { namespace: 'kube-system', selector: {}, firstPort: 10_000 }, deps);
  const state = new ClusterState(admin, source.watches, deps);
  const { runtimeApi, checkConfig } = new FakeProxyProcess(directory);
  const ingress = new IngressController(
    { namespace: 'kube-system', service: 'ingress', ports: { http: 80, https: 443 } },
    {
      ...deps,
      client: admin,
      state,
      others: [source],
      proxy: new Proxy({ directory, ipv6: false, accessLog: false }, { ...deps, runtimeApi, checkConfig }),
      events: new EventRecorder(admin, { component: 'ingress-controller' }, deps),
    },
  );
  const manager = {
    client: admin,
    clientOf: accountOf,
    // The announcer would probe the node, and the garbage collector only adds load.
    selected: all.filter(({ name }) => !/^(load-balancer-address|garbage-collector)/.test(name)),
    options: { ...defaultOptions, features: defaultFeatures, nodeMonitorGraceMs: 1e9 },
  };
  const { informers, scheduler } = buildScheduler(connect('system:kube-scheduler'), nodeName, deps, {
    features: defaultFeatures,
  });
  const controllerManager = {
    name: 'controllers',
    run: (signal: AbortSignal) => runControllers(manager, deps, signal),
  };
  running = runServices([controllerManager, ...informers, scheduler, state, ingress], stop.signal);
  const node = fakeNode(nodeName, 1, clock.nowMs(), defaultKubernetesVersion);
  const labels = { ...node.metadata.labels, 'kubernetes.io/hostname': label('node'), 'coxswain.io/fake': '' };
  await create(kinds.nodes, { labels }, node);
  const namers = Object.values(fillers).map(namerOf);
  for (const name of namers) await create(kinds.namespaces, { name: namespaceOf(name) });
  await plane.advance(1000);
  for (const name of namers)
    for (const [resource, own, body] of Object.values(rows).flatMap(({ objects }) => objects(name)))
      await create(resource, { name: own, ...(resource.namespaced && { namespace: namespaceOf(name) }) }, body);
  await plane.advance(61_000);
});

afterAll(async () => {
  stop.abort(new Error('test over'));
  await running;
  await plane.stop();
});

test('every controller is covered', () => {
  const exempt = deriveNoNames.match(/\S+/g)?.map((name) => `${name}-controller`) ?? [];
  const covered = Object.keys(rows).filter((name) => name.endsWith('-controller'));
  expect([...covered, ...exempt].sort()).toEqual(all.map(({ name }) => name).sort());
});

test.each(Object.entries(rows))('%s', async (_, { yields }) => {
  for (const [variant, filler] of Object.entries(fillers)) {
    const name = namerOf(filler);
    const [resource, text] = yields(name);
    const query = resource.namespaced ? { namespace: namespaceOf(name) } : {};
    const exists = async (): Promise<boolean> => JSON.stringify(await admin.list(resource, query)).includes(text);
    for (let second = 0; second < 20 && !(await exists()); second++) await plane.advance(1000);
    expect({ variant, exists: await exists(), invalid: [...invalid] }).toMatchObject({ variant, exists: true });
  }
});

test('no request is invalid', () => {
  expect([...invalid]).toEqual([]);
});
