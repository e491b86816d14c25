// Runs the entry points of the control plane and of the tools that serve something. The servers are replaced, so the
// transcripts show the settings that a command line gives them, what it prints, and what it closes.
import path from 'node:path';
import type { Runnable } from '../pkg/base/lifecycle.ts';
import { silentLogger } from '../pkg/base/log.ts';
import { partRecorder } from '../pkg/base/testing/simulated-host/recording-parts.ts';
import { replaceExports, SimulatedHost } from '../pkg/base/testing/simulated-host/simulated-host.ts';
import { testTranscripts, type TranscriptCommands } from '../pkg/base/testing/simulated-host/transcripts.ts';

const host = new SimulatedHost();
const { recordingPart, replaceParts } = partRecorder(host);
/** Each command stops as soon as it has started. */
const signal = AbortSignal.abort();

async function runServices(services: readonly Runnable[]): Promise<void> {
  host.record(`services: ${services.map(({ name }) => name).join(', ')}`);
}

class UnknownController extends Error {}

async function startControlPlane(options: { port: number; controllers: string[] }, nodes: object): Promise<object> {
  if (options.port === 80) throw Object.assign(new Error('permission denied'), { syscall: 'listen' });
  if (options.controllers.includes('unknown')) throw new UnknownController('unknown controller');
  return recordingPart('ControlPlaneServer', {
    controlPlane: { url: 'https://127.0.0.1:6443' },
    save: () => 'all objects',
    stop: recordingPart('stop'),
  })({ ...options, hasVirtualClock: 'clock' in options }, nodes);
}

async function checkOperator({ command }: { command: string[] }): Promise<object> {
  if (command[0] === 'absent') throw new Error('cannot run absent');
  return { findings: command.slice(1) };
}

replaceParts({
  'api/kinds/behaviors': { behaviorsWith: () => undefined },
  'apiserver/downgrade/stored-version': {
    adoptWhenAvailable: () => host.record('adopt the stored version'),
    versionRecorder: () => ({ name: 'version recorder' }),
  },
  'apiserver/https-server': { buildHttpsServer: { services: [{ name: 'https' }] } },
  'apiserver/outgoing/node-outgoing': { nodeOutgoing: () => undefined },
  'apiserver/routes/raft-endpoint': { raftEndpoint: () => 'raft' },
  'apiserver/storage/encryption/encryption': { openEncryption: { healthChecks: ['kms'] } },
  'apiserver/storage/open-storage': {
    openStorage: ({ tls = {}, ...options }: { tls?: object }) =>
      recordingPart('openStorage', { close: recordingPart('close the storage') })(
        options,
        Object.values(tls).map(String),
      ),
  },
  'etcd/client/store-members': { StoreMembers: { close: recordingPart('close the members') } },
  'tools/check-operator/check': { checkOperator },
  'tools/dashboard/server/dashboard-server': { DashboardServer: {} },
  'tools/dashboard/server/kubeconfig-backend': { KubeconfigBackend: { open: recordingPart('open the kubeconfig') } },
  'tools/dashboard/server/recording-backend': { RecordingBackend: { path: '/recording' } },
  'tools/dashboard/server/static-files': { loadDashboardFiles: () => 'dashboard files' },
  'libraries/embedded/server/kubeconfig-file': {
    checkKubeconfigFile: {},
    writeKubeconfig: { path: '/tmp/kubeconfig', remove: recordingPart('remove the kubeconfig') },
  },
  'libraries/embedded/server/save-file': { checkSaveFile: {}, writeSaveFile: {} },
  'libraries/saved-state/read-state': {
    openState: (file: string) => ({ snapshot: host.files.read(file), leftOut: ['2 events'] }),
  },
  'controller/registry': { UnknownController },
  'base/main': { runMain: (_: unknown, main: (signal: AbortSignal) => Promise<void>) => main(signal) },
  'base/create-logger': {
    createLogger(name: string, level: string) {
      host.record(`${name} logs at the level ${level}`);
      return { ...silentLogger, warn: recordingPart('warning:') };
    },
  },
});
jest.doMock('../pkg/libraries/embedded/server/control-plane-server.ts', () => ({
  ControlPlaneServer: { start: startControlPlane },
}));
jest.doMock('../pkg/tools/check-operator/report/format.ts', () => ({
  formats: { text: () => 'report', json: JSON.stringify },
}));
replaceExports('tools/playground/browser/site-server', {
  findSite: () => 'site',
  SiteServer: recordingPart('SiteServer'),
});
replaceExports('base/lifecycle', { runServices });

async function setUp(): Promise<TranscriptCommands> {
  host.boot(1000);
  host.files.write('/proc/self/limits', 'Max open files 1024 1024 files');
  for (const name of ['ca', 'crt', 'key']) host.files.write(name, name.toUpperCase());
  return {
    async coxswain([name, ...args]) {
      const { main } = (await import(`./${name}/main.ts`)) as { main: (args: readonly string[]) => Promise<void> };
      await host.run(() => main(args));
      host.network.close();
    },
  };
}

testTranscripts(path.join(__dirname, 'testdata/servers'), {
  host,
  setUp,
  masks: [
    [process.version, 'NODE_VERSION'],
    [/"flags":.*?(?="build")/g, ''],
    [/(?<=token=|"token":")[\w-]{32}/g, 'TOKEN'],
  ],
});
