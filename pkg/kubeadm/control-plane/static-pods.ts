import { stringify } from 'yaml';
import type { Pod } from '../../generated/types/core-v1.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { localEndpoint, type ControlPlaneNode } from '../plan/control-plane-node.ts';
import { dataVolume, peerUrl, type EtcdPlan } from './etcd-plan.ts';
import { controlPlaneImage, foreignEtcdImage } from '../plan/images.ts';
import { inOneProcess, isAllInOne } from './all-in-one.ts';
import { type ControlPlaneContainer, type HostMount, probes, staticPod } from '../plan/pod-parts.ts';

/** One pod for all members of this machine; each is a process that can fail alone. */
export function etcdPod(node: ControlPlaneNode, plan: EtcdPlan): Pod {
  const { cluster, endpoint } = node;
  const ip = endpoint.advertiseAddress;
  const pki = cluster.certificatesDir;
  const foreign = foreignEtcdImage(cluster);
  const configured = cluster.etcd.local?.dataDir ?? kubeadmPaths.etcdData;
  // Somebody may have moved the data to another disk: an etcd that looks for it elsewhere begins an empty cluster.
  const { hostPath, mountPath } = plan.data ?? { hostPath: configured, mountPath: configured };
  const mounts: readonly HostMount[] = [
    { name: dataVolume, path: hostPath, inside: mountPath, type: 'DirectoryOrCreate', writable: true },
    { name: 'etcd-certs', path: `${pki}/etcd`, type: 'DirectoryOrCreate' },
  ];
  const rows = plan.members.map(
    (member): ControlPlaneContainer => ({
      name: plan.members.length === 1 ? 'etcd' : member.name,
      image: foreign ?? controlPlaneImage(cluster),
      command: foreign === undefined ? ['coxswain', 'etcd'] : ['etcd'],
      settings: cluster.etcd.local ?? {},
      cpu: '100m',
      memory: '100Mi',
      mounts,
      flags: [
        `--name=${member.name}`,
        `--data-dir=${member.dataDir}`,
        `--advertise-client-urls=https://${ip}:${member.clientPort}`,
        `--listen-client-urls=https://127.0.0.1:${member.clientPort},https://${ip}:${member.clientPort}`,
        `--initial-advertise-peer-urls=${peerUrl(ip, member)}`,
        `--listen-peer-urls=${peerUrl(ip, member)}`,
        `--initial-cluster=${plan.initialCluster}`,
        `--initial-cluster-state=${plan.state}`,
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
        // Everything on one machine may start at once, and starve the leader for longer than a second. One that has ended
        // is replaced sooner anyway, but a machine that loses its power does not give up its Lease: its cluster waits
        // for this long. Most of what idle members cost is their heartbeats. There must be five in an election timeout.
        ...(plan.members.length === 1
          ? ['--election-timeout=1500', '--heartbeat-interval=300']
          : ['--election-timeout=3000', '--heartbeat-interval=600']),
      ],
      // API servers that run on while a snapshot is restored have seen later revisions than it holds. At least so much is
      // added, and more the more time has passed. A variable, since upstream's etcd does not start with a flag that it
      // does not know.
      env: foreign === undefined ? [{ name: 'ETCD_RESTORED_BUMP_REVISION', value: '1000000000' }] : [],
      probes: probes(node, '127.0.0.1', member.metricsPort, 'HTTP', { live: '/health?serializable=true' }),
    }),
  );
  return staticPod('etcd', rows, {
    'kubeadm.kubernetes.io/etcd.advertise-client-urls': `https://${ip}:${plan.members[0]?.clientPort ?? 2379}`,
  });
}

/** The authorities that the machine trusts, for webhooks and providers of identities with a certificate of a company's. */
function systemAuthorities({ machine }: ControlPlaneNode): readonly HostMount[] {
  return [
    { name: 'ca-certs', path: '/etc/ssl/certs', type: 'DirectoryOrCreate' },
    ...(machine?.trustFolders ?? []).map(
      (path): HostMount => ({ name: path.slice(1).replaceAll('/', '-'), path, type: 'DirectoryOrCreate' }),
    ),
  ];
}

