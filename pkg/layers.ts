/**
 * The design of the imports between packages, which test/repository/structure enforces. A package may import from the
 * layers below its own, and there are no cycles.
 *
 * 0. Foundations and generated code
 * 1. Protocols, algorithms and API rules
 * 2. Clients and storage
 * 3. Kubernetes components and add-ons
 * 4. The control plane's flags, the simulator, the embedded control plane and the playground
 * 5. The parts of a cluster with containers: its model, its host, its images and its links to the host
 * 6. The cluster manager, the programs of a node, and the tools
 * 7. The libraries that start clusters with containers
 * 8. Commands, build scripts and tests
 */
export interface PackageRule {
  readonly layer: 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8;
  /** The package uses no clock, randomness, I/O or `node:` module. */
  readonly pure?: true;
  /** Marks an optional feature and describes it. Only commands and the files in `wiring` may import the package. */
  readonly optional?: string;
  /** If set, no other package of the layers up to 3 may import this one. */
  readonly onlyFor?: readonly string[];
}

/** In these layers, the components do not import each other. They meet only through their protocols. */
export const layersOfComponents: readonly PackageRule['layer'][] = [3, 6];

/**
 * The subpackages of the large components, from the top down. Each imports only from later ones, and not from the
 * component's own directory, which assembles them. The subpackages of one directory are listed together, so that two
 * directories cannot import each other.
 */
export const stacks: Readonly<Record<string, readonly string[]>> = {
  // From the HTTP handler down to storage.
  'pkg/apiserver': words(`
    request downgrade subresources steps verbs aggregation streams flow-control routes bootstrap custom services reviews
    certificates admission delegated authorization authentication tokens webhook endpoints objects responses resources
    audit outgoing contracts files storage`),
  // From the flags and the pod workers down to the host's interfaces.
  'pkg/kubelet': words(`
    flags work server eviction settings runtime checkpoint node volumes certificates images placement observed devices cgroups cluster
    logs pinning probes shutdown sources pod plugins contracts host`),
  // From the commands down to the configuration.
  'pkg/kubeadm': words(`
    join init upgrade reset etcd preflight control-plane cluster kubelet pki plan node connections phases config`),
  // From the migrations, which no other subpackage knows, through where and how Kubernetes runs, down to its disks.
  'pkg/cluster': words('migrations drivers modes saved'),
  // From the stored files down to the interfaces.
  'pkg/cluster/model': words('state settings config contracts'),
  'pkg/cluster/network': words('uplink forwarding tunnel'),
};

function words(text: string): readonly string[] {
  return text.trim().split(/\s+/);
}

