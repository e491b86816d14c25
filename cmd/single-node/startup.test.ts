// Starts a node of a quick cluster whose components are replaced. The transcripts show the steps and their order.
import path from 'node:path';
import { silentLogger } from '../../pkg/base/log.ts';
import { partRecorder } from '../../pkg/base/testing/simulated-host/recording-parts.ts';
import { replaceExports, SimulatedHost } from '../../pkg/base/testing/simulated-host/simulated-host.ts';
import { testTranscripts, type TranscriptCommands } from '../../pkg/base/testing/simulated-host/transcripts.ts';

const host = new SimulatedHost();
const { recordingPart, replaceParts } = partRecorder(host);
const askedFor = new Set<string>();
let stopping = new AbortController();
let handlers: Promise<{ parts: { save: (file: string) => unknown } }>;

function asyncPart(name: string, members?: object): (...args: unknown[]) => Promise<object> {
  return async (...args) => recordingPart(name, members)(...args);
}

function partWithoutFindings(name: string): (...args: unknown[]) => Promise<readonly string[]> {
  return (...args) => asyncPart(name)(...args).then(() => []);
}

/** Everything that the node waits for is ready when it is asked for again. */
function isReady(url: string): boolean {
  const wasAskedFor = askedFor.has(url);
  askedFor.add(url);
  if (wasAskedFor) host.record(`waited for ${url}`);
  return wasAskedFor;
}

async function raw(method: string, url: string): Promise<void> {
  host.record(`${method} ${url}`);
}

async function watchUntil(
  _client: unknown,
  { plural }: { readonly plural: string },
  key: object,
  condition: (object: object) => boolean,
): Promise<void> {
  const withReady = (status: string): object => ({
    status: {
      conditions: [
        { type: 'DiskPressure', status: 'True' },
        { type: 'Ready', status },
      ],
    },
  });
  const state = condition(withReady('False')) ? 'present' : 'ready';
  if (condition(withReady('True'))) host.record(`waited until ${plural} ${Object.values(key).join('/')} is ${state}`);
}

async function sendRequest(url: string): Promise<object> {
  if (!isReady(url)) return { status: 503 };
  // This is the last thing that a node waits for. It then finishes starting, and shuts down.
  stopping.abort();
  return { status: 200 };
}

const saved = { file: 'saved file', snapshot: 'saved objects', expected: 'saved workloads' };
const savedKeys = { authority: 'saved CA', serviceAccountKeyPem: 'saved token key' };
const logger = { ...silentLogger, info: (_: object, text: string) => host.record(text), child: (): object => logger };

replaceParts({
  'base/main': { runMain: (_: unknown, main: (signal: AbortSignal) => Promise<void>) => main(stopping.signal) },
  'base/create-logger': { createLogger: () => logger },
  'base/memory/process-memory': { processMemoryPressure: () => undefined },
  'base/http/can-connect': { canConnect: async (address: object) => isReady(Object.values(address).join(':')) },
  'apiserver/storage/data-version': { versionOfSnapshot: () => '1.34' },
  'client/connect-client': { connectClient: () => ({ raw, close: recordingPart('close the client') }) },
  'client/watch-until': { watchUntil },
  'kubeadm/connections/send-request': { sendRequest },
  'libraries/embedded/admin-certificate': { adminCertificateOf: () => ({ prepare: () => Promise.resolve() }) },
  'libraries/embedded/control-plane': {
    startControlPlane(options: object, extensions: { onStarted: (internals: object) => void }) {
      extensions.onStarted({});
      const controlPlane = {
        url: 'https://api.example:6443',
        kubeconfig: "the administrator's kubeconfig",
        stop: asyncPart('stop the control plane'),
      };
      return asyncPart('startControlPlane', controlPlane)(options, extensions);
    },
  },
  'libraries/embedded/identity': {
    tokenKeyOf: () => ({ privateKey: 'new token key' }),
    createIdentity: { ca: { certPem: 'CA' }, issue: recordingPart('issue', { certPem: 'certificate', keyPem: 'key' }) },
  },
  'cluster/images/registry/layout-registry': { layoutRegistry: {} },
  'node/images/local-images': {
    LocalImages: {
      places: { layout: 'layout' },
      start: recordingPart('list the built-in images'),
      openLayout: recordingPart('open the layout'),
      collector: () => ({ name: 'build collector' }),
    },
  },
  'node/quick/add-ons': {
    createMetricsServer: {},
    ensureCurrentAddOns: partWithoutFindings('ensureCurrentAddOns'),
    ingressInstaller: { name: 'ingress installer' },
  },
  'node/container/prepare-container': { prepareContainer: {} },
  'cluster/network/forwarding/forward-services': { ServiceForwarder: {} },
  'node/quick/node-checkpoints': {
    NodeCheckpoints: {
      agent: { name: 'checkpoint agent' },
      discardFormer: recordingPart('discard former checkpoints'),
      inTurn: (work: () => unknown) => work(),
    },
  },
  'node/quick/control-server': {
    // It starts at the same time as other steps, so it is recorded in a file.
    ControlServer: function (address: unknown, _actions: object, ready: typeof handlers) {
      host.files.write('/run/control-address', String(address));
      handlers = ready;
    },
  },
  'node/saved/expected-workloads': { waitForExpected: partWithoutFindings('waitForExpected') },
  'node/saved/state-writer': { StateWriter: { write: asyncPart('write the state') }, reserveRevisions: {} },
  'node/saved/open-node': {
    openStateFile: { ...saved, keys: savedKeys },
    openSavedNode: { ...saved, keys: savedKeys },
    restoreVolumesAndImages: asyncPart('restoreVolumesAndImages'),
  },
  'node/saved/relocate-objects': { requireServiceRanges: {} },
  'node/saved/save-node': { saveNode: {} },
});
replaceExports('base/lifecycle', {
  async runServices(services: readonly { readonly name?: string }[]) {
    for (const { name } of services) if (name !== undefined) host.record(`run ${name}`);
  },
});
for (const name of ['cloud-controller-manager', 'cluster-dns', 'kube-proxy', 'kubelet', 'node-network']) {
  jest.doMock(`../${name}/main.ts`, () => ({ main: async (args: string[]) => host.record([name, ...args].join(' ')) }));
}
jest.doMock('./node-version.ts', () => ({
  ...jest.requireActual<object>('./node-version.ts'),
  nodeVersion: (options: { optional: (name: string) => unknown }) => options.optional('kubernetes-version') ?? '1.34',
}));

async function setUp(): Promise<TranscriptCommands> {
  host.boot(0);
  host.files.write('/proc/self/uid_map', '0 0 4294967295');
  host.files.write('/proc/net/route');
  host.files.write('/proc/net/ipv6_route');
  const { main } = await import('./main.ts');
  return {
    async 'single-node'(args) {
      askedFor.clear();
      stopping = new AbortController();
      await host.run(() => main(args));
    },
    save: async () => (await handlers).parts.save('/saved.tar'),
  };
}

testTranscripts(path.join(__dirname, 'testdata/startup'), { host, setUp });