/** `etcd` is absent when the cluster's etcd is outside of it. */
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

/** Directories of certificates that the API server reads besides its own. */
function externalEtcdMounts(node: ControlPlaneNode): readonly HostMount[] {
  const { cluster } = node;
  const mounted = [cluster.certificatesDir, ...systemAuthorities(node).map(({ path }) => path)];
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
    // The server takes either this flag or a file with all of it.
    ...(cluster.apiServer.extraArgs?.some(({ name }) => name === 'authorization-config') === true
      ? []
      : ['--authorization-mode=Node,RBAC']),
    `--client-ca-file=${pki}/ca.crt`,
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
    command: ['coxswain', 'kube-apiserver'],
    settings: cluster.apiServer,
    flags,
    cpu: '250m',
    mounts: [
      { name: 'k8s-certs', path: pki, type: 'DirectoryOrCreate' },
      ...systemAuthorities(node),
      ...externalEtcdMounts(node),
    ],
    probes: probes(node, endpoint.advertiseAddress, endpoint.bindPort, 'HTTPS', { live: '/livez', ready: '/readyz' }),
  };
}

function controllerManager(node: ControlPlaneNode): ControlPlaneContainer {
  const { cluster, machine } = node;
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
    ...(machine?.hasForeignAuthority === true
      ? []
      : [`--cluster-signing-cert-file=${pki}/ca.crt`, `--cluster-signing-key-file=${pki}/ca.key`]),
    '--controllers=*,bootstrapsigner,tokencleaner',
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
    command: ['coxswain', 'kube-controller-manager'],
    settings: cluster.controllerManager,
    flags,
    cpu: '200m',
    mounts: [
      { name: 'k8s-certs', path: pki, type: 'DirectoryOrCreate' },
      ...systemAuthorities(node),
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
    command: ['coxswain', 'kube-scheduler'],
    settings: cluster.scheduler,
    cpu: '100m',
    flags: [
      `--authentication-kubeconfig=${conf}`,
      `--authorization-kubeconfig=${conf}`,
      '--bind-address=127.0.0.1',
      `--kubeconfig=${conf}`,
      '--leader-elect=true',
    ],
    mounts: [{ name: 'kubeconfig', path: conf, type: 'FileOrCreate' }],
    probes: probes(node, '127.0.0.1', 10259, 'HTTPS', { live: '/healthz' }),
  };
}

export const components = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
export type Component = (typeof components)[number];

export function manifestFile(component: Component): string {
  return `${kubeadmPaths.manifests}/${component}.yaml`;
}

/**
 * The static pod of a component. Undefined for the etcd of a cluster that has an outside one, and for programs that run
 * in the process of kube-apiserver.
 */
export function componentPod(
  component: Component,
  node: ControlPlaneNode,
  etcd: EtcdPlan | undefined,
): Pod | undefined {
  switch (component) {
    case 'etcd':
      return etcd === undefined ? undefined : etcdPod(node, etcd);
    case 'kube-apiserver': {
      const own = apiserver(node, etcd);
      const row = isAllInOne(node.cluster) ? inOneProcess(own, [controllerManager(node), scheduler(node)]) : own;
      return staticPod(component, [row], {
        'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint': localEndpoint(node.endpoint),
      });
    }
    case 'kube-controller-manager':
      return isAllInOne(node.cluster) ? undefined : staticPod(component, [controllerManager(node)]);
    case 'kube-scheduler':
      return isAllInOne(node.cluster) ? undefined : staticPod(component, [scheduler(node)]);
  }
}

export function manifestText(pod: object): string {
  return stringify(pod, { lineWidth: 0, compat: 'yaml-1.1' });
}