/** A directory without a rule belongs to the package above it. */
const declaredRules: Readonly<Record<string, PackageRule>> = {
  'pkg/base': { layer: 0 },
  'pkg/generated': { layer: 0 },

  'proto/generator': { layer: 1 },
  'pkg/transport': { layer: 1 },
  'pkg/etcd/status': { layer: 1, pure: true },
  'pkg/etcd/raft': { layer: 1, pure: true },
  'pkg/cel': { layer: 1, pure: true },
  'pkg/cel/extensions': { layer: 1, pure: true, optional: 'CEL libraries for sets, IP addresses and formats' },
  'pkg/api': { layer: 1, pure: true },
  'pkg/api/devices': { layer: 1, pure: true, optional: 'Dynamic resource allocation' },
  'pkg/api/kinds': { layer: 1, pure: true },
  'pkg/api/kinds/resource': { layer: 1, pure: true, optional: 'Validation of ResourceClaims and ResourceSlices' },
  'pkg/tools/playground/browser/shims': { layer: 1 },

  'pkg/etcd': { layer: 2, onlyFor: ['pkg/etcd'] },
  'pkg/etcd/mvcc': { layer: 2, pure: true },
  'pkg/etcd/bbolt': { layer: 2, pure: true },
  'pkg/etcd/lease': { layer: 2, pure: true },
  'pkg/etcd/auth': { layer: 2, pure: true, optional: 'Users, roles and permissions' },
  'pkg/etcd/users': { layer: 2, optional: 'The Auth service' },
  'pkg/etcd/token': { layer: 2, optional: 'Authentication tokens' },
  'pkg/etcd/locks': { layer: 2, optional: 'The Lock and Election services' },
  'pkg/etcd/gateway': { layer: 2, optional: 'The JSON gateway' },
  'pkg/etcd/client': { layer: 2, onlyFor: ['pkg/apiserver/storage'] },
  'pkg/client': { layer: 2 },
  'pkg/cri/client': { layer: 2, onlyFor: ['pkg/kubelet', 'pkg/kubeadm', 'pkg/cri'] },
  'pkg/tools/history': { layer: 2, pure: true },
  'pkg/tools/diagnosis': { layer: 2, pure: true },
  'pkg/tools/diagnosis/client': { layer: 2 },
  'pkg/tools/recording': { layer: 2 },
  'pkg/base/iptables': { layer: 2 },
  'pkg/base/pki': { layer: 2 },
  'pkg/cluster/saved-files': { layer: 2 },
  'pkg/node/systemd': { layer: 2 },

  'pkg/etcd/ctl': { layer: 3 },
  'pkg/etcd/utl': { layer: 3 },
  'pkg/apiserver': { layer: 3 },
  'pkg/controller': { layer: 3 },
  'pkg/controller/snapshot': { layer: 3, optional: 'Volume snapshots' },
  'pkg/controller/resourceclaim': { layer: 3, optional: 'Dynamic resource allocation' },
  'pkg/controller/devicetainteviction': { layer: 3, optional: 'Device taints' },
  'pkg/scheduler': { layer: 3 },
  'pkg/scheduler/framework': { layer: 3 },
  'pkg/scheduler/plugins': { layer: 3 },
  'pkg/scheduler/plugins/devices': { layer: 3, optional: 'Dynamic resource allocation' },
  'pkg/kubelet': { layer: 3 },
  'pkg/kubelet/devices': { layer: 3, optional: 'Device plugins and dynamic resource allocation' },
  'pkg/cri/docker': { layer: 3, optional: 'Docker Engine as the container runtime' },
  'pkg/proxy': { layer: 3 },
  'pkg/proxy/ipvs': { layer: 3, optional: 'The IPVS proxy mode' },
  'pkg/addons': { layer: 3 },
  'pkg/addons/ingress/gateway': { layer: 3, optional: 'The Gateway API' },
  'pkg/addons/vpa': { layer: 3, optional: 'The Vertical Pod Autoscaler' },
  'pkg/kubectl': { layer: 3 },
  'pkg/kubectl/host': { layer: 3 },
  'pkg/kubeadm': { layer: 3 },

  // Flags that several components share are declared once, so these may import each other.
  'pkg/apiserver/flags': { layer: 4 },
  'pkg/controller/flags': { layer: 4 },
  'pkg/scheduler/flags': { layer: 4 },
  'pkg/libraries/simulator': { layer: 4 },
  'pkg/libraries/saved-state': { layer: 4 },
  'pkg/libraries/embedded': { layer: 4 },
  'pkg/tools/playground': { layer: 4 },

  'pkg/cluster/model': { layer: 5 },
  'pkg/cluster/host': { layer: 5 },
  'pkg/cluster/images': { layer: 5 },
  'pkg/cluster/rootfs': { layer: 5 },
  'pkg/cluster/network': { layer: 5 },
  'pkg/cluster/builder': { layer: 5 },
  'pkg/cluster/readiness': { layer: 5 },
  'pkg/cluster/checkpoint': { layer: 5 },
  'pkg/cluster/service': { layer: 5 },
  'pkg/cluster/component-flags': { layer: 5 },
  'pkg/cluster/saved-files/container': { layer: 5 },

  'pkg/cluster': { layer: 6 },
  'pkg/node': { layer: 6 },
  'pkg/tools/what-if': { layer: 6 },
  'pkg/tools/check-operator': { layer: 6 },
  'pkg/tools/dashboard': { layer: 6 },
  'pkg/tools/dashboard/lessons': { layer: 6, pure: true },
  'pkg/tools/dashboard/model': { layer: 6, pure: true },

  'pkg/libraries/start-cluster': { layer: 7 },
  'pkg/libraries/testcontainers': { layer: 7 },

  cmd: { layer: 8 },
  deploy: { layer: 8 },
  test: { layer: 8 },
};

