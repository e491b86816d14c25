// Runs the commands with the real drivers, on a simulated host. The transcripts show what a driver asks of the host, the
// container engine and the nodes. Downloads and the contents of images are replaced.
import path from 'node:path';
import { replaceExports, simulatedHome, SimulatedHost } from '../../pkg/base/testing/simulated-host/simulated-host.ts';
import { testTranscripts, type TranscriptCommands } from '../../pkg/base/testing/simulated-host/transcripts.ts';
import type { ImageBuild } from '../../pkg/cluster/rootfs/build-images.ts';
import { installationMasks, installCoxswain } from './testing/installed-command.ts';
import type { SimulatedEngine } from './testing/simulated-engine.ts';
import type { SimulatedPrograms } from './testing/simulated-programs.ts';

const host = new SimulatedHost();
const { files, record } = host;
const nodeNames = ['m-k8s', 'm2-k8s', 'm3-k8s', 'w1-k8s', 'w2-k8s', 'kind-control-plane', 'kind-worker'];
let programs: SimulatedPrograms;
let engine: SimulatedEngine;

function recorded<Result>(name: string, result: Result): (...args: unknown[]) => Promise<Result> {
  return async (...args) => {
    const shown = args.flat().filter((value) => typeof value === 'string' || typeof value === 'boolean');
    record(`[images] ${name} ${shown.join(' ')}`);
    return result;
  };
}

function nodeImageBuilder(place: string) {
  return async (...args: unknown[]): Promise<boolean> => {
    const [build, load] = args.slice(-2) as [ImageBuild, (archive: Buffer[], detail: () => void) => Promise<void>];
    const { imageInputs, nodeImageName } = await import('../../pkg/cluster/drivers/docker/image-names.ts');
    record(`[images] build the node image ${place}`);
    await load([Buffer.from(nodeImageName(await imageInputs(build)))], () => undefined);
    return true;
  };
}

async function respondAsApiServer(method: string, url: string, body?: object): Promise<object> {
  if (method !== 'GET') record(`[api] ${method} ${url} ${JSON.stringify(body)}`);
  if (url !== '/api/v1/nodes') return { items: [] };
  const status = {
    conditions: [{ type: 'Ready', status: 'True' }],
    nodeInfo: { kubeletVersion: programs.kubeletVersion },
  };
  const taints = [{ key: 'node-role.kubernetes.io/control-plane' }];
  return { items: nodeNames.map((name) => ({ metadata: { name }, spec: name === 'm-k8s' ? { taints } : {}, status })) };
}

jest.doMock(
  'dockerode',
  () =>
    function () {
      return engine;
    },
);
jest.doMock('../../pkg/client/connect-client.ts', () => ({
  connectClient: () => ({
    raw: respondAsApiServer,
    list: async () => ({ items: [] }),
    patch: async () => ({}),
    watch: () => [],
    close: () => undefined,
  }),
}));
replaceExports('client/check-downgrade', { checkDowngrade: async () => record('[api] check the stored objects') });
replaceExports('cluster/local-ca', { installIngressCa: async () => undefined });
replaceExports('cluster/host/probe/probe-host', { probeHost: async (directory: string) => ({ directory }) });
// These look at the nodes at intervals, so their calls depend on the speed of the host.
replaceExports('cluster/readiness/component-failures', { canInspect: () => false });
// So does the number of keys that are ready in time.
replaceExports('cluster/modes/kubeadm/early-keys', { withEarlyKeys: (_: unknown, boot: () => unknown) => boot() });
replaceExports('cluster/drivers/docker/image-recipe', { buildNodeImage: nodeImageBuilder('on the host') });
replaceExports('cluster/drivers/docker/container-build', { buildInContainer: nodeImageBuilder('in a container') });
// A package that names its repository would pull the image instead.
replaceExports('cluster/drivers/docker/image-names', {
  nodeImageName: (inputs: string) => `localhost/coxswain:1-${inputs}`,
});
// The engine's service is another process, which test/e2e/builds runs.
replaceExports('cluster/builder/engine-client', {
  startEngineService: recorded('start the service of the build engine', undefined),
  stopIdleEngine: recorded('stop the build engine', true),
  withEngine: (_: unknown, bytesMax: number, work: (lease: object) => Promise<unknown>) =>
    work({ store: { directory: '/store' }, release: () => undefined }).finally(() =>
      record(`[images] trim the build cache to ${bytesMax} bytes`),
    ),
});
replaceExports('cluster/builder/registry-logins', {
  withLoginServer: (_directory: string, _sources: unknown, work: () => Promise<unknown>) => work(),
});
replaceExports('cluster/builder/engine/engine-blobs', {
  createEngineLayout: async () => undefined,
  engineBlobs: () => ({ image: () => ({ config: { digest: 'sha256:built' } }) }),
  loadEngineImages: (
    _: string,
    _store: unknown,
    images: readonly { name: string }[],
    load: (layout: string) => Promise<unknown>,
  ) => load(images.map(({ name }) => name).join()),
});
replaceExports('cluster/rootfs/build-images', {
  async buildImages({ stateDirectory }: ImageBuild) {
    const cache = `${stateDirectory}/cache`;
    record(`[images] build ${cache}`);
    for (const file of ['usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2', 'etc/hosts'])
      files.write(`${cache}/rootfs-1/${file}`, 'content');
    files.symlink('rootfs-1', `${cache}/rootfs`);
    files.write(`${cache}/layout/index.json`, '{"manifests": []}');
    return `${cache}/layout`;
  },
});
replaceExports('cluster/rootfs/build-rootfs', {
  fetchGroup: recorded('download', undefined),
  async addPackages(group: string, target: string) {
    const { extraCniPlugins } = await import('../../pkg/cluster/rootfs/unpack-packages.ts');
    record(`[images] unpack ${group} into ${target}`);
    for (const name of extraCniPlugins) files.write(`${target}/usr/lib/cni/${name}`);
  },
});
replaceExports('cluster/images/node-images/temporary-daemon', {
  withTemporaryDaemon: ({ command }: { readonly command: readonly string[] }, use: (run: unknown) => Promise<void>) =>
    recorded('start', '')(command).then(() => use(recorded('run', ''))),
});
jest.doMock('../../pkg/cluster/images/image-manager.ts', () => ({
  ImageManager: function ({
    nodes,
    hasStoppedNodes,
  }: {
    readonly nodes: readonly { hostname: string }[];
    readonly hasStoppedNodes: boolean;
  }) {
    const place = `on ${nodes.map(({ hostname }) => hostname).join()}${hasStoppedNodes ? ' but not all nodes' : ''}:`;
    const results = { settle: undefined, list: [], load: [], remove: [], tag: { name: 'tagged', replacedOn: [] } };
    return Object.fromEntries(
      Object.entries(results).map(([name, result]) => [name, recorded(`${place} ${name}`, result)]),
    );
  },
}));

