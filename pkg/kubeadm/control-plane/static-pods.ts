import { yamlText } from '../../api/yaml/yaml-text.ts';
import { emulatedVersionFlags } from '../../base/flags/emulated-version-flag.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { versionOf } from '../config/cluster-version.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { localEndpoint, type ControlPlaneNode } from '../plan/control-plane-node.ts';
import { dataVolume, peerUrl, type EtcdPlan } from './etcd-plan.ts';
import { controlPlaneImage, customEtcdImage } from '../plan/images.ts';
import { type ControlPlaneContainer, type HostMount, probes, staticPod } from '../plan/pod-parts.ts';

/** One pod runs all members on this node. Each is a separate process that can fail independently. */
export function etcdPod(node: ControlPlaneNode, plan: EtcdPlan): Pod {
  const { cluster, endpoint } = node;
  const ip = endpoint.advertiseAddress;
  const pki = cluster.certificatesDir;
  const foreign = customEtcdImage(cluster);
  const configured = cluster.etcd.local?.dataDir ?? kubeadmPaths.etcdData;
  // The user may have moved the data to another disk. With the wrong directory, etcd would start an empty cluster.
  const { hostPath, mountPath } = plan.data ?? { hostPath: configured, mountPath: configured };
  const mounts: readonly HostMount[] = [
    { name: dataVolume, path: hostPath, inside: mountPath, type: 'DirectoryOrCreate', writable: true },
    { name: 'etcd-certs', path: `${pki}/etcd`, type: 'DirectoryOrCreate', writable: true },
  ];
  const rows = plan.members.map(
    (member, index): ControlPlaneContainer => ({
      name: plan.members.length === 1 ? 'etcd' : member.name,
      image: foreign ?? controlPlaneImage(cluster),
      command: ['etcd'],
      settings: cluster.etcd.local ?? {},
      cpu: '100m',
      memory: '100Mi',
      mounts,
      keepsMountOrder: true,
      flags: [
        `--name=${member.name}`,
        `--data-dir=${member.dataDir}`,
        `--advertise-client-urls=https://${ip}:${member.clientPort}`,
        `--listen-client-urls=https://127.0.0.1:${member.clientPort},https://${ip}:${member.clientPort}`,
        `--initial-advertise-peer-urls=${peerUrl(ip, member)}`,
        `--listen-peer-urls=${peerUrl(ip, member)}`,
        `--initial-cluster=${plan.initialCluster}`,
        ...(plan.state === 'new' ? [] : [`--initial-cluster-state=${plan.state}`]),
        `--listen-metrics-urls=http://127.0.0.1:${member.metricsPort}`,
        '--client-cert-auth=true',
        `--cert-file=${pki}/etcd/server.crt`,
        `--key-file=${pki}/etcd/server.key`,
        `--trusted-ca-file=${pki}/etcd/ca.crt`,
        '--peer-client-cert-auth=true',
        `--peer-cert-file=${pki}/etcd/peer.crt`,
        `--peer-key-file=${pki}/etcd/peer.key`,
        `--peer-trusted-ca-file=${pki}/etcd/ca.crt`,
        '--snapshot-count=10000',
        // When all components on a node start together, they can starve the leader for more than a second. A leader
        // that exits is replaced sooner anyway, but after a power loss the cluster waits for the full timeout.
        // Heartbeats are most of the cost of idle members, and an election timeout must span five of them.
        ...(plan.members.length === 1
          ? ['--election-timeout=1500', '--heartbeat-interval=300']
          : ['--election-timeout=3000', '--heartbeat-interval=600']),
      ],
      // API servers that keep running during a restore have seen later revisions than the snapshot holds. The revision
      // is raised by at least this much, and by more for older snapshots. This is an environment variable because
      // upstream's etcd rejects unknown flags.
      env: foreign === undefined ? [{ name: 'ETCD_RESTORED_BUMP_REVISION', value: '1000000000' }] : [],
      probes: probes(node, '127.0.0.1', member.metricsPort, 'HTTP', {
        // Another image may be older than etcd 3.5.11, which added /livez.
        live: foreign === undefined ? '/livez' : '/health?serializable=true',
        ...(index > 0 && { portName: `probe-port-${index}` }),
      }),
    }),
  );
  return staticPod('etcd', rows, {
    'kubeadm.kubernetes.io/etcd.advertise-client-urls': `https://${ip}:${plan.members[0]?.clientPort ?? 2379}`,
  });
}

