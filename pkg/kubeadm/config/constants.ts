import { emulatedVersionFile } from '../../base/flags/emulated-version-flag.ts';
import {
  defaultGitVersion,
  gitVersionOf,
  unversionedImageTag,
  type KubernetesVersion,
} from '../../base/kubernetes-version.ts';

/** Files and directories on a node, at the same paths as with upstream's kubeadm. */
export const kubeadmPaths = {
  kubernetes: '/etc/kubernetes',
  pki: '/etc/kubernetes/pki',
  manifests: '/etc/kubernetes/manifests',
  adminConf: '/etc/kubernetes/admin.conf',
  superAdminConf: '/etc/kubernetes/super-admin.conf',
  kubeletConf: '/etc/kubernetes/kubelet.conf',
  bootstrapKubeletConf: '/etc/kubernetes/bootstrap-kubelet.conf',
  controllerManagerConf: '/etc/kubernetes/controller-manager.conf',
  schedulerConf: '/etc/kubernetes/scheduler.conf',
  kubelet: '/var/lib/kubelet',
  kubeletConfig: '/var/lib/kubelet/config.yaml',
  kubeletInstanceConfig: '/var/lib/kubelet/instance-config.yaml',
  kubeletFlags: '/var/lib/kubelet/kubeadm-flags.env',
  kubeletVersion: `/var/lib/kubelet/${emulatedVersionFile}`,
  /** Exists while the running kubelet may have outdated settings. */
  kubeletRestart: '/run/kubeadm/restart-kubelet',
  /** Unused private keys from "coxswain create". /run is in memory, so no copy of the node has them. */
  earlyKeys: '/run/kubeadm/early-keys.pem',
  etcdData: '/var/lib/etcd',
  /** Copies of the manifests and of the kubelet's configuration, without the user's edits. */
  generated: '/etc/kubernetes/generated',
  /** Manifest backups and the output of dry runs. */
  temporary: '/etc/kubernetes/tmp',
  /** Holds etcd's manifest during a reset, because it names the data directory that is still to be deleted. */
  resetEtcd: '/etc/kubernetes/reset-etcd.yaml',
  /** Exists while an init or join is running, and after one was interrupted. */
  progress: '/etc/kubernetes/tmp/kubeadm-progress.json',
  cni: '/etc/cni/net.d',
  /** Written by pkg/addons/pod-network. Other files in the directory belong to other software, such as Podman. */
  cniConfig: '/etc/cni/net.d/10-coxswain.conflist',
  kindCniConfig: '/etc/cni/net.d/10-kindnet.conflist',
  /** A migration writes it, and the pod network then renames it. */
  convertedCniConfig: '/etc/cni/net.d/10-coxswain-routed.conflist',
  /** A server that was upgraded while its pods used this bridge has it until it reboots. */
  bridge: 'cni0',
  /** The address allocation directory of that configuration. */
  podAddresses: '/run/cni-ipam',
  podLogs: '/var/log/pods',
} as const;

/** The version that kubeadm deploys unless the node or the configuration selects another. */
export const kubernetesVersion: string = defaultGitVersion;
/** Defined by deploy/build/build.mjs in the bundle. Undefined when running from source, as tests do. */
declare const coxswainRelease: string | undefined;
/** A suffix for image tags. Without it, a node that has one release's image would not pull the next. */
export const buildSuffix: string = typeof coxswainRelease === 'undefined' ? '' : `-${coxswainRelease}`;
export const componentImage = (version: KubernetesVersion): string =>
  `docker.io/library/coxswain:${gitVersionOf(version)}${buildSuffix}`;
/** The control plane image with HAProxy added. */
export const ingressImage = `docker.io/library/coxswain-ingress:${unversionedImageTag}${buildSuffix}`;
/** Our DNS server, tagged as the release of CoreDNS whose behavior it has. */
export const dnsImage = `registry.k8s.io/coredns/coredns:v1.14.7${buildSuffix}`;
export const pauseImage = 'registry.k8s.io/pause:3.10.1';
export const defaultNodeTokenGroup = 'system:bootstrappers:kubeadm:default-node-token';
export const adminGroup = 'kubeadm:cluster-admins';
export const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';
/** The identity that the API server uses to call kubelets. */
export const kubeletClientUser = 'kube-apiserver-kubelet-client';
