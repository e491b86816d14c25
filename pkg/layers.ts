/**
 * One row per room: its layer, whether it is PURE, and the rooms it may import. test/lint reads this table; see
 * README.md for the picture.
 */
export interface Room {
  readonly layer: 0 | 1 | 2 | 3 | 4;
  /** No clock, no random number, no node: import, no I/O. */
  readonly pure?: true;
  readonly uses: readonly string[];
  /**
   * Makes the room a wing, which a reader may skip, and says who needs it. The rest of the house does without: only
   * programs and the files of `wiring` import a wing.
   */
  readonly wing?: string;
}

type Floor = (below: string, ...outside: readonly string[]) => Room;

/** Makes rows for the floors of a house: the floors below that each uses, and rooms outside besides the given ones. */
function floorsOf(house: string, ...rooms: readonly string[]): Floor {
  return (below, ...outside) => ({
    layer: 3,
    uses: [
      ...rooms,
      ...outside,
      ...below
        .split(' ')
        .filter((name) => name !== '')
        .map((name) => `${house}/${name}`),
    ],
  });
}

const floor = floorsOf('pkg/apiserver', 'pkg/base', 'pkg/generated', 'pkg/api', 'pkg/api/kinds');

/** From the socket down to the store, as `pkg/apiserver/README.md` walks through them. */
const apiserver: Readonly<Record<string, Room>> = {
  'pkg/apiserver/request': floor(
    'steps subresources verbs aggregation flow-control site authentication authorization objects answers resources audit contracts storage',
    'pkg/transport/http2',
    'pkg/dashboard/files',
  ),
  'pkg/apiserver/subresources': floor('verbs objects answers resources contracts outgoing storage'),
  'pkg/apiserver/steps': floor('site verbs aggregation services objects answers contracts storage'),
  'pkg/apiserver/verbs': floor('streams objects answers resources contracts storage'),
  'pkg/apiserver/aggregation': floor('streams site services objects answers contracts outgoing files storage'),
  'pkg/apiserver/streams': floor('services objects answers resources contracts', 'pkg/transport/spdy'),
  'pkg/apiserver/flow-control': floor('site contracts storage'),
  'pkg/apiserver/site': floor('custom answers resources contracts storage'),
  'pkg/apiserver/bootstrap': floor('authorization objects contracts storage'),
  'pkg/apiserver/custom': floor('webhook objects resources contracts storage'),
  'pkg/apiserver/services': floor('objects contracts storage'),
  'pkg/apiserver/reviews': floor('authentication tokens contracts'),
  'pkg/apiserver/admission': floor(
    'authorization webhook objects answers resources contracts outgoing storage',
    'pkg/cel',
    'pkg/pki',
  ),
  'pkg/apiserver/authorization': floor('contracts outgoing files storage', 'pkg/cel'),
  'pkg/apiserver/delegated': floor('authentication authorization contracts files', 'pkg/client', 'pkg/pki'),
  'pkg/apiserver/authentication': floor('tokens contracts outgoing files storage', 'pkg/cel', 'pkg/pki'),
  'pkg/apiserver/tokens': floor('contracts'),
  'pkg/apiserver/webhook': floor('contracts outgoing storage'),
  'pkg/apiserver/objects': floor('answers resources contracts storage'),
  'pkg/apiserver/answers': floor('resources audit contracts storage'),
  'pkg/apiserver/resources': floor('contracts storage'),
  'pkg/apiserver/audit': floor('contracts outgoing'),
  'pkg/apiserver/contracts': floor('storage'),
  'pkg/apiserver/outgoing': floor('contracts', 'pkg/pki'),
  'pkg/apiserver/files': floor(''),
  'pkg/apiserver/storage': floor('', 'pkg/etcd/client'),
};

const kubeletFloor = floorsOf('pkg/kubelet', 'pkg/base', 'pkg/generated', 'pkg/api');

