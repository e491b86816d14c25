// Runs the entry points of the components that start only on a node. Their parts are replaced, so the transcripts show
// which parts a command line starts, and with which settings.
import path from 'node:path';
import { silentLogger } from '../pkg/base/log.ts';
import { partRecorder } from '../pkg/base/testing/simulated-host/recording-parts.ts';
import { replaceExports, SimulatedHost } from '../pkg/base/testing/simulated-host/simulated-host.ts';
import { testTranscripts, type TranscriptCommands } from '../pkg/base/testing/simulated-host/transcripts.ts';
import { adminKubeconfigText } from './cli/testing/admin-kubeconfig.ts';

interface Service {
  readonly name: string;
  readonly run?: (signal: AbortSignal) => Promise<void>;
}

const host = new SimulatedHost();
const { signal } = new AbortController();
const { recordingPart, replaceParts } = partRecorder(host);

let kubeletDeps: { connect?: (signal: AbortSignal) => Promise<object>; alongside: (client: object) => Service[] };

replaceParts({
  'client/connect-client': { connectClient: {} },
  'client/informer': { Informer: {} },
  'client/leader-election': { runLeaderElection: {} },
  'kubelet/kubelet': {
    Kubelet: function (deps: typeof kubeletDeps) {
      kubeletDeps = deps;
      return recordingPart('Kubelet')(deps);
    },
  },
  'kubelet/kubelet-services': {
    async kubeletServices() {
      const client = await kubeletDeps.connect?.(signal);
      return client === undefined ? [] : kubeletDeps.alongside(client);
    },
  },
  'kubelet/node/client-certificate': { certificateRotation: {}, certifiedClientConfig: { hasInitialPair: true } },
  'kubelet/node/serving-rotation': { servingRotation: {} },
  'cri/client/cri-client': { CriClient: {} },
  'cri/client/event-client': { EventClient: {} },
  'cri/client/pull-client': { PullClient: {} },
  'cri/client/snapshot-client': { SnapshotClient: {} },
  'cri/docker/cri-server': { CriServer: {} },
  'cri/docker/host-environment': { readHostEnvironment: {} },
  'cri/docker/runtime': {
    Runtime: {
      network: { load: recordingPart('load') },
      listing: { name: 'listing' },
      streaming: { name: 'streaming' },
    },
  },
  'proxy/proxy': { Proxy: {} },
  'proxy/rule-writers': { removeAllRules: {}, ruleWriters: { families: ['IPv4'], writerOf: String } },
  'scheduler/scheduler-parts': { buildScheduler: { scheduler: { run: recordingPart('schedule') }, informers: [] } },
  'addons/pod-network/announcer': { announcer: {} },
  'addons/pod-network/node-network': { NodeNetwork: {} },
  'addons/pod-network/policy/policy-enforcer': { PolicyEnforcer: {} },
  'addons/metrics-server/kubelet-reader': { kubeletReader: {} },
  'addons/metrics-server/metrics-server': { MetricsServer: {} },
  'addons/metrics-server/registration': { apiRegistration: {} },
  'addons/metrics-server/scraper': { Scraper: {} },
  'addons/metrics-server/usage-store': { UsageStore: {} },
  'addons/ingress/cluster/cluster-state': { ClusterState: {} },
  'addons/ingress/gateway/gateway-api': { GatewayApi: {}, withoutGateways: {} },
  'addons/ingress/gateway/install': { installGatewayApi: {} },
  'addons/ingress/gateway/optional-kinds': { findOptionalKinds: {} },
  'addons/ingress/haproxy/proxy': { Proxy: {} },
  'addons/ingress/ingress-controller': { IngressController: {} },
  'addons/vpa/roles': { vpaRoles: { services: [] } },
  'addons/vpa/admission/serving-certificate': { webhookCertificate: (service: string) => ({ ca: `CA of ${service}` }) },
  'base/main': { runMain: (_: unknown, main: (signal: AbortSignal) => Promise<void>) => main(signal) },
  'base/create-logger': {
    createLogger(name: string, level = 'info') {
      if (level !== 'info') host.record(`${name} logs at the level ${level}`);
      return { ...silentLogger, warn: recordingPart('warning:') };
    },
  },
});
jest.doMock('dockerode', () => recordingPart('Docker'));
jest.doMock('../pkg/addons/cloud/controllers.ts', () => ({
  localControllers: ['node', 'service'].map((alias) => ({
    name: `${alias}-controller`,
    alias,
    make: () => ({ name: alias }),
  })),
}));
replaceExports('base/http/health-server', { HealthServer: recordingPart('HealthServer') });
replaceExports('base/lifecycle', {
  async runServices(services: readonly Service[]) {
    host.record(`services: ${services.map(({ name }) => name).join(', ')}`);
    // These two only decide what runs next.
    await services.find(({ name }) => name === 'leader election' || name === 'cloud-controller-manager')?.run?.(signal);
  },
});

async function setUp(): Promise<TranscriptCommands> {
  host.boot(0);
  host.files.write('admin.conf', adminKubeconfigText('https://api.example'));
  host.files.write('/proc/self/uid_map', '0 0 4294967295');
  host.files.write('/proc/self/status', 'CapBnd:\t000001ffffffffff\nCapEff:\t000001ffffffffff\n');
  host.files.write('/proc/self/mountinfo');
  host.files.write('/proc/net/route');
  host.files.write('/proc/self/limits', 'Max open files 1024 1024 files');
  host.files.write('/proc/sys/kernel/cap_last_cap', '40');
  jest.spyOn((await import('../pkg/base/iptables/iptables.ts')).Iptables, 'detect').mockResolvedValue('nft');
  return {
    async coxswain([name, ...args]) {
      const { main } = (await import(`./${name}/main.ts`)) as { main: (args: readonly string[]) => Promise<void> };
      await host.run(() => main(args));
    },
  };
}

testTranscripts(path.join(__dirname, 'testdata/components'), {
  host,
  setUp,
  masks: [[/m-k8s_[0-9a-f-]{36}/g, 'm-k8s_UUID']],
});