/** The subpackages of a stack are in the layer of their component. */
function withSubpackages(rules: Readonly<Record<string, PackageRule>>): Readonly<Record<string, PackageRule>> {
  const all = { ...rules };
  for (const [name, { layer }] of Object.entries(rules)) {
    for (const subpackage of stacks[name] ?? []) all[`${name}/${subpackage}`] ??= { layer };
  }
  return all;
}

export const packageRules = withSubpackages(declaredRules);

/** All files of these packages are public. */
export const sharedLibraries = words(`
  pkg/api pkg/base pkg/cel pkg/client pkg/generated pkg/transport pkg/tools/recording pkg/cluster/host pkg/cluster/model
  pkg/cluster/readiness pkg/cluster/saved-files pkg/cluster/service`);

/**
 * The files and directories of every other package that may be imported from outside it. A package that is missing
 * here has none. Commands and tests are exempt, because they wire the parts of a package.
 */
export const interfaces: Readonly<Record<string, readonly string[]>> = {
  'pkg/addons/cloud': words('controllers local/local-provider'),
  'pkg/addons/dns': words('cluster/cluster-names cluster/cluster-view cluster/cluster-zone message'),
  'pkg/addons/ingress': words('activator cluster/startup-delay gateway/set-up gateway/stand-in'),
  'pkg/addons/metrics-server': words('metrics-api resource-samples usage-store'),
  'pkg/apiserver': words(`
    admission/admission audit/policy authentication/authentication-file authentication/expressions
    authorization/abac authorization/authorization-file authorization/match-condition bootstrap/initial-state config
    contracts custom/served-versions delegated/delegated-access delegated/path-matcher downgrade/stored-version
    flags https-server local-config objects/write-steps outgoing/function-outgoing outgoing/node-outgoing
    request/reject-path resources/conversion resources/served-resource responses/exchange routes/routes server
    storage/data-version storage/encryption/encryption storage/encryption/encryption-config
    storage/encryption/transformer storage/keys storage/memory-storage storage/storage storage/value-codec
    streams/upgrade`),
  'pkg/cluster': words(`
    cluster clusters create drivers/backend drivers/docker/container-exec drivers/docker/container-files
    drivers/docker/engine drivers/docker/image-names drivers/docker/node-container drivers/docker/node-files
    drivers/docker/node-image drivers/docker/pull-image drivers/docker/relay drivers/drivers home-directories
    host-ports local-ca operations/export-logs operations/log-sources operations/mount-owners operations/print-status
    operations/published-ports operations/route-urls operations/service-url operations/tool-environment
    temporary/temporary-cluster temporary/temporary-name`),
  'pkg/cluster/builder': words(`
    build-cache build-image build-request build-target context-copy context-files docker-endpoint
    dockerfile/dockerfile-images library-options prune-cache registry-logins`),
  'pkg/cluster/checkpoint': words('agent-client agent-protocol contracts roll-back stored take-checkpoint'),
  'pkg/cluster/component-flags': words('check-components quick-args'),
  'pkg/cluster/images': words(`
    changes containerd/client containerd/link-blobs ctr-tables image-manager list-images load-images node-images oci
    outbound registry retention shared-layers sources/image-source store`),
  'pkg/cluster/network': words('forwarding tunnel/tunnel uplink'),
  'pkg/cluster/rootfs': words(`
    build-images build-references build-rootfs bundle-files fingerprint image-build node-package package-list
    shared-cache unpack-packages`),
  'pkg/controller': words(`
    bootstrap/bootstrap-tokens controller-manager cronjob/missed-times cronjob/schedule csr/csr-state
    default-options deployment/deployment-status endpointslice/service-pods flags job/plan
    job/ttl-after-finished-controller registry suspension`),
  'pkg/cri': words('client'),
  'pkg/etcd': words(`
    client/errors client/etcd-client client/member-calls client/requests client/responses flags lease/lessor
    mvcc/store mvcc/types optional-services server/bootstrap server/proposals server/state-machine
    snapshot/database-format snapshot/membership snapshot/snapshot-directory status/raft-state wal/file-system
    wal/node-file-system wal/wal-reader wal/wal-replay`),
  'pkg/kubeadm': words(`
    cluster config/constants config/defaults config/read-documents connections/api connections/send-request
    control-plane/etcd-plan kubelet/kubelet-files node/files plan/control-plane-node plan/image-builds
    upgrade/migrations/all-in-one-manifests upgrade/migrations/lenient-values
    upgrade/migrations/metrics-server-names`),
  'pkg/kubectl': words(`
    commands complete connection-flags failure find-command flags/flag-sets flags/flags kubeconfig/kubeconfig
    output/align-columns run terminal`),
  'pkg/kubelet': words(`
    certificates/certificate-sources cgroups/process-groups cluster/cluster-objects cluster/status-writer contracts
    flags host/host-info images/image-puller logs/log-reader observed/runtime-cache pod/actions
    pod/allocated-resources pod/conditions pod/container-history pod/container-kill pod/container-status
    pod/crash-backoff pod/dns pod/downward pod/expand pod/missing-log pod/resources pod/runtime-state pod/security
    pod/source-annotations pod/status pod/stop-order pod/termination probes/http-probe probes/prober
    probes/run-probe runtime/assert-no-backoff runtime/container-killer runtime/container-variables runtime/hooks
    runtime/start-error shutdown/grace-periods sources/static-pods volumes/payload volumes/ready-markers`),
  'pkg/libraries/embedded': words(`
    admin-certificate admin-kubeconfig control-plane core core-types fake-nodes/fake-exec fake-nodes/fake-kubelet
    fake-nodes/fake-provisioner faults/fault-types identity server/loopback-outgoing`),
  'pkg/libraries/saved-state': words('etcd-state packed-objects read-state saved-state state-of-objects'),
  'pkg/libraries/simulator': words(`
    allocatable command-error commands/awk/awk commands/input commands/options commands/tar files http
    images/image-commands in-process-socket limits network node-status process run-session shell/builtins
    shell/interactive-shell shell/pipe shell/shell shell/shell-state simulated-cluster simulated-nodes`),
  'pkg/node/systemd': words('command node-root systemctl/systemctl units'),
  'pkg/proxy': words('flags iptables/chains iptables/render rules-version service-model settings'),
  'pkg/scheduler': words('config/config-file flags scheduler-parts'),
  'pkg/tools/diagnosis': words('causes/explain-failure client model placement/amounts placement/filters problems'),
  'pkg/tools/history': words(`
    author change cluster-state history recording secret-values steps value-mask watched-resources`),
  'pkg/tools/playground': words(`
    browser/rpc/protocol browser/shims/buffer terminal/host terminal/jq/jq terminal/local-ports terminal/session
    terminal/workstation`),
};

/** The one file per component that registers its optional packages. */
export const wiring: readonly string[] = [
  'pkg/api/kinds/behaviors.ts',
  'pkg/cel/library/kubernetes.ts',
  'pkg/cluster/modes/finish-setup.ts',
  'pkg/controller/flags/ingress-activator.ts',
  'pkg/controller/registry.ts',
  'pkg/etcd/optional-services.ts',
  'pkg/kubelet/kubelet-modules.ts',
  'pkg/proxy/rule-writers.ts',
  'pkg/scheduler/scheduler-parts.ts',
];
