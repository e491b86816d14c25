/**
 * The import rules of each package, which test/lint enforces. A package imports only from lower layers or from its own
 * component, and there are no cycles.
 *
 * 0. Foundations and generated code
 * 1. Protocols, algorithms and API rules
 * 2. Clients and storage
 * 3. Kubernetes components and add-ons
 * 4. The simulator, the embedded control plane and the playground
 * 5. Clusters with containers, and front ends
 * 6. Commands, build scripts and tests
 */
export interface PackageRule {
  readonly layer: 0 | 1 | 2 | 3 | 4 | 5 | 6;
  /** The package uses no clock, randomness, I/O or `node:` module. */
  readonly pure?: true;
  /** The packages that it may import. `*` stands for every package of a lower layer. */
  readonly uses: readonly string[];
  /** Marks an optional feature and describes it. Only commands and the files in `wiring` may import the package. */
  readonly optional?: string;
}

type SubpackageRule = (siblings: string, ...others: readonly string[]) => PackageRule;

/** Returns a function that builds the rule of a subpackage. `siblings` is a space-separated list of subpackages. */
function subpackagesOf(component: string, ...shared: readonly string[]): SubpackageRule {
  return (siblings, ...others) => ({
    layer: 3,
    uses: [
      ...shared,
      ...others,
      ...siblings
        .split(' ')
        .filter((name) => name !== '')
        .map((name) => `${component}/${name}`),
    ],
  });
}

const apiserverPart = subpackagesOf('pkg/apiserver', 'pkg/base', 'pkg/generated', 'pkg/api', 'pkg/api/kinds');

/** Ordered from the HTTP handler down to storage. */
const apiserver: Readonly<Record<string, PackageRule>> = {
  'pkg/apiserver/request': apiserverPart(
    'steps subresources verbs aggregation flow-control routes authentication authorization objects responses resources audit contracts storage',
    'pkg/transport/http2',
  ),
  'pkg/apiserver/downgrade': apiserverPart('routes objects responses resources contracts storage'),
  'pkg/apiserver/subresources': apiserverPart('verbs objects responses resources contracts outgoing storage'),
  'pkg/apiserver/steps': apiserverPart('routes verbs aggregation endpoints objects responses contracts storage'),
  'pkg/apiserver/verbs': apiserverPart('streams objects responses resources contracts storage'),
  'pkg/apiserver/aggregation': apiserverPart(
    'streams routes endpoints objects responses contracts outgoing files storage',
  ),
  'pkg/apiserver/streams': apiserverPart('endpoints objects responses resources contracts files', 'pkg/transport/spdy'),
  'pkg/apiserver/flow-control': apiserverPart('routes contracts storage'),
  'pkg/apiserver/routes': apiserverPart('custom responses resources contracts storage', 'pkg/etcd/status'),
  'pkg/apiserver/bootstrap': apiserverPart('authorization objects contracts storage'),
  'pkg/apiserver/custom': apiserverPart('webhook objects resources contracts storage'),
  'pkg/apiserver/services': apiserverPart('objects contracts storage'),
  'pkg/apiserver/reviews': apiserverPart('authentication tokens contracts'),
  'pkg/apiserver/certificates': apiserverPart('admission objects resources contracts', 'pkg/pki'),
  'pkg/apiserver/admission': apiserverPart(
    'authorization webhook objects responses resources contracts outgoing storage',
    'pkg/cel',
  ),
  'pkg/apiserver/authorization': apiserverPart('contracts outgoing files storage', 'pkg/cel'),
  'pkg/apiserver/delegated': apiserverPart('authentication authorization contracts files', 'pkg/client', 'pkg/pki'),
  'pkg/apiserver/authentication': apiserverPart('tokens contracts outgoing files storage', 'pkg/cel', 'pkg/pki'),
  'pkg/apiserver/tokens': apiserverPart('contracts'),
  'pkg/apiserver/webhook': apiserverPart('endpoints contracts outgoing storage'),
  'pkg/apiserver/endpoints': apiserverPart('contracts storage'),
  'pkg/apiserver/objects': apiserverPart('responses resources contracts storage'),
  'pkg/apiserver/responses': apiserverPart('resources audit contracts storage'),
  'pkg/apiserver/resources': apiserverPart('contracts storage'),
  'pkg/apiserver/audit': apiserverPart('contracts outgoing'),
  'pkg/apiserver/contracts': apiserverPart('storage'),
  'pkg/apiserver/outgoing': apiserverPart('contracts', 'pkg/client', 'pkg/pki'),
  'pkg/apiserver/files': apiserverPart(''),
  'pkg/apiserver/storage': apiserverPart('', 'pkg/etcd/client'),
};