/** Mounts the host's trusted CAs, for webhooks and identity providers with certificates from a corporate CA. */
function systemCaMounts({ hostFacts }: ControlPlaneNode): readonly HostMount[] {
  return [
    { name: 'ca-certs', path: '/etc/ssl/certs', type: 'DirectoryOrCreate' },
    ...(hostFacts?.trustDirectories ?? []).map(
      (path): HostMount => ({ name: path.slice(1).replaceAll('/', '-'), path, type: 'DirectoryOrCreate' }),
    ),
  ];
}

/** `etcd` is undefined for external etcd. */
function etcdFlags({ cluster }: ControlPlaneNode, etcd: EtcdPlan | undefined): readonly string[] {
  const { external } = cluster.etcd;
  const pki = cluster.certificatesDir;
  if (external !== undefined)
    return [
      ...(external.caFile === '' ? [] : [`--etcd-cafile=${external.caFile}`]),
      ...(external.certFile === ''
        ? []
        : [`--etcd-certfile=${external.certFile}`, `--etcd-keyfile=${external.keyFile}`]),
      `--etcd-servers=${external.endpoints.join(',')}`,
    ];
  return [
    `--etcd-cafile=${pki}/etcd/ca.crt`,
    `--etcd-certfile=${pki}/apiserver-etcd-client.crt`,
    `--etcd-keyfile=${pki}/apiserver-etcd-client.key`,
    `--etcd-servers=${(etcd?.members ?? []).map((member) => `https://127.0.0.1:${member.clientPort}`).join(',')}`,
  ];
}

/** Mounts the certificate directories of external etcd. */
function externalEtcdMounts(node: ControlPlaneNode): readonly HostMount[] {
  const { cluster } = node;
  const mounted = [cluster.certificatesDir, ...systemCaMounts(node).map(({ path }) => path)];
  const { caFile = '', certFile = '', keyFile = '' } = cluster.etcd.external ?? {};
  const directories = new Set(
    [caFile, certFile, keyFile]
      .filter((file) => file !== '')
      .filter((file) => !mounted.some((path) => file.startsWith(`${path}/`)))
      .map((file) => file.slice(0, file.lastIndexOf('/'))),
  );
  return [...directories].map((path, index) => ({ name: `etcd-certs-${index}`, path, type: 'DirectoryOrCreate' }));
}

function apiserver(node: ControlPlaneNode, etcd: EtcdPlan | undefined): ControlPlaneContainer {
  const { cluster, endpoint } = node;
  const pki = cluster.certificatesDir;
  const flags = [
    `--advertise-address=${endpoint.advertiseAddress}`,
    '--allow-privileged=true',
    // The API server accepts either this flag or an authorization config file.
    ...(cluster.apiServer.extraArgs?.some(({ name }) => name === 'authorization-config') === true
      ? []
      : ['--authorization-mode=Node,RBAC']),
    `--client-ca-file=${pki}/ca.crt`,
    ...emulatedVersionFlags(versionOf(cluster)),
    '--enable-admission-plugins=NodeRestriction',
    '--enable-bootstrap-token-auth=true',
    ...etcdFlags(node, etcd),
    `--kubelet-client-certificate=${pki}/apiserver-kubelet-client.crt`,
    `--kubelet-client-key=${pki}/apiserver-kubelet-client.key`,
    '--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname',
    `--proxy-client-cert-file=${pki}/front-proxy-client.crt`,
    `--proxy-client-key-file=${pki}/front-proxy-client.key`,
    '--requestheader-allowed-names=front-proxy-client',
    `--requestheader-client-ca-file=${pki}/front-proxy-ca.crt`,
    '--requestheader-extra-headers-prefix=X-Remote-Extra-',
    '--requestheader-group-headers=X-Remote-Group',
    '--requestheader-username-headers=X-Remote-User',
    `--secure-port=${endpoint.bindPort}`,
    `--service-account-issuer=https://kubernetes.default.svc.${cluster.networking.dnsDomain}`,
    `--service-account-key-file=${pki}/sa.pub`,
    `--service-account-signing-key-file=${pki}/sa.key`,
    `--service-cluster-ip-range=${cluster.networking.serviceSubnet}`,
    `--tls-cert-file=${pki}/apiserver.crt`,
    `--tls-private-key-file=${pki}/apiserver.key`,
  ];
  return {
    name: 'kube-apiserver',
    image: controlPlaneImage(cluster),
    command: ['kube-apiserver'],
    settings: cluster.apiServer,
    flags,
    cpu: '250m',
    mounts: [
      { name: 'k8s-certs', path: pki, type: 'DirectoryOrCreate' },
      ...systemCaMounts(node),
      ...externalEtcdMounts(node),
    ],
    probes: probes(node, endpoint.advertiseAddress, endpoint.bindPort, 'HTTPS', { live: '/livez', ready: '/readyz' }),
  };
}

