// Gives each way of creating a cluster the same requests, and expects the same results.
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { replaceExports, SimulatedHost } from '../../pkg/base/testing/simulated-host/simulated-host.ts';
import type { ClusterSpec } from '../../pkg/cluster/model/settings/cluster-spec.ts';
import type { BackendContext } from '../../pkg/cluster/drivers/backend.ts';
import type { ClusterOptions } from '../../pkg/libraries/start-cluster/library.ts';
import { installCoxswain } from './testing/installed-command.ts';
import type { RecordingBackends } from './testing/recording-backend.ts';

/** One request, in the words of each front end. */
interface Request {
  readonly flags?: readonly string[];
  readonly options?: ClusterOptions;
  readonly kindFile?: object;
  /** Null if Make has no variable for the setting. */
  readonly variables?: readonly string[] | null;
  readonly from?: string;
  readonly brokenDrivers?: readonly string[];
}

const repository = path.join(__dirname, '../..');
// The simulated host replaces these.
const { execPath } = process;
const realEnv = { ...process.env, MAKEFLAGS: '' };

const host = new SimulatedHost();
let coxswain: (args: readonly string[]) => Promise<void>;
let backends: RecordingBackends;
let brokenDrivers: readonly string[];
let openedSpec: ClusterSpec | undefined;

const checksOf = (driver: string) => async () => [
  { name: 'cgroups', status: brokenDrivers.includes(driver) ? 'failed' : 'ok', detail: 'as found', fix: 'repair' },
];
replaceExports('cluster/host/namespace-checks', { namespaceHostChecks: checksOf('namespaces') });
replaceExports('cluster/drivers/docker/host-checks', { dockerChecks: checksOf('docker') });
replaceExports('cluster/drivers/drivers', {
  async openBackend(context: BackendContext) {
    openedSpec = context.spec;
    return backends.open(context);
  },
});
replaceExports('cluster/saved/open-cluster', {
  readManifest: async (file: string) => JSON.parse(host.files.read(file)) as unknown,
});
replaceExports('cluster/local-ca', { installIngressCa: async () => undefined });
replaceExports('cluster/temporary/reaper', { startReaper: async () => () => undefined });

const fromFlag = ({ from }: Request): readonly string[] => (from === undefined ? [] : [`--from=${from}`]);

