import { runProgram } from './run-program.ts';

interface Program {
  readonly prose: string;
  readonly load: () => Promise<{ readonly main: (argv: readonly string[]) => Promise<void> }>;
}

/** All programs of the cluster and its tools. Each is loaded only when it is started. */
const programs: Readonly<Record<string, Program>> = {
  etcd: { prose: 'the replicated store', load: () => import('../etcd/main.ts') },
  etcdctl: { prose: 'read, write and back up etcd', load: () => import('../etcdctl/main.ts') },
  etcdutl: { prose: 'offline snapshot and data tools for the store', load: () => import('../etcdutl/main.ts') },
  'kube-apiserver': { prose: 'serves the Kubernetes API', load: () => import('../kube-apiserver/main.ts') },
  'kube-controller-manager': {
    prose: 'runs the control loops',
    load: () => import('../kube-controller-manager/main.ts'),
  },
  'cloud-controller-manager': {
    prose: 'runs the loops of a cloud provider, when kube-controller-manager does not',
    load: () => import('../cloud-controller-manager/main.ts'),
  },
  'kube-scheduler': { prose: 'assigns pods to nodes', load: () => import('../kube-scheduler/main.ts') },
  kubelet: { prose: 'runs the pods of one node', load: () => import('../kubelet/main.ts') },
  'cri-docker': {
    prose: 'serves the container runtime interface with a Docker Engine',
    load: () => import('../cri-docker/main.ts'),
  },
  'kube-proxy': { prose: 'routes Service traffic on one node', load: () => import('../kube-proxy/main.ts') },
  'node-network': {
    prose: 'configures pod addresses and routes on one node',
    load: () => import('../node-network/main.ts'),
  },
  'cluster-dns': { prose: 'names of Services and pods', load: () => import('../cluster-dns/main.ts') },
  'metrics-server': {
    prose: 'what nodes and pods use, for kubectl top and autoscalers',
    load: () => import('../metrics-server/main.ts'),
  },
  'ingress-controller': {
    prose: 'serves Ingresses and Gateways by a proxy beside it',
    load: () => import('../ingress-controller/main.ts'),
  },
  vpa: {
    prose: 'recommends and applies requests of pods: VerticalPodAutoscalers',
    load: () => import('../vpa/main.ts'),
  },
  kubeadm: {
    prose: 'makes, joins, upgrades and resets the machines of a cluster',
    load: () => import('../kubeadm/main.ts'),
  },
  'all-in-one': {
    prose: 'several programs of the control plane in one process',
    load: () => import('../all-in-one/main.ts'),
  },
  'single-node': {
    prose: 'a cluster of one node in one process, for tests',
    load: () => import('../single-node/main.ts'),
  },
  'control-plane': {
    prose: 'a control plane without machines in one process, for tests in any language',
    load: () => import('../control-plane/main.ts'),
  },
  'envtest-assets': {
    prose: 'the programs that the tests of Go operators start (KUBEBUILDER_ASSETS)',
    load: () => import('../envtest-assets/main.ts'),
  },
  kubectl: {
    prose: 'asks and changes a cluster: the commands of kubectl',
    load: () => import('../kubectl/main.ts'),
  },
  'what-if': {
    prose: 'tells what a drain, a new size or an upgrade would do to a cluster, without doing it',
    load: () => import('../what-if/main.ts'),
  },
  crictl: { prose: "asks a machine's container runtime", load: () => import('../crictl/main.ts') },
  page: { prose: 'shows any cluster, or a recording of one, in a browser', load: () => import('../page/main.ts') },
  play: { prose: 'a cluster in the browser alone, to try things on', load: () => import('../play/main.ts') },
  cluster: { prose: 'up, down, status and demo of a whole cluster', load: () => import('../cluster/main.ts') },
};

function usage(): string {
  const lines = Object.entries(programs).map(([name, { prose }]) => `  ${name.padEnd(26)}${prose}`);
  return `usage: coxswain PROGRAM [flags]\n\n${lines.join('\n')}\n\ncoxswain PROGRAM --help lists its flags.\n`;
}

async function run(): Promise<void> {
  const [name = '', ...argv] = process.argv.slice(2);
  const program = Object.hasOwn(programs, name) ? programs[name] : undefined;
  if (program === undefined) {
    const asked = name === '' || name === '--help' || name === 'help';
    (asked && name !== '' ? process.stdout : process.stderr).write(
      asked ? usage() : `coxswain: unknown program "${name}"\n\n${usage()}`,
    );
    process.exitCode = asked && name !== '' ? 0 : 2;
    return;
  }
  const { main } = await program.load();
  await main(argv);
}

runProgram(process.argv[2] ?? 'coxswain', run);
