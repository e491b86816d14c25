/** Files and directories of a node, named as upstream's kubeadm names them. */
export const kubeadmPaths = {
  kubernetes: '/etc/kubernetes',
  pki: '/etc/kubernetes/pki',
  etcdPki: '/etc/kubernetes/pki/etcd',
  manifests: '/etc/kubernetes/manifests',
  adminConf: '/etc/kubernetes/admin.conf',
  superAdminConf: '/etc/kubernetes/super-admin.conf',
  kubeletConf: '/etc/kubernetes/kubelet.conf',
  bootstrapKubeletConf: '/etc/kubernetes/bootstrap-kubelet.conf',
  controllerManagerConf: '/etc/kubernetes/controller-manager.conf',
  schedulerConf: '/etc/kubernetes/scheduler.conf',
  kubelet: '/var/lib/kubelet',
  kubeletConfig: '/var/lib/kubelet/config.yaml',
  kubeletFlags: '/var/lib/kubelet/kubeadm-flags.env',
  etcdData: '/var/lib/etcd',
  /** Backups of manifests, and what dry runs wrote. */
  temporary: '/etc/kubernetes/tmp',
  /** etcd's manifest during a reset: it names the data that is still to be deleted. */
  resetEtcd: '/etc/kubernetes/reset-etcd.yaml',
  /** There while an init or join is under way, or was ended in the middle. */
  progress: '/etc/kubernetes/tmp/kubeadm-progress.json',
  cni: '/etc/cni/net.d',
  /** What pkg/addons/pod-network writes there. Other files are those of other programs, such as Podman. */
  cniConfig: '/etc/cni/net.d/10-coxswain.conflist',
  /** What that configuration names: the bridge, and where addresses in use are noted. */
  bridge: 'cni0',
  podAddresses: '/run/cni-ipam',
  podLogs: '/var/log/pods',
} as const;

export const kubernetesVersion = 'v1.36.2';
/** deploy/build/build.mjs writes it into the bundle. Plain sources, as tests run them, have none. */
declare const coxswainRelease: string | undefined;
/**
 * Ends the tags of what kubeadm deploys: a node that has the image of one release would not fetch that of the next under
 * the same name. The images have their plain names too.
 */
const release = typeof coxswainRelease === 'undefined' ? '' : `-${coxswainRelease}`;
export const image = `docker.io/library/coxswain:1.36.0${release}`;
/** The same with a HAProxy in it. */
export const ingressImage = `docker.io/library/coxswain-ingress:1.36.0${release}`;
/** Our cluster DNS under the name of the CoreDNS that this Kubernetes version installs. */
export const dnsImage = `registry.k8s.io/coredns/coredns:v1.14.2${release}`;
export const pauseImage = 'registry.k8s.io/pause:3.10.1';
export const defaultNodeTokenGroup = 'system:bootstrappers:kubeadm:default-node-token';
export const adminGroup = 'kubeadm:cluster-admins';
export const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';
/** The user as whom the API server calls kubelets. */
export const kubeletClientUser = 'kube-apiserver-kubelet-client';