const kubeletPart = subpackagesOf('pkg/kubelet', 'pkg/base', 'pkg/generated', 'pkg/api');

/** Ordered from the pod workers down to the host interfaces. */
const kubelet: Readonly<Record<string, PackageRule>> = {
  'pkg/kubelet/work': kubeletPart(
    'eviction settings runtime node volumes images placement observed cgroups cluster logs pinning probes shutdown pod sources contracts host',
    'pkg/client',
    'pkg/cri/client',
  ),
  'pkg/kubelet/server': kubeletPart(
    'settings node volumes observed cgroups logs probes plugins pod contracts host',
    'pkg/client',
    'pkg/cri/client',
    'pkg/pki',
  ),
  'pkg/kubelet/eviction': kubeletPart('settings node observed cgroups pod contracts host'),
  'pkg/kubelet/settings': kubeletPart('runtime node images pinning shutdown pod contracts'),
  'pkg/kubelet/runtime': kubeletPart(
    'volumes images placement observed cgroups cluster logs probes pod contracts',
    'pkg/cri/client',
  ),
  'pkg/kubelet/node': kubeletPart(
    'volumes observed pod contracts host',
    'pkg/client',
    'pkg/cri/client',
    'pkg/iptables',
    'pkg/pki',
  ),
  'pkg/kubelet/volumes': kubeletPart(
    'certificates images observed cluster plugins pod contracts host',
    'pkg/client',
    'pkg/cri/client',
  ),
  'pkg/kubelet/certificates': kubeletPart('contracts', 'pkg/client', 'pkg/pki'),
  'pkg/kubelet/images': kubeletPart('observed cluster pod contracts host', 'pkg/cri/client'),
  'pkg/kubelet/placement': kubeletPart('observed pinning pod contracts', 'pkg/cri/client'),
  'pkg/kubelet/observed': kubeletPart('cgroups logs pod contracts', 'pkg/cri/client'),
  'pkg/kubelet/devices': {
    ...kubeletPart(
      'pinning plugins pod contracts',
      'pkg/api/devices',
      'pkg/client',
      'pkg/cri/client',
      'pkg/transport/grpc',
    ),
    optional: 'Device plugins and dynamic resource allocation',
  },
  'pkg/kubelet/cgroups': kubeletPart('pod contracts host'),
  'pkg/kubelet/cluster': kubeletPart('pod contracts', 'pkg/client'),
  'pkg/kubelet/logs': kubeletPart('pod contracts'),
  'pkg/kubelet/pinning': kubeletPart('pod contracts host'),
  'pkg/kubelet/probes': kubeletPart('pod contracts', 'pkg/cri/client'),
  'pkg/kubelet/shutdown': kubeletPart('pod contracts'),
  'pkg/kubelet/sources': kubeletPart('contracts', 'pkg/client'),
  'pkg/kubelet/pod': kubeletPart('contracts', 'pkg/cri/client'),
  'pkg/kubelet/plugins': kubeletPart('', 'pkg/cri/client', 'pkg/transport/grpc'),
  'pkg/kubelet/contracts': kubeletPart('', 'pkg/client', 'pkg/cri/client'),
  'pkg/kubelet/host': kubeletPart(''),
};

const kubeadmPart = subpackagesOf('pkg/kubeadm', 'pkg/base', 'pkg/generated', 'pkg/api');

