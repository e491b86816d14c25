import { readFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../pkg/base/assert.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { type Runnable, runServices } from '../../pkg/base/lifecycle.ts';
import type { Logger } from '../../pkg/base/log.ts';
import { runMain } from '../../pkg/base/main.ts';
import type { Options } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { containerUrl } from '../../pkg/cluster/drivers/docker/container-address.ts';
import { HostAccess } from '../../pkg/cluster/drivers/namespaces/host-access.ts';
import { clustersDirectory } from '../../pkg/cluster/home-directories.ts';
import { sandboxPid } from '../../pkg/cluster/host/sandbox-process.ts';
import type { LinkDirectories } from '../../pkg/cluster/network/uplink/cluster-links.ts';
import { nodeResolver } from '../../pkg/cluster/network/uplink/node-resolver.ts';
import { socketsFromHost, socketsInSandbox } from '../../pkg/cluster/network/uplink/sandbox-sockets.ts';
import { sandboxBuildCollector, sandboxLayerCollector } from '../../pkg/cluster/network/uplink/image-host.ts';
import { Uplink } from '../../pkg/cluster/network/uplink/uplink.ts';
import { apiSocketServer } from '../../pkg/cluster/network/forwarding/api-socket.ts';
import { socketForwarder } from '../../pkg/cluster/network/forwarding/forward.ts';
import { logRotation } from '../../pkg/cluster/host/own-log.ts';
import { layoutRegistry } from '../../pkg/cluster/images/registry/layout-registry.ts';
import { LocalRegistry } from '../../pkg/cluster/images/registry/local-registry.ts';
import { openHostPorts } from '../../pkg/cluster/network/forwarding/port-opener.ts';
import { ServiceForwarder } from '../../pkg/cluster/network/forwarding/forward-services.ts';
import { uplinkForwarder } from '../../pkg/cluster/network/uplink/forward-uplink.ts';
import {
  nodeImagesOptions,
  pullsFromOutside,
  readRegistryConfig,
  gatewayRegistryPort,
} from '../../pkg/cluster/network/uplink/registry-config.ts';
import { findDashboardBundle, StaticFiles } from '../../pkg/tools/dashboard/server/static-files.ts';
import { KubeconfigBackend } from '../../pkg/tools/dashboard/server/kubeconfig-backend.ts';
import { DashboardServer } from '../../pkg/tools/dashboard/server/dashboard-server.ts';
import type { DashboardState, RegistryConfig } from '../../pkg/cluster/model/state/formats.ts';
import { sandboxFiles, sandboxLog } from '../../pkg/cluster/model/state/layout.ts';

/** The sockets on the host's network that the forwarder inherits. The channel to the port opener has descriptor 3. */
const inheritedFds = { api: 4, dashboard: 5, registry: 6 } as const;

/** Runs one of the long-lived processes of a cluster. */
export function serve(options: Options): Promise<void> {
  const name = options.args[0] === 'forward' ? 'forward' : 'uplink';
  const logger = createLogger(name);
  return runMain(logger, (signal) => {
    const root = options.required('lab-dir');
    const config = must(readRegistryConfig(root), 'the driver writes the registry configuration first');
    const services = (name === 'forward' ? forwarderServices : uplinkServices)(root, config, options, logger);
    return runServices([...services, logRotation(sandboxLog(root, name), new SystemClock(), logger)], signal);
  });
}

/** `fd` is a socket that listens in the host's network namespace, while this process runs in the cluster's. */
function dashboardServers(options: Options, fd: number): readonly Runnable[] {
  const files = findDashboardBundle(import.meta.dirname);
  if (files === undefined) return [];
  const backend = new KubeconfigBackend(options.required('kubeconfig'), undefined, new SystemClock());
  const { token } = JSON.parse(readFileSync(options.required('page-file'), 'utf8')) as DashboardState;
  return [new DashboardServer({ files: new StaticFiles(files), token, backend, socket: { fd } })];
}

/** Returns the registries that the forwarder serves. An offline cluster needs no other process for its images. */
function forwardedRegistries(root: string, config: RegistryConfig): readonly Runnable[] {
  const { network, layout, gateway } = config;
  const pushes = { fd: inheritedFds.registry };
  return [
    pullsFromOutside(network)
      ? uplinkForwarder(gateway)
      : layoutRegistry(layout, { host: gateway, port: gatewayRegistryPort }, nodeImagesOptions(root, config)),
    ...(network.localRegistryPort === undefined
      ? []
      : [new LocalRegistry(sandboxFiles.localRegistry.pathIn(root), pushes)]),
  ];
}

function linkDirectories(root: string): LinkDirectories {
  return { stateDirectory: path.dirname(root), clustersDirectory: clustersDirectory(process.env) };
}

function forwarderServices(
  root: string,
  config: RegistryConfig,
  options: Options,
  logger: Logger,
): readonly Runnable[] {
  const [host = '', port = ''] = options.required('target').split(':');
  const apiServer = { host, port: Number(port) };
  const kubeconfig = options.required('kubeconfig');
  const stateFile = options.required('state-file');
  const isInContainer = options.bool('in-container');
  const directories = linkDirectories(root);
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger };
  return [
    socketForwarder(inheritedFds.api, apiServer),
    apiSocketServer(sandboxFiles.apiSocket.pathIn(root), apiServer),
    // An offline cluster reaches other clusters through the forwarder.
    ...(config.network.offline ? [nodeResolver(socketsInSandbox(), { ...directories, isOffline: true, logger })] : []),
    new ServiceForwarder(
      { kubeconfig, stateFile, ...directories, nodes: options.list('machines'), open: openHostPorts, isInContainer },
      deps,
    ),
    ...dashboardServers(options, inheritedFds.dashboard),
    ...forwardedRegistries(root, config),
    sandboxBuildCollector(root, kubeconfig, deps),
    sandboxLayerCollector(root, deps),
  ];
}

function uplinkServices(root: string, config: RegistryConfig, options: Options, logger: Logger): readonly Runnable[] {
  const key = must(config.key, 'a cluster with an uplink has a key');
  const sandbox = must(sandboxPid(root), 'the uplink process ends with its sandbox');
  const hostAccess = new HostAccess(root, sandbox, config, logger);
  const resolverOptions = { ...linkDirectories(root), isOffline: false, logger };
  return [
    new Uplink({
      root,
      config: { ...config, key },
      socket: options.required('listen'),
      env: process.env,
      logger,
      containerUrl: (target) => containerUrl(target, process.env),
      reloadPorts: () => hostAccess.reload(),
    }),
    hostAccess,
    ...(config.network.offline ? [] : [nodeResolver(socketsFromHost(root, sandbox), resolverOptions)]),
  ];
}