/** Nodes boot and join concurrently. So the calls are grouped by their node, and come before the output. */
function inStableOrder(lines: readonly string[]): string[] {
  const group = (line: string): string => {
    if (!line.startsWith('[')) return 'z';
    if (/cp -al .*\/nodes\//.test(line)) return `copy ${line}`;
    if (/ token create|: load | files of \S+\/coxswain\/images/.test(line)) return 'overlapping';
    if (/^\[(api|images)\]|internal forward|\] (create|vagrant) /.test(line)) return '';
    return /\b[mw]\d?-k8s\b/.exec(line)?.[0] ?? '';
  };
  return lines.toSorted((a, b) => Number(group(a) > group(b)) - Number(group(a) < group(b)));
}

async function setUp(): Promise<TranscriptCommands> {
  host.boot(0);
  const run = await installCoxswain(host);
  for (const name of ['kubelet', 'kubectl']) files.write(`/opt/coxswain/dist/coxswain/${name}.cjs`);
  files.makeDirectory('/opt/coxswain/deploy/probe');
  files.write('.docker/run/docker.sock');
  programs = new (await import('./testing/simulated-programs.ts')).SimulatedPrograms(host);
  engine = new (await import('./testing/simulated-engine.ts')).SimulatedEngine(host, programs);
  host.program = (call) => programs.run(call);
  const { PortForwarder } = await import('../../pkg/cluster/drivers/docker/port-forwarder.ts');
  // The real method waits for a process that does not run here.
  PortForwarder.prototype.allowPorts = async (ports) => {
    if (ports.length > 0) record(`[host] docker-forward opens the loopback ports ${ports.join()}`);
  };
  let shownCalls = /./;
  const coxswain = async (args: readonly string[]): Promise<void> => {
    await run(args);
    // Only a slow host prints that it is waiting.
    const isShown = (line: string): boolean =>
      line.startsWith('[') ? shownCalls.test(line) : !line.includes('Waiting up to');
    host.lines = inStableOrder(host.lines).filter(isShown);
  };
  return {
    coxswain,
    docker: (args) => coxswain(['kind', '__docker', '/usr/bin/docker', ...args]),
    'show-calls': ([pattern = '.']) => (shownCalls = new RegExp(pattern)),
    'show-wrappers': ([mode]) => (programs.showsWholeCalls = mode === 'on'),
    reply: ([part = '', code, stdout = '']) => programs.replies.set(part, { code: Number(code), stdout }),
    'hide-calls': () => (shownCalls = /^$/),
    'clear-replies': () => programs.replies.clear(),
    kill: ([pid]) => programs.kernel.kill(Number(pid)),
    frozen: () => [...files.contents('/sys/fs/cgroup')].forEach(([file, text]) => text === '1' && record(file)),
    'engine-fails': ([call = '', message = '']) => engine.failures.set(call, message),
    'engine-facts': ([facts = '']) => (engine.facts = JSON.parse(facts) as object),
    'engine-container': ([config = '']) => engine.createContainer(JSON.parse(config) as object),
    'engine-prune': () => engine.images.clear(),
  };
}

testTranscripts(path.join(__dirname, 'testdata/drivers'), {
  host,
  setUp,
  variables: { $STATE: `${simulatedHome}/.local/state/coxswain/clusters/default` },
  masks: [
    ...installationMasks,
    ['$CLUSTERS/default', '$STATE'],
    [/\S+ld-linux\S+ --library-path \S+ \S+\/usr\/bin\//g, ''],
    [/(?<=coxswain-lab\.)\w+/g, 'ID'],
    [/image-change-[\w-]+/g, 'WORK'],
    [/(?<![0-9a-f])[0-9a-f]{12,}\b/g, 'HASH'],
    [/(?<=#token=)\S+|(?<=token: )\S+/g, 'TOKEN'],
    [/[\d.]+ MB, cluster paused for \d+ ms/g, 'N MB, cluster paused for N ms'],
  ],
});