/** From what the node does down to what all of it speaks of, as `pkg/kubelet/README.md` walks through them. */
const kubelet: Readonly<Record<string, Room>> = {
  'pkg/kubelet/work': kubeletFloor(
    'eviction settings runtime node volumes images placement observed cgroups cluster logs pinning probes shutdown pod sources contracts machine',
    'pkg/client',
    'pkg/cri/client',
  ),
  'pkg/kubelet/server': kubeletFloor(
    'settings node volumes observed cgroups logs probes pod contracts machine',
    'pkg/client',
    'pkg/cri/client',
    'pkg/pki',
  ),
  'pkg/kubelet/eviction': kubeletFloor('settings node observed cgroups pod contracts machine'),
  'pkg/kubelet/settings': kubeletFloor('runtime node images pinning shutdown pod contracts'),
  'pkg/kubelet/runtime': kubeletFloor(
    'volumes images placement observed cgroups cluster logs probes pod contracts',
    'pkg/cri/client',
  ),
  'pkg/kubelet/node': kubeletFloor(
    'volumes observed pod contracts machine',
    'pkg/client',
    'pkg/cri/client',
    'pkg/iptables',
    'pkg/pki',
  ),
  'pkg/kubelet/volumes': kubeletFloor('images observed cluster plugins pod contracts', 'pkg/client', 'pkg/cri/client'),
  'pkg/kubelet/images': kubeletFloor('observed cluster pod contracts machine', 'pkg/cri/client'),
  'pkg/kubelet/placement': kubeletFloor('observed pinning pod contracts', 'pkg/cri/client'),
  'pkg/kubelet/observed': kubeletFloor('cgroups logs pod contracts', 'pkg/cri/client'),
  'pkg/kubelet/devices': {
    ...kubeletFloor('pinning plugins pod contracts', 'pkg/api/devices', 'pkg/client', 'pkg/cri/client'),
    wing: 'Nodes with GPUs or other devices that belong to one container each.',
  },
  'pkg/kubelet/cgroups': kubeletFloor('pod contracts machine'),
  'pkg/kubelet/cluster': kubeletFloor('pod contracts', 'pkg/client'),
  'pkg/kubelet/logs': kubeletFloor('pod contracts'),
  'pkg/kubelet/pinning': kubeletFloor('pod contracts machine'),
  'pkg/kubelet/probes': kubeletFloor('pod contracts', 'pkg/cri/client'),
  'pkg/kubelet/shutdown': kubeletFloor('pod contracts'),
  'pkg/kubelet/sources': kubeletFloor('contracts', 'pkg/client'),
  'pkg/kubelet/pod': kubeletFloor('contracts', 'pkg/cri/client'),
  'pkg/kubelet/plugins': kubeletFloor('', 'pkg/cri/client', 'pkg/transport/grpc'),
  'pkg/kubelet/contracts': kubeletFloor('', 'pkg/client', 'pkg/cri/client'),
  'pkg/kubelet/host': kubeletFloor(''),
};

const kubeadmFloor = floorsOf('pkg/kubeadm', 'pkg/base', 'pkg/generated', 'pkg/api');

/** From the commands down to what the configuration says. */
const kubeadm: Readonly<Record<string, Room>> = {
  'pkg/kubeadm/join': kubeadmFloor(
    'init preflight phases etcd control-plane kubelet cluster pki plan node connections config',
    'pkg/client',
  ),
  'pkg/kubeadm/init': kubeadmFloor(
    'preflight phases control-plane kubelet cluster pki plan node connections config',
    'pkg/client',
  ),
  'pkg/kubeadm/upgrade': kubeadmFloor(
    'preflight phases control-plane kubelet cluster pki plan node connections config',
    'pkg/client',
  ),
  'pkg/kubeadm/reset': kubeadmFloor('preflight phases etcd control-plane node config'),
  'pkg/kubeadm/etcd': kubeadmFloor('control-plane cluster plan node connections config', 'pkg/client'),
  'pkg/kubeadm/preflight': kubeadmFloor('control-plane node config'),
  'pkg/kubeadm/control-plane': kubeadmFloor('pki plan node connections config'),
  'pkg/kubeadm/cluster': kubeadmFloor('pki plan node connections config', 'pkg/client'),
  'pkg/kubeadm/kubelet': kubeadmFloor('pki plan node config'),
  'pkg/kubeadm/pki': kubeadmFloor('plan node config', 'pkg/pki'),
  'pkg/kubeadm/plan': kubeadmFloor('config'),
  'pkg/kubeadm/node': kubeadmFloor('connections config'),
  'pkg/kubeadm/connections': kubeadmFloor('config', 'pkg/client', 'pkg/pki'),
  'pkg/kubeadm/phases': kubeadmFloor('config'),
  'pkg/kubeadm/config': kubeadmFloor(''),
};

const outsideController = ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'];
const controllerWing = (wing: string): Room => ({
  layer: 3,
  wing,
  uses: [...outsideController, 'pkg/api/devices', 'pkg/controller'],
});

const outsideScheduler = ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'];

const outsideEtcd = [
  'pkg/base',
  'pkg/generated',
  'pkg/transport/grpc',
  'pkg/etcd/raft',
  'pkg/etcd/mvcc',
  'pkg/etcd/lease',
];
const etcdWing = (wing: string, ...others: readonly string[]): Room => ({
  layer: 2,
  wing,
  uses: [...outsideEtcd, 'pkg/etcd', ...others],
});

