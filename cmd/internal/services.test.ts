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
  'cluster/network/uplink/forward-uplink': { uplinkForwarder: {} },
  'cluster/drivers/namespaces/host-access': { HostAccess: {} },
  'cluster/host/sandbox-process': { sandboxPid: () => 7 },
  'cluster/network/uplink/node-resolver': { nodeResolver: {} },
  'cluster/network/uplink/sandbox-sockets': { socketsFromHost: {}, socketsInSandbox: {} },
  'cluster/network/uplink/image-host': { sandboxBuildCollector: {}, sandboxLayerCollector: {} },
  'cluster/network/uplink/uplink': { Uplink: {} },
  'cluster/network/forwarding/api-socket': { apiSocketServer: {} },
  'cluster/network/forwarding/forward': { socketForwarder: {} },
  'cluster/network/forwarding/forward-services': { ServiceForwarder: {} },
  'cluster/host/own-log': { logRotation: {} },
  'cluster/images/registry/layout-registry': { layoutRegistry: {} },
  'cluster/images/registry/local-registry': { LocalRegistry: {} },
  'node/shutdown/run-stop-pods': { runStopPods: {} },
  'cluster/network/tunnel/tunnel-process': { runTunnel: {} },
  'tools/dashboard/server/dashboard-server': { DashboardServer: {} },
  'tools/dashboard/server/kubeconfig-backend': { KubeconfigBackend: {} },
  'tools/dashboard/server/static-files': { StaticFiles: {}, findDashboardBundle: () => '/bundle' },
});
replaceExports('base/lifecycle', { runServices: recordingPart('runServices') });
replaceExports('cluster/network/uplink/registry-config', {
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