/** Ordered from the commands down to the configuration. */
const kubeadm: Readonly<Record<string, PackageRule>> = {
  'pkg/kubeadm/join': kubeadmPart(
    'init preflight phases etcd control-plane kubelet cluster pki plan node connections config',
    'pkg/client',
  ),
  'pkg/kubeadm/init': kubeadmPart(
    'preflight phases control-plane kubelet cluster pki plan node connections config',
    'pkg/client',
  ),
  'pkg/kubeadm/upgrade': kubeadmPart(
    'preflight phases control-plane kubelet cluster pki plan node connections config',
    'pkg/client',
  ),
  'pkg/kubeadm/reset': kubeadmPart('preflight phases etcd control-plane node config'),
  'pkg/kubeadm/etcd': kubeadmPart('control-plane cluster plan node connections config', 'pkg/client'),
  'pkg/kubeadm/preflight': kubeadmPart('control-plane node config'),
  'pkg/kubeadm/control-plane': kubeadmPart('pki plan node connections config'),
  'pkg/kubeadm/cluster': kubeadmPart('pki plan node connections config', 'pkg/client'),
  'pkg/kubeadm/kubelet': kubeadmPart('pki plan node config'),
  'pkg/kubeadm/pki': kubeadmPart('plan node config', 'pkg/pki'),
  'pkg/kubeadm/plan': kubeadmPart('config'),
  'pkg/kubeadm/node': kubeadmPart('connections config'),
  'pkg/kubeadm/connections': kubeadmPart('config', 'pkg/client', 'pkg/pki'),
  'pkg/kubeadm/phases': kubeadmPart('config'),
  'pkg/kubeadm/config': kubeadmPart(''),
};

/** Each subpackage of pkg/cluster may use the contracts, and the subpackages that it lists. */
const clusterBase = (siblings: string): PackageRule => ({
  layer: 5,
  uses: ['*', ...['contracts', ...siblings.split(' ')].filter(Boolean).map((name) => `pkg/cluster/${name}`)],
});
/** Those above the host may also use it, the stored files and the settings. */
const clusterPart = (siblings: string): PackageRule => clusterBase(`${siblings} host state settings config`);

/** Ordered from the user's named clusters down to the configuration. */
const cluster: Readonly<Record<string, PackageRule>> = {
  'pkg/cluster/named': clusterPart('lifecycle backends bootstrap'),
  'pkg/cluster/operations': clusterPart('lifecycle backends shutdown bootstrap tunnel'),
  'pkg/cluster/testcontainers': clusterPart('quick drivers/docker'),
  'pkg/cluster/lifecycle': clusterPart(
    'backends shutdown snapshot bootstrap builder drivers/docker migration forwarding images',
  ),
  'pkg/cluster/backends': clusterPart(
    'upgrade shutdown snapshot quick bootstrap builder drivers/namespaces drivers/docker drivers/vagrant migration/docker images',
  ),
  'pkg/cluster/upgrade': clusterPart('quick bootstrap'),
  'pkg/cluster/shutdown': clusterPart('quick bootstrap images'),
  'pkg/cluster/quick': clusterPart('bootstrap drivers/namespaces images'),
  'pkg/cluster/snapshot': clusterPart('drivers/namespaces images'),
  'pkg/cluster/builder': clusterPart('drivers/namespaces drivers/docker rootfs images'),
  'pkg/cluster/bootstrap': clusterPart('migration rootfs'),
  'pkg/cluster/migration/docker': clusterPart('drivers/docker images'),
  'pkg/cluster/drivers/namespaces': clusterPart('migration forwarding tunnel rootfs images'),
  'pkg/cluster/drivers/docker': clusterPart('forwarding rootfs images'),
  'pkg/cluster/drivers/vagrant': clusterPart('rootfs images'),
  'pkg/cluster/migration': clusterPart('rootfs'),
  'pkg/cluster/forwarding': clusterPart(''),
  'pkg/cluster/tunnel': clusterPart(''),
  'pkg/cluster/rootfs': clusterPart('images'),
  'pkg/cluster/images': clusterPart(''),
  'pkg/cluster/host': clusterBase('state settings config'),
  'pkg/cluster/state': clusterBase('settings config'),
  'pkg/cluster/settings': clusterBase('config'),
  'pkg/cluster/config': clusterBase(''),
  'pkg/cluster/contracts': { layer: 5, uses: ['pkg/base'] },
};