function writeKindFile({ kindFile }: Request): string {
  host.files.write('kind.yaml', JSON.stringify({ kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', ...kindFile }));
  return 'kind.yaml';
}

function wordsOfMake({ variables, from }: Request): readonly string[] {
  const targets = ['--old-file=check-host', '--old-file=dist/coxswain.cjs', 'up'];
  const args = ['--dry-run', '--silent', ...targets, ...(variables ?? []), `FROM=${from ?? ''}`];
  const line = execFileSync('make', args, { cwd: repository, env: realEnv, encoding: 'utf8' });
  return line.replaceAll("'", '').trim().split(/\s+/).slice(2);
}

function wordsOfAction(config: string): readonly string[] {
  const module = JSON.stringify(pathToFileURL(path.join(repository, 'deploy/action/kind-arguments.mjs')));
  const script = `import(${module}).then(({ createCommand }) => console.log(createCommand('kind').join(' ')))`;
  const env = { ...realEnv, INPUT_CONFIG: config };
  return execFileSync(execPath, ['--eval', script], { env, encoding: 'utf8' }).trim().split(' ');
}

function startInLibrary({ options, from }: Request, temporary: boolean): Promise<void> {
  return host.run(async () => {
    const { startCluster } = await import('../../pkg/libraries/start-cluster/start-cluster.ts');
    await startCluster({ ...options, ...(from !== undefined && { from }), temporary });
  });
}

const frontEnds: Readonly<Record<string, (request: Request) => Promise<void>>> = {
  'create NAME': (request) => coxswain(['create', 'dev', ...(request.flags ?? []), ...fromFlag(request)]),
  'create --state-dir': (request) =>
    coxswain(['create', '--state-dir=dev', ...(request.flags ?? []), ...fromFlag(request)]),
  kind: (request) =>
    coxswain(['kind', 'create', 'cluster', `--config=${writeKindFile(request)}`, ...fromFlag(request)]),
  'the Action': (request) => coxswain([...wordsOfAction(writeKindFile(request)), ...fromFlag(request)]),
  'make up': (request) => coxswain(wordsOfMake(request)),
  'startCluster()': (request) => startInLibrary(request, true),
  'startCluster({ temporary: false })': (request) => startInLibrary(request, false),
};

const podRange = (range: string): Request => ({
  flags: [`--pod-network-cidr=${range}`],
  options: { podNetworkCidr: range },
  kindFile: { networking: { podSubnet: range } },
  variables: [`POD_NETWORK_CIDR=${range}`],
});
const apiPort = (port: number): Request => ({
  flags: [`--api-port=${port}`],
  options: { apiPort: port },
  kindFile: { networking: { apiServerPort: port } },
  variables: [`PORT=${port}`],
});
const gate = (name: string, isOn = true): Request => ({
  flags: [`--feature-gates=${name}=${isOn}`],
  options: { featureGates: { [name]: isOn } },
  kindFile: { featureGates: { [name]: isOn } },
  variables: null,
});
const oneWorker: Request = {
  flags: ['--workers=1', '--kubernetes-version=1.37'],
  options: { workers: 1, kubernetesVersion: '1.37' },
  kindFile: { nodes: ['control-plane', 'worker'].map((role) => ({ role, image: 'kindest/node:v1.37.0' })) },
  variables: ['WORKERS=1', 'KUBERNETES_VERSION=1.37'],
};

const validRequests: readonly (readonly [string, Request, ClusterSpec])[] = [
  ['nodes and a version', oneWorker, { workers: 1, kubernetesVersion: '1.37', driver: 'namespaces' }],
  ['a port', apiPort(7443), { apiPort: 7443 }],
  ['a pod range', podRange('10.32.0.0/16'), { podNetworkCidr: '10.32.0.0/16' }],
  ['a gate', gate('ImageVolume'), { featureGates: { ImageVolume: true } }],
  ['a snapshot', { from: 'saved.tar' }, { kubernetesVersion: '1.37', workers: 0 }],
  ['a host that has only Docker', { brokenDrivers: ['namespaces'] }, { driver: 'docker' }],
];

const invalidRequests: readonly (readonly [string, Request, string])[] = [
  ['an impossible port', apiPort(70_000), '65535'],
  ['a pod range among the Services', podRange('10.96.0.0/16'), 'overlap'],
  ['an unknown gate', gate('Typo'), 'unrecognized feature gate: Typo'],
  ['a gate without effect', gate('QOSReserved'), 'QOSReserved=true is not supported'],
  ['a gate of an earlier version', gate('WindowsHostNetwork', false), 'select Kubernetes 1.3'],
  ['a missing snapshot', { from: 'missing.tar' }, 'missing.tar'],
  [
    'a saved cluster with a pod range',
    { ...podRange('10.32.0.0/16'), from: 'saved.tar' },
    'the saved cluster determines',
  ],
  ['a saved cluster with a gate', { ...gate('ImageVolume'), from: 'saved.tar' }, 'the saved cluster determines'],
  ['a host without a driver', { brokenDrivers: ['namespaces', 'docker'] }, 'no driver can create this cluster'],
];

beforeEach(async () => {
  host.boot(1000);
  coxswain = await installCoxswain(host);
  backends = new (await import('./testing/recording-backend.ts')).RecordingBackends(host);
  const nodes = [{ name: 'm-k8s', hostname: 'kind-control-plane', ip: '192.168.1.10' }];
  host.files.write('saved.tar', JSON.stringify({ nodes, kubernetesVersion: '1.37' }));
  host.lines = [];
  jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
});

describe.each(Object.entries(frontEnds))('%s', (name, create) => {
  const canExpress = ([, request]: readonly [string, Request, unknown]): boolean =>
    name !== 'make up' || request.variables !== null;

  async function outputOf(request: Request): Promise<string> {
    brokenDrivers = request.brokenDrivers ?? [];
    openedSpec = undefined;
    await create(request);
    return host.lines.join('\n');
  }

  test.each(validRequests.filter(canExpress))('accepts %s', async (_, request, settings) => {
    const output = await outputOf(request);
    expect(output).not.toMatch(/^(exit|throws) /m);
    expect(output).toMatch(/\] (create|restore) /);
    expect(openedSpec).toMatchObject(settings);
  });

  test.each(invalidRequests.filter(canExpress))('rejects %s', async (_, request, message) => {
    const output = await outputOf(request);
    expect(output).toContain(message);
    expect(output).toMatch(/^(exit|throws) /m);
    expect(output).not.toMatch(/\] (create|restore) /);
  });
});
