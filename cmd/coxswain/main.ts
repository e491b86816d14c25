import { withEntryPoint } from '../cli/command-names.ts';
import type { components, tools } from './subcommands.ts';
import { runProgram } from './run-program.ts';

type EntryPoint =
  Exclude<keyof typeof components | keyof typeof tools, 'kind'> | 'cli' | 'internal' | 'dashboard-server' | NodeTool;
/** These work only through their start scripts on a node, so the help does not list them. */
type NodeTool = 'systemctl' | 'journalctl';
type Load = () => Promise<{ readonly main: (argv: readonly string[]) => Promise<void> }>;

/** Each subcommand is loaded only when it is started. */
const programs: Readonly<Record<EntryPoint, Load>> = {
  etcd: () => import('../etcd/main.ts'),
  etcdctl: () => import('../etcdctl/main.ts'),
  etcdutl: () => import('../etcdutl/main.ts'),
  'kube-apiserver': () => import('../kube-apiserver/main.ts'),
  'kube-controller-manager': () => import('../kube-controller-manager/main.ts'),
  'cloud-controller-manager': () => import('../cloud-controller-manager/main.ts'),
  'kube-scheduler': () => import('../kube-scheduler/main.ts'),
  kubelet: () => import('../kubelet/main.ts'),
  'cri-docker': () => import('../cri-docker/main.ts'),
  'kube-proxy': () => import('../kube-proxy/main.ts'),
  'node-network': () => import('../node-network/main.ts'),
  'cluster-dns': () => import('../cluster-dns/main.ts'),
  'metrics-server': () => import('../metrics-server/main.ts'),
  'ingress-controller': () => import('../ingress-controller/main.ts'),
  'local-path-provisioner': () => import('../local-path-provisioner/main.ts'),
  vpa: () => import('../vpa/main.ts'),
  kubeadm: () => import('../kubeadm/main.ts'),
  'single-node': () => import('../single-node/main.ts'),
  'control-plane': () => import('../control-plane/main.ts'),
  'envtest-assets': () => import('../envtest-assets/main.ts'),
  kubectl: () => import('../kubectl/main.ts'),
  diagnose: () => import('../diagnose/main.ts'),
  'what-if': () => import('../what-if/main.ts'),
  'check-operator': () => import('../check-operator/main.ts'),
  crictl: () => import('../crictl/main.ts'),
  systemctl: () => import('../systemctl/main.ts'),
  journalctl: () => import('../journalctl/main.ts'),
  'dashboard-server': () => import('../dashboard-server/main.ts'),
  playground: () => import('../playground/main.ts'),
  internal: () => import('../internal/main.ts'),
  cli: () => import('../cli/main.ts'),
};

/** Commands of kind, k3d, minikube and the Makefile that have another name in Coxswain. */
const otherNames: Readonly<Record<string, string>> = {
  up: 'create',
  down: 'delete',
  get: 'list',
  ls: 'list',
  rm: 'delete',
  export: 'logs',
  images: 'image list',
  ssh: 'shell',
  exec: 'shell',
};

const [name = '', ...argv] = withEntryPoint(process.argv.slice(2));

runProgram(name === 'cli' ? 'coxswain' : name, async () => {
  if (Object.hasOwn(programs, name)) return (await programs[name as EntryPoint]()).main(argv);
  const hint = Object.hasOwn(otherNames, name) ? `Did you mean "coxswain ${otherNames[name]}"? ` : '';
  const { otherToolsHint } = await import('../cli/other-tools.ts');
  process.stderr.write(`coxswain: unknown command "${name}"${otherToolsHint(name)}\n${hint}See "coxswain --help".\n`);
  process.exitCode = 2;
});
