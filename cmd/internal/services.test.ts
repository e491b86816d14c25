// Runs the processes that a driver starts beside a cluster. The transcripts show the services of each, and their settings.
import path from 'node:path';
import { silentLogger } from '../../pkg/base/log.ts';
import { partRecorder } from '../../pkg/base/testing/simulated-host/recording-parts.ts';
import { replaceExports, SimulatedHost } from '../../pkg/base/testing/simulated-host/simulated-host.ts';
import { testTranscripts, type TranscriptCommands } from '../../pkg/base/testing/simulated-host/transcripts.ts';

const host = new SimulatedHost();
const { recordingPart, replaceParts } = partRecorder(host);
let network: object;

replaceParts({
  'base/main': { runMain: (_: unknown, main: () => Promise<void>) => main() },
  'base/create-logger': { createLogger: () => silentLogger },
  'cluster/drivers/docker/container-address': { containerUrl: {} },
  'host-network/uplink/forward-uplink': { uplinkForwarder: {} },
  'cluster/drivers/namespaces/host-access': { HostAccess: {} },
  'host/sandbox-process': { sandboxPid: () => 7 },
  'host-network/uplink/node-resolver': { nodeResolver: {} },
  'host-network/uplink/sandbox-sockets': { socketsFromHost: {}, socketsInSandbox: {} },
  'host-network/uplink/image-host': { sandboxBuildCollector: {}, sandboxLayerCollector: {} },
  'host-network/uplink/uplink': { Uplink: {} },
  'host-network/forwarding/api-socket': { apiSocketServer: {} },
  'host-network/forwarding/forward': { socketForwarder: {} },
  'host-network/forwarding/forward-services': { ServiceForwarder: {} },
  'host/own-log': { logRotation: {} },
  'images/registry/layout-registry': { layoutRegistry: {} },
  'images/registry/local-registry': { LocalRegistry: {} },
  'cluster/modes/shutdown/node/run-stop-pods': { runStopPods: {} },
  'host-network/tunnel/tunnel-process': { runTunnel: {} },
  'dashboard/server/dashboard-server': { DashboardServer: {} },
  'dashboard/server/kubeconfig-backend': { KubeconfigBackend: {} },
  'dashboard/server/static-files': { StaticFiles: {}, findDashboardBundle: () => '/bundle' },
});
replaceExports('base/lifecycle', { runServices: recordingPart('runServices') });
replaceExports('host-network/uplink/registry-config', {
  readRegistryConfig: () => ({ network, runtime: 'containerd', key: 'key', layout: '/layout', gateway: '192.0.2.1' }),
});

async function setUp(): Promise<TranscriptCommands> {
  host.boot(0);
  const { main } = await import('./main.ts');
  return {
    internal: (args) => host.run(() => main(args)),
    network: ([json = '']) => (network = { mirrors: [], ...(JSON.parse(json) as object) }),
  };
}

testTranscripts(path.join(__dirname, 'testdata/services'), { host, setUp });
