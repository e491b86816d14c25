import { defaultGitVersion, defaultKubernetesVersion, versionRangeText } from '../../pkg/base/kubernetes-version.ts';
import { loggingRows } from '../../pkg/base/flags/logging-flags.ts';
import type { OptionTable } from '../../pkg/base/options.ts';

/**
 * The flags are upstream's unless their description says otherwise. Settings that KubeletConfiguration supports should
 * be made there.
 */
export const kubeletOptions: OptionTable = {
  name: 'kubelet',
  version: `Kubernetes ${defaultGitVersion}`,
  description: 'Run the pods of one node: those assigned by the API server, and static pods from a local directory.',
  rows: [
    {
      name: 'config',
      type: 'string',
      default: '',
      description: 'KubeletConfiguration file (kubelet.config.k8s.io/v1beta1).',
    },
    {
      name: 'config-dir',
      type: 'string',
      default: '',
      description: 'Directory of drop-in .conf files that override --config, applied in alphabetical order.',
    },
    {
      name: 'kubeconfig',
      type: 'string',
      default: '',
      description: 'Path to the kubeconfig for the API server. Without it, only static pods run.',
    },
    {
      name: 'bootstrap-kubeconfig',
      type: 'string',
      default: '',
      description:
        'Kubeconfig with a token, used to request a client certificate when --kubeconfig does not exist yet.',
    },
    {
      name: 'cert-dir',
      type: 'string',
      default: '/var/lib/kubelet/pki',
      description: "Directory of the node's certificates.",
    },
    {
      name: 'root-dir',
      type: 'string',
      default: '/var/lib/kubelet',
      description: 'Directory of pods and their volumes.',
    },
    {
      name: 'container-runtime-endpoint',
      type: 'string',
      default: '',
      description: 'Unix socket of the container runtime (CRI runtime.v1).',
    },
    {
      name: 'image-service-endpoint',
      type: 'string',
      default: '',
      description: 'Must be equal to --container-runtime-endpoint if set.',
    },
    {
      name: 'hostname-override',
      type: 'string',
      default: '',
      description: 'Name of the node. Defaults to the hostname.',
    },
    {
      name: 'node-ip',
      type: 'list',
      description: 'IP address of the node, optionally followed by one of the other IP family.',
    },
    { name: 'node-labels', type: 'map', description: 'Labels to add when registering the node.' },
    {
      name: 'register-with-taints',
      type: 'list',
      description: 'Taints to add when registering a new node, as key=value:Effect.',
    },
    { name: 'register-node', type: 'bool', default: 'true', description: 'Register the node with the API server.' },
    { name: 'pod-manifest-path', type: 'string', default: '', description: 'Directory of static pod manifests.' },
    {
      name: 'pod-infra-container-image',
      type: 'string',
      default: '',
      description: 'The container runtime determines the sandbox image.',
      ignored: true,
    },
    {
      name: 'machine-cpus',
      type: 'string',
      default: '',
      description: 'Coxswain only: CPU capacity of the node, as a quantity, if it may use only part of the host.',
    },
    {
      name: 'machine-memory',
      type: 'string',
      default: '',
      description: 'Coxswain only: memory capacity of the node, as a quantity, if it may use only part of the host.',
    },
    {
      name: 'image-credential-provider-config',
      type: 'string',
      default: '',
      description: 'Path to a CredentialProviderConfig file, or a directory of them.',
    },
    {
      name: 'image-credential-provider-bin-dir',
      type: 'string',
      default: '',
      description: 'Directory of the credential provider binaries.',
    },
    { name: 'address', type: 'string', default: '', description: 'Address to listen on.' },
    { name: 'port', type: 'string', default: '', description: 'Port to listen on.' },
    {
      name: 'read-only-port',
      type: 'string',
      default: '',
      description: 'Read-only port for health, pods and metrics, without authentication; 0 disables it.',
    },
    {
      name: 'healthz-port',
      type: 'string',
      default: '',
      description: 'Port of the local health check; 0 disables it.',
    },
    { name: 'healthz-bind-address', type: 'string', default: '', description: 'Address of the local health check.' },
    {
      name: 'client-ca-file',
      type: 'string',
      default: '',
      description: 'CA bundle for verifying client certificates.',
    },
    { name: 'authorization-mode', type: 'string', default: '', description: 'AlwaysAllow or Webhook.' },
    {
      name: 'authentication-token-webhook',
      type: 'bool',
      description: 'Verify bearer tokens with the API server.',
    },
    {
      name: 'anonymous-auth',
      type: 'bool',
      description: 'Treat requests without credentials as system:anonymous instead of rejecting them.',
    },
    { name: 'cluster-dns', type: 'list', description: 'DNS servers for pods with dnsPolicy ClusterFirst.' },
    { name: 'cluster-domain', type: 'string', default: '', description: 'DNS domain of the cluster.' },
    { name: 'resolv-conf', type: 'string', default: '', description: "The node's resolver configuration." },
    { name: 'max-pods', type: 'string', default: '', description: 'Maximum number of pods on the node.' },
    {
      name: 'cgroup-driver',
      type: 'string',
      default: '',
      description: 'cgroupfs or systemd, for a runtime that does not report which one it uses.',
    },
    {
      name: 'allowed-unsafe-sysctls',
      type: 'list',
      description: 'Unsafe sysctls that pods may set; a name may end in *.',
    },
    {
      name: 'provider-id',
      type: 'string',
      default: '',
      description: 'Unique identifier of the node at its cloud provider.',
    },
    {
      name: 'rotate-certificates',
      type: 'bool',
      description: 'Request a new client certificate before the current one expires.',
    },
    {
      name: 'cgroups-per-qos',
      type: 'bool',
      description: 'Create cgroups for pods. Without them, no limit is enforced.',
    },
    {
      name: 'enforce-node-allocatable',
      type: 'list',
      description: 'Enforce node allocatable limits: pods or none.',
    },
    {
      name: 'feature-gates',
      type: 'map',
      description: 'Feature gates, as NAME=true|false. A gate that the kubelet does not check causes a warning.',
    },
    {
      name: 'emulated-version',
      type: 'list',
      description: `Coxswain only: Kubernetes version to run as, ${versionRangeText}. Defaults to ${defaultKubernetesVersion}.`,
    },
    { name: 'fail-swap-on', type: 'bool', description: 'Fail to start if swap is enabled on the node.' },
    {
      name: 'fail-cgroupv1',
      type: 'bool',
      default: 'false',
      description: 'Both cgroup versions are supported.',
      ignored: true,
    },
    {
      name: 'cloud-provider',
      type: 'string',
      default: '',
      description: 'Set to external if a cloud controller manager initializes the node and sets its addresses.',
    },
    { name: 'v', type: 'int', default: '0', short: 'v', description: 'Log verbosity; 4 or more logs every decision.' },
    ...loggingRows,
  ],
};