const controllerImports = ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'];
const optionalController = (optional: string): PackageRule => ({
  layer: 3,
  optional,
  uses: [...controllerImports, 'pkg/api/devices', 'pkg/controller'],
});

const schedulerImports = ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'];

const etcdImports = [
  'pkg/base',
  'pkg/generated',
  'pkg/transport/grpc',
  'pkg/etcd/raft',
  'pkg/etcd/mvcc',
  'pkg/etcd/lease',
];
const optionalEtcdPart = (optional: string, ...others: readonly string[]): PackageRule => ({
  layer: 2,
  optional,
  uses: [...etcdImports, 'pkg/etcd', ...others],
});

const diagnosisImports = ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client', 'pkg/history'];
const modelImports = [...diagnosisImports, 'pkg/diagnosis'];

const dashboard: Readonly<Record<string, PackageRule>> = {
  'pkg/dashboard/view': {
    layer: 5,
    uses: ['*', ...['lessons', 'routing', 'source', 'model'].map((name) => `pkg/dashboard/${name}`)],
  },
  'pkg/dashboard/lessons': { layer: 5, pure: true, uses: [...modelImports, 'pkg/dashboard/model'] },
  'pkg/dashboard/routing': { layer: 5, uses: [...modelImports, 'pkg/proxy', 'pkg/addons/dns', 'pkg/dashboard/model'] },
  'pkg/dashboard/source': { layer: 5, uses: ['*', 'pkg/dashboard/model'] },
  'pkg/dashboard/model': { layer: 5, pure: true, uses: [...modelImports, 'pkg/etcd/status'] },
  'pkg/dashboard/server': { layer: 5, uses: ['pkg/base', 'pkg/api', 'pkg/client', 'pkg/pki', 'pkg/dashboard/model'] },
};