function controllerManager(node: ControlPlaneNode): ControlPlaneContainer {
  const { cluster, hostFacts } = node;
  const conf = kubeadmPaths.controllerManagerConf;
  const pki = cluster.certificatesDir;
  const flags = [
    '--allocate-node-cidrs=true',
    `--authentication-kubeconfig=${conf}`,
    `--authorization-kubeconfig=${conf}`,
    '--bind-address=127.0.0.1',
    `--client-ca-file=${pki}/ca.crt`,
    `--cluster-cidr=${cluster.networking.podSubnet}`,
    `--cluster-name=${cluster.clusterName}`,
    ...(hostFacts?.hasExternalCa === true
      ? []
      : [`--cluster-signing-cert-file=${pki}/ca.crt`, `--cluster-signing-key-file=${pki}/ca.key`]),
    '--controllers=*,bootstrapsigner,tokencleaner',
    ...emulatedVersionFlags(versionOf(cluster)),
    `--kubeconfig=${conf}`,
    '--leader-elect=true',
    `--requestheader-client-ca-file=${pki}/front-proxy-ca.crt`,
    `--root-ca-file=${pki}/ca.crt`,
    `--service-account-private-key-file=${pki}/sa.key`,
    `--service-cluster-ip-range=${cluster.networking.serviceSubnet}`,
    '--use-service-account-credentials=true',
  ];
  return {
    name: 'kube-controller-manager',
    image: controlPlaneImage(cluster),
    command: ['kube-controller-manager'],
    settings: cluster.controllerManager,
    flags,
    cpu: '200m',
    mounts: [
      { name: 'k8s-certs', path: pki, type: 'DirectoryOrCreate' },
      ...systemCaMounts(node),
      { name: 'kubeconfig', path: conf, type: 'FileOrCreate' },
    ],
    probes: probes(node, '127.0.0.1', 10257, 'HTTPS', { live: '/healthz' }),
  };
}

function scheduler(node: ControlPlaneNode): ControlPlaneContainer {
  const { cluster } = node;
  const conf = kubeadmPaths.schedulerConf;
  return {
    name: 'kube-scheduler',
    image: controlPlaneImage(cluster),
    command: ['kube-scheduler'],
    settings: cluster.scheduler,
    cpu: '100m',
    flags: [
      `--authentication-kubeconfig=${conf}`,
      `--authorization-kubeconfig=${conf}`,
      '--bind-address=127.0.0.1',
      ...emulatedVersionFlags(versionOf(cluster)),
      `--kubeconfig=${conf}`,
      '--leader-elect=true',
    ],
    mounts: [{ name: 'kubeconfig', path: conf, type: 'FileOrCreate' }],
    probes: probes(node, '127.0.0.1', 10259, 'HTTPS', { live: '/livez' }),
  };
}

export const components = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
export type Component = (typeof components)[number];

export function manifestFile(component: Component): string {
  return `${kubeadmPaths.manifests}/${component}.yaml`;
}

/** Returns the static pod of a component, or undefined for external etcd. */
export function componentPod(
  component: Component,
  node: ControlPlaneNode,
  etcd: EtcdPlan | undefined,
): Pod | undefined {
  switch (component) {
    case 'etcd':
      return etcd === undefined ? undefined : etcdPod(node, etcd);
    case 'kube-apiserver':
      return staticPod(component, [apiserver(node, etcd)], {
        'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint': localEndpoint(node.endpoint),
      });
    case 'kube-controller-manager':
      return staticPod(component, [controllerManager(node)]);
    case 'kube-scheduler':
      return staticPod(component, [scheduler(node)]);
  }
}

export function manifestText(pod: object): string {
  return yamlText(pod as JsonObject);
}
