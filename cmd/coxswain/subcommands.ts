/** The user-facing subcommands that are not part of cmd/cli. */
export const tools = {
  kubectl: 'Run the built-in kubectl',
  kind: "Run kind's commands, for projects that use kind",
  diagnose: 'Explain why workloads do not work, in any cluster',
  'what-if': 'Predict the effect of a drain, a resize or an upgrade',
  'check-operator': 'Find bugs in an operator by injecting faults',
  playground: 'Serve a simulated cluster that runs in your browser',
  'control-plane': 'Run a control plane, with optional simulated nodes, for tests',
  'envtest-assets': 'Provide the binaries for envtest, to test Go operators (KUBEBUILDER_ASSETS)',
} as const;

/** The components and tools that run on nodes. */
export const components = {
  etcd: 'Run the replicated key-value store',
  etcdctl: 'Read, write and back up etcd',
  etcdutl: 'Inspect and restore etcd snapshots offline',
  'kube-apiserver': 'Serve the Kubernetes API',
  'kube-controller-manager': 'Run the controllers',
  'cloud-controller-manager': "Run the cloud provider's controllers separately from kube-controller-manager",
  'kube-scheduler': 'Assign pods to nodes',
  kubelet: 'Run the pods of a node',
  'cri-docker': 'Serve the Container Runtime Interface with a Docker Engine',
  'kube-proxy': 'Route Service traffic on a node',
  'node-network': 'Configure pod addresses and routes on a node',
  'cluster-dns': 'Resolve the names of Services and pods',
  'metrics-server': 'Serve resource metrics for kubectl top and autoscalers',
  'ingress-controller': 'Serve Ingresses and Gateways through HAProxy',
  'local-path-provisioner': "Provision the volumes of a kind cluster's StorageClasses",
  vpa: 'Recommend and apply resource requests for VerticalPodAutoscalers',
  kubeadm: 'Initialize, join, upgrade and reset nodes',
  crictl: "Inspect a node's container runtime",
  'single-node': 'Run a node of a quick cluster in one process',
} as const;