export const packageRules: Readonly<Record<string, PackageRule>> = {
  'pkg/base': { layer: 0, uses: [] },
  'pkg/generated': { layer: 0, uses: ['pkg/base'] },
  'proto/generator': { layer: 1, uses: ['pkg/base', 'pkg/generated'] },
  'pkg/transport/http2': { layer: 1, uses: ['pkg/base'] },
  'pkg/transport/grpc': { layer: 1, uses: ['pkg/base', 'pkg/transport/http2'] },
  'pkg/transport/spdy': { layer: 1, uses: ['pkg/base'] },
  'pkg/etcd/status': { layer: 1, pure: true, uses: [] },
  'pkg/etcd/raft': { layer: 1, pure: true, uses: ['pkg/base'] },
  'pkg/cel': { layer: 1, pure: true, uses: ['pkg/base'] },
  'pkg/cel/extensions': {
    layer: 1,
    pure: true,
    optional: 'CEL libraries for sets, IP addresses and formats',
    uses: ['pkg/base', 'pkg/cel'],
  },
  'pkg/api': { layer: 1, pure: true, uses: ['pkg/base', 'pkg/generated', 'pkg/cel'] },
  'pkg/api/devices': {
    layer: 1,
    pure: true,
    optional: 'Dynamic resource allocation',
    uses: ['pkg/generated', 'pkg/cel', 'pkg/cel/extensions'],
  },
  'pkg/api/kinds/resource': {
    layer: 1,
    pure: true,
    optional: 'Validation of ResourceClaims and ResourceSlices',
    uses: ['pkg/base', 'pkg/generated', 'pkg/cel', 'pkg/api', 'pkg/api/devices', 'pkg/api/kinds'],
  },
  'pkg/api/kinds': { layer: 1, pure: true, uses: ['pkg/base', 'pkg/generated', 'pkg/cel', 'pkg/api'] },
  'pkg/etcd/mvcc': { layer: 2, pure: true, uses: ['pkg/base'] },
  'pkg/etcd/bbolt': { layer: 2, pure: true, uses: ['pkg/base'] },
  'pkg/etcd/lease': { layer: 2, pure: true, uses: ['pkg/base'] },
  'pkg/etcd/auth': {
    layer: 2,
    pure: true,
    optional: 'Users, roles and permissions',
    uses: ['pkg/base', 'pkg/etcd'],
  },
  'pkg/etcd/users': optionalEtcdPart('The Auth service', 'pkg/etcd/auth', 'pkg/etcd/token'),
  'pkg/etcd/token': optionalEtcdPart('Authentication tokens', 'pkg/etcd/auth'),
  'pkg/etcd/locks': optionalEtcdPart('The Lock and Election services'),
  'pkg/etcd/gateway': optionalEtcdPart('The JSON gateway', 'pkg/etcd/locks'),
  'pkg/etcd': {
    layer: 2,
    uses: [
      'pkg/base',
      'pkg/generated',
      'pkg/transport/grpc',
      'pkg/etcd/raft',
      'pkg/etcd/mvcc',
      'pkg/etcd/lease',
      'pkg/etcd/bbolt',
      'pkg/etcd/status',
      'pkg/pki',
    ],
  },
  'pkg/etcd/ctl': { layer: 3, uses: ['pkg/base'] },
  'pkg/etcd/utl': { layer: 3, uses: ['pkg/base', 'pkg/etcd', 'pkg/etcd/ctl', 'pkg/etcd/mvcc'] },
  'pkg/etcd/client': {
    layer: 2,
    uses: ['pkg/pki', 'pkg/base', 'pkg/generated', 'pkg/transport/grpc', 'pkg/etcd/status'],
  },
  'pkg/client': { layer: 2, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/transport/http2', 'pkg/pki'] },
  'pkg/cri/client': { layer: 2, uses: ['pkg/base', 'pkg/generated', 'pkg/transport/grpc'] },
  'pkg/history': { layer: 2, pure: true, uses: ['pkg/base', 'pkg/client'] },
  'pkg/diagnosis/client': { layer: 2, uses: [...diagnosisImports, 'pkg/diagnosis'] },
  'pkg/diagnosis': { layer: 2, pure: true, uses: diagnosisImports },
  'pkg/recording': {
    layer: 2,
    uses: ['pkg/base', 'pkg/api', 'pkg/client', 'pkg/history', 'pkg/diagnosis/client'],
  },
  'pkg/iptables': { layer: 2, uses: ['pkg/base'] },
  'pkg/pki': { layer: 2, uses: ['pkg/base', 'pkg/api'] },
  ...apiserver,
  'pkg/apiserver': {
    layer: 3,
    uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/api/kinds', ...Object.keys(apiserver)],
  },
  'pkg/controller': { layer: 3, uses: [...controllerImports, 'pkg/api/kinds', 'pkg/pki'] },
  'pkg/controller/snapshot': optionalController('Volume snapshots'),
  'pkg/controller/resourceclaim': optionalController('Dynamic resource allocation'),
  'pkg/controller/devicetainteviction': optionalController('Device taints'),
  'pkg/scheduler': {
    layer: 3,
    uses: [...schedulerImports, 'pkg/scheduler/framework', 'pkg/scheduler/plugins'],
  },
  'pkg/scheduler/config': {
    layer: 3,
    uses: [...schedulerImports, 'pkg/api/kinds', 'pkg/scheduler', 'pkg/scheduler/framework', 'pkg/scheduler/plugins'],
  },
  'pkg/scheduler/plugins/devices': {
    layer: 3,
    optional: 'Dynamic resource allocation',
    uses: [...schedulerImports, 'pkg/api/devices', 'pkg/scheduler/framework', 'pkg/cel'],
  },
  'pkg/scheduler/plugins': { layer: 3, uses: [...schedulerImports, 'pkg/scheduler/framework'] },
  'pkg/scheduler/framework': { layer: 3, uses: schedulerImports },
  ...kubelet,
  'pkg/kubelet': {
    layer: 3,
    uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/cri/client', ...Object.keys(kubelet)],
  },
  // crictl is a client tool. It reuses the log reader and the streaming client of the components.
  'pkg/crictl': {
    layer: 5,
    uses: [
      'pkg/base',
      'pkg/generated',
      'pkg/api',
      'pkg/cri/client',
      'pkg/transport/spdy',
      'pkg/apiserver/outgoing',
      'pkg/apiserver/streams',
      'pkg/kubelet/contracts',
      'pkg/kubelet/logs',
    ],
  },
  'pkg/cri/docker': {
    layer: 3,
    optional: 'Docker Engine as the container runtime',
    uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/transport/grpc', 'pkg/transport/spdy', 'pkg/cri/client'],
  },
  'pkg/proxy': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client', 'pkg/iptables'] },
  'pkg/proxy/ipvs': {
    layer: 3,
    optional: 'The IPVS proxy mode',
    uses: ['pkg/base', 'pkg/api', 'pkg/iptables', 'pkg/proxy'],
  },
  'pkg/addons/pod-network': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client', 'pkg/iptables'] },
  'pkg/addons/cloud': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/addons/dns': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/addons/local-path': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/addons/metrics-server': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/addons/ingress': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/addons/ingress/gateway': {
    layer: 3,
    optional: 'The Gateway API',
    uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client', 'pkg/addons/ingress'],
  },
  'pkg/kubectl': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/kubectl/host': {
    layer: 3,
    uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client', 'pkg/pki', 'pkg/transport/spdy', 'pkg/kubectl'],
  },
  'pkg/addons/vpa': {
    layer: 3,
    optional: 'The Vertical Pod Autoscaler',
    uses: ['pkg/base', 'pkg/pki', 'pkg/generated', 'pkg/api', 'pkg/client'],
  },
  ...kubeadm,
  'pkg/kubeadm': { layer: 3, uses: ['*', ...Object.keys(kubeadm)] },
  'pkg/simulator': {
    layer: 4,
    uses: [
      'pkg/base',
      'pkg/generated',
      'pkg/api',
      'pkg/client',
      'pkg/cri/client',
      'pkg/apiserver/contracts',
      'pkg/apiserver/outgoing',
      'pkg/addons/metrics-server',
      ...['certificates', 'cluster', 'contracts', 'images', 'pod', 'probes', 'runtime', 'volumes'].map(
        (name) => `pkg/kubelet/${name}`,
      ),
    ],
  },
  'pkg/snapshot': { layer: 2, uses: ['pkg/base'] },
  'pkg/snapshot/state': { layer: 4, uses: ['*'] },
  'pkg/snapshot/node': { layer: 4, uses: ['*', 'pkg/snapshot/state'] },
  'pkg/snapshot/testing': { layer: 4, uses: ['*'] },
  'pkg/embedded': { layer: 4, uses: ['*', 'pkg/simulator', 'pkg/snapshot/state'] },
  'pkg/playground/terminal': { layer: 4, uses: ['*', 'pkg/simulator'] },
  'pkg/playground/browser/shims': { layer: 1, uses: ['pkg/base'] },
  'pkg/playground/browser': { layer: 4, uses: ['*', 'pkg/embedded', 'pkg/simulator'] },
  ...cluster,
  'pkg/cluster': { layer: 5, uses: ['*', ...Object.keys(cluster)] },
  'pkg/what-if': { layer: 5, uses: ['*'] },
  'pkg/check-operator': { layer: 5, uses: ['*'] },
  ...dashboard,
  cmd: { layer: 6, uses: ['*'] },
  deploy: { layer: 6, uses: ['*'] },
  test: { layer: 6, uses: ['*'] },
};

/** The one file per component that registers its optional packages. */
export const wiring: readonly string[] = [
  'pkg/api/kinds/behaviors.ts',
  'pkg/cel/library/kubernetes.ts',
  'pkg/controller/registry.ts',
  'pkg/etcd/optional-services.ts',
  'pkg/kubelet/kubelet-modules.ts',
  'pkg/proxy/rule-writers.ts',
  'pkg/scheduler/scheduler-parts.ts',
];