export const rooms: Readonly<Record<string, Room>> = {
  'pkg/base': { layer: 0, uses: [] },
  'pkg/generated': { layer: 0, uses: ['pkg/base'] },
  'proto/generator': { layer: 0, uses: ['pkg/base', 'pkg/generated'] },
  'pkg/transport/http2': { layer: 1, uses: ['pkg/base'] },
  'pkg/transport/grpc': { layer: 1, uses: ['pkg/base', 'pkg/transport/http2'] },
  'pkg/transport/spdy': { layer: 1, uses: ['pkg/base'] },
  'pkg/etcd/raft': { layer: 1, pure: true, uses: ['pkg/base'] },
  'pkg/cel': { layer: 1, pure: true, uses: ['pkg/base'] },
  'pkg/cel/extensions': {
    layer: 1,
    pure: true,
    wing: 'Rules that call rarer functions: on sets, addresses, named formats, math.',
    uses: ['pkg/base', 'pkg/cel'],
  },
  'pkg/api': { layer: 1, pure: true, uses: ['pkg/base', 'pkg/generated', 'pkg/cel'] },
  'pkg/api/devices': {
    layer: 1,
    pure: true,
    wing: 'Clusters whose pods ask for devices by ResourceClaims.',
    uses: ['pkg/generated', 'pkg/cel', 'pkg/cel/extensions'],
  },
  'pkg/api/kinds/resource': {
    layer: 1,
    pure: true,
    wing: 'Clusters whose pods ask for devices: the rules of ResourceClaims and ResourceSlices.',
    uses: ['pkg/base', 'pkg/generated', 'pkg/cel', 'pkg/api', 'pkg/api/devices', 'pkg/api/kinds'],
  },
  'pkg/api/kinds': { layer: 1, pure: true, uses: ['pkg/base', 'pkg/generated', 'pkg/cel', 'pkg/api'] },
  'pkg/etcd/mvcc': { layer: 2, pure: true, uses: ['pkg/base'] },
  'pkg/etcd/bbolt': { layer: 2, pure: true, uses: ['pkg/base'] },
  'pkg/etcd/lease': { layer: 2, pure: true, uses: ['pkg/base'] },
  'pkg/etcd/auth': {
    layer: 2,
    pure: true,
    wing: 'Stores with users and passwords. Kubernetes comes with a certificate.',
    uses: ['pkg/base', 'pkg/etcd'],
  },
  'pkg/etcd/users': etcdWing('Stores with users: calls and log entries about them.', 'pkg/etcd/auth', 'pkg/etcd/token'),
  'pkg/etcd/token': etcdWing('Stores with users: the tokens that they get for a password.', 'pkg/etcd/auth'),
  'pkg/etcd/locks': etcdWing("Programs that use etcd's own locks and elections. Kubernetes has Leases."),
  'pkg/etcd/gateway': etcdWing('Clients of etcd that speak JSON over HTTP instead of gRPC.', 'pkg/etcd/locks'),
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
      'pkg/pki',
    ],
  },
  'pkg/etcd/ctl': { layer: 3, uses: ['pkg/base'] },
  'pkg/etcd/client': { layer: 2, uses: ['pkg/pki', 'pkg/base', 'pkg/generated', 'pkg/transport/grpc'] },
  'pkg/client': { layer: 2, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/transport/http2', 'pkg/pki'] },
  'pkg/cri/client': { layer: 2, uses: ['pkg/base', 'pkg/generated', 'pkg/transport/grpc'] },
  'pkg/iptables': { layer: 2, uses: ['pkg/base'] },
  'pkg/pki': { layer: 2, uses: ['pkg/base', 'pkg/api'] },
  ...apiserver,
  'pkg/apiserver': {
    layer: 3,
    uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/api/kinds', 'pkg/dashboard/files', ...Object.keys(apiserver)],
  },
  'pkg/controller': { layer: 3, uses: [...outsideController, 'pkg/api/kinds', 'pkg/pki'] },
  'pkg/controller/snapshot': controllerWing('Clusters that take snapshots of volumes.'),
  'pkg/controller/resourceclaim': controllerWing('Clusters whose pods ask for devices by ResourceClaims.'),
  'pkg/controller/devicetainteviction': controllerWing('Clusters in which devices of ResourceClaims get taints.'),
  'pkg/scheduler': {
    layer: 3,
    uses: [...outsideScheduler, 'pkg/scheduler/framework', 'pkg/scheduler/plugins'],
  },
  'pkg/scheduler/plugins/devices': {
    layer: 3,
    wing: 'Clusters whose pods ask for devices by ResourceClaims.',
    uses: [...outsideScheduler, 'pkg/api/devices', 'pkg/scheduler/framework', 'pkg/cel'],
  },
  'pkg/scheduler/plugins': { layer: 3, uses: [...outsideScheduler, 'pkg/scheduler/framework'] },
  'pkg/scheduler/framework': { layer: 3, uses: outsideScheduler },
  ...kubelet,
  'pkg/kubelet': {
    layer: 3,
    uses: ['pkg/base', 'pkg/generated', 'pkg/cri/client', ...Object.keys(kubelet)],
  },
  'pkg/cri/docker': {
    layer: 3,
    wing: 'Nodes whose containers a Docker Engine runs, instead of containerd.',
    uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/transport/grpc', 'pkg/transport/spdy', 'pkg/cri/client'],
  },
  'pkg/proxy': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client', 'pkg/iptables'] },
  'pkg/proxy/ipvs': {
    layer: 3,
    wing: 'Nodes whose kube-proxy has the mode ipvs.',
    uses: ['pkg/base', 'pkg/api', 'pkg/iptables', 'pkg/proxy'],
  },
  'pkg/addons/pod-network': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client', 'pkg/iptables'] },
  'pkg/addons/cloud': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/addons/dns': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/addons/metrics-server': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/addons/ingress': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/addons/ingress/gateway': {
    layer: 3,
    wing: 'Clusters whose requests come in by the Gateway API; Ingresses do without.',
    uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client', 'pkg/addons/ingress'],
  },
  'pkg/kubectl': { layer: 3, uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client'] },
  'pkg/addons/vpa': {
    layer: 3,
    wing: 'Clusters in which somebody writes VerticalPodAutoscalers.',
    uses: ['pkg/base', 'pkg/pki', 'pkg/generated', 'pkg/api', 'pkg/client'],
  },
  ...kubeadm,
  'pkg/kubeadm': { layer: 3, uses: Object.keys(kubeadm) },
  'pkg/cluster': { layer: 3, uses: ['pkg/base', 'pkg/api', 'pkg/client', 'pkg/cri/client', 'pkg/pki'] },
  'pkg/dashboard/files': { layer: 1, uses: [] },
  'pkg/dashboard/server': { layer: 3, uses: ['pkg/base', 'pkg/api', 'pkg/client', 'pkg/pki', 'pkg/dashboard/files'] },
  'pkg/recording/history': { layer: 2, pure: true, uses: ['pkg/base', 'pkg/client'] },
  'pkg/dashboard/model': {
    layer: 2,
    pure: true,
    uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/client', 'pkg/recording/history'],
  },
  'pkg/dashboard/lessons': {
    layer: 3,
    pure: true,
    uses: ['pkg/generated', 'pkg/client', 'pkg/recording/history', 'pkg/dashboard/model'],
  },
  'pkg/recording': {
    layer: 3,
    uses: ['pkg/base', 'pkg/client', 'pkg/recording/history', 'pkg/dashboard/source'],
  },
  'pkg/dashboard/source': {
    layer: 3,
    uses: ['pkg/base', 'pkg/generated', 'pkg/api', 'pkg/api/kinds', 'pkg/client', 'pkg/recording/history'],
  },
  'pkg/dashboard/routing': {
    layer: 4,
    uses: [
      'pkg/generated',
      'pkg/api',
      'pkg/client',
      'pkg/proxy',
      'pkg/addons/dns',
      'pkg/recording/history',
      'pkg/dashboard/model',
    ],
  },
  'pkg/dashboard/view': {
    layer: 4,
    uses: [
      'pkg/base',
      'pkg/generated',
      'pkg/api',
      'pkg/client',
      'pkg/kubectl',
      'pkg/dashboard/lessons',
      'pkg/recording/history',
      'pkg/dashboard/model',
      'pkg/dashboard/source',
      'pkg/dashboard/routing',
      'pkg/embedded/browser/shims',
    ],
  },
  'pkg/cluster/testcontainers': { layer: 4, uses: ['pkg/client', 'pkg/cluster', 'pkg/recording'] },
  'pkg/embedded/simulator': {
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
      ...['cluster', 'contracts', 'images', 'pod', 'probes', 'runtime', 'volumes'].map((name) => `pkg/kubelet/${name}`),
    ],
  },
  'pkg/embedded': { layer: 4, uses: ['*'] },
  'pkg/cluster/quick/node': { layer: 4, uses: ['*'] },
  'pkg/cluster/snapshot/node': { layer: 4, uses: ['*'] },
  'pkg/what-if': { layer: 4, uses: ['*'] },
  'pkg/embedded/browser/shims': { layer: 1, uses: ['pkg/base'] },
  'pkg/embedded/browser': { layer: 4, uses: ['*'] },
  cmd: { layer: 4, uses: ['*'] },
  deploy: { layer: 4, uses: ['*'] },
  test: { layer: 4, uses: ['*'] },
};

/** The file in each house that builds its wings in. No `uses` need name them. */
export const wiring: readonly string[] = [
  'pkg/api/kinds/behaviors.ts',
  'pkg/cel/library/kubernetes.ts',
  'pkg/controller/registry.ts',
  'pkg/etcd/wings.ts',
  'pkg/kubelet/kubelet-floors.ts',
  'pkg/scheduler/scheduler-parts.ts',
];
