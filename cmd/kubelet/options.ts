import type { CommandOptions } from '../../pkg/base/options.ts';
import { kubeletVersion } from '../../pkg/kubelet/host/host-info.ts';

/**
 * The flags are upstream's unless their description says otherwise. Settings that KubeletConfiguration supports should
 * be made there.
 */
export const kubeletOptions: CommandOptions = {
  name: 'kubelet',
  version: `Kubernetes ${kubeletVersion}`,
  prose: 'Runs the pods of one node: those assigned by the API server, and static pods from a local directory.',
  rows: [
    {
      name: 'config',
      type: 'string',
      default: '',
      prose: 'KubeletConfiguration file (kubelet.config.k8s.io/v1beta1).',
    },
    {
      name: 'config-dir',
      type: 'string',
      default: '',
      prose: 'Folder of files that end in .conf, whose fields replace those of --config, in the order of their names.',
    },
    {
      name: 'kubeconfig',
      type: 'string',
      default: '',
      prose: 'Kubeconfig for the API server; without it only static pods run.',
    },
    {
      name: 'bootstrap-kubeconfig',
      type: 'string',
      default: '',
      prose: 'Kubeconfig with a token, used to request a client certificate when --kubeconfig does not exist yet.',
    },
    {
      name: 'cert-dir',
      type: 'string',
      default: '/var/lib/kubelet/pki',
      prose: "Directory of the node's certificates.",
    },
    { name: 'root-dir', type: 'string', default: '/var/lib/kubelet', prose: 'Directory of pods and their volumes.' },
    {
      name: 'container-runtime-endpoint',
      type: 'string',
      default: '',
      prose: 'Unix socket of the container runtime (CRI runtime.v1).',
    },
    {
      name: 'image-service-endpoint',
      type: 'string',
      default: '',
      prose: 'Must be equal to --container-runtime-endpoint if set.',
    },
    {
      name: 'hostname-override',
      type: 'string',
      default: '',
      prose: 'Name of the node; default: the host name.',
    },
    { name: 'node-ip', type: 'list', prose: 'Address of the node; optionally a second one of the other IP family.' },
    { name: 'node-labels', type: 'map', prose: 'Labels with which the node registers.' },
    { name: 'register-with-taints', type: 'list', prose: 'Taints with which a new node registers: key=value:Effect.' },
    { name: 'register-node', type: 'bool', default: 'true', prose: 'Register the node with the API server.' },
    { name: 'pod-manifest-path', type: 'string', default: '', prose: 'Directory of static pod manifests.' },
    {
      name: 'pod-infra-container-image',
      type: 'string',
      default: '',
      prose: 'The container runtime determines the sandbox image.',
      ignored: true,
    },
    {
      name: 'machine-cpus',
      type: 'string',
      default: '',
      prose: 'Not in upstream: number of CPUs of the node, as a quantity, when it may use only a part of the machine.',
    },
    {
      name: 'machine-memory',
      type: 'string',
      default: '',
      prose: 'Not in upstream: memory of the node, as a quantity, when it may use only a part of the machine.',
    },
    {
      name: 'image-credential-provider-config',
      type: 'string',
      default: '',
      prose: 'CredentialProviderConfig, or a folder of them: programs that give credentials for registries.',
    },
    {
      name: 'image-credential-provider-bin-dir',
      type: 'string',
      default: '',
      prose: 'Folder of these programs.',
    },
    { name: 'address', type: 'string', default: '', prose: 'Address to listen on.' },
    { name: 'port', type: 'string', default: '', prose: 'Port to listen on.' },
    {
      name: 'read-only-port',
      type: 'string',
      default: '',
      prose: 'Port of health, pods and metrics for all clients, without authentication; 0 disables it.',
    },
    { name: 'healthz-port', type: 'string', default: '', prose: 'Port of the local health check; 0 disables it.' },
    { name: 'healthz-bind-address', type: 'string', default: '', prose: 'Address of the local health check.' },
    {
      name: 'client-ca-file',
      type: 'string',
      default: '',
      prose: 'Certificate authorities that client certificates are verified with.',
    },
    { name: 'authorization-mode', type: 'string', default: '', prose: 'AlwaysAllow or Webhook.' },
    {
      name: 'authentication-token-webhook',
      type: 'bool',
      prose: 'Verify bearer tokens with the API server.',
    },
    {
      name: 'anonymous-auth',
      type: 'bool',
      prose: 'Treat requests without credentials as system:anonymous instead of rejecting them.',
    },
    { name: 'cluster-dns', type: 'list', prose: 'DNS servers for pods with dnsPolicy ClusterFirst.' },
    { name: 'cluster-domain', type: 'string', default: '', prose: 'DNS domain of the cluster.' },
    { name: 'resolv-conf', type: 'string', default: '', prose: "The node's resolver configuration." },
    { name: 'max-pods', type: 'string', default: '', prose: 'Maximum number of pods on the node.' },
    {
      name: 'cgroup-driver',
      type: 'string',
      default: '',
      prose: 'cgroupfs or systemd, for a runtime that does not report which one it uses.',
    },
    {
      name: 'allowed-unsafe-sysctls',
      type: 'list',
      prose: 'Unsafe sysctls that pods may set; a name may end in *.',
    },
    { name: 'provider-id', type: 'string', default: '', prose: 'Id of the machine at its cloud provider.' },
    {
      name: 'rotate-certificates',
      type: 'bool',
      prose: 'Request a new client certificate before the current one expires.',
    },
    { name: 'cgroups-per-qos', type: 'bool', prose: 'Create cgroups for pods. Without them, no limit is enforced.' },
    {
      name: 'enforce-node-allocatable',
      type: 'list',
      prose: 'Limit all pods together to what is allocatable: pods or none.',
    },
    { name: 'feature-gates', type: 'map', prose: 'Set feature gates. Only KubeletInUserNamespace has an effect.' },
    { name: 'fail-swap-on', type: 'bool', prose: 'Whether a machine with swap is refused.' },
    {
      name: 'fail-cgroupv1',
      type: 'bool',
      default: 'false',
      prose: 'Both cgroup versions are supported.',
      ignored: true,
    },
    { name: 'cloud-provider', type: 'string', default: '', prose: 'Cloud controllers run elsewhere.', ignored: true },
    { name: 'v', type: 'int', default: '0', prose: 'Log verbosity; 4 or more logs every decision.' },
  ],
};
