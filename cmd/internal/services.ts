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
import type { Target } from '../../pkg/cluster/network/forwarding/forward-plan.ts';
import { socketForwarder } from '../../pkg/cluster/network/forwarding/forward.ts';
import { logRotation } from '../../pkg/cluster/host/own-log.ts';
import { layoutRegistry } from '../../pkg/cluster/images/registry/layout-registry.ts';
import { LocalRegistry } from '../../pkg/cluster/images/registry/local-registry.ts';
import { hostNetworkFd, openHostPorts } from '../../pkg/cluster/network/forwarding/forward-listen.ts';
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
import type { DashboardState } from '../../pkg/cluster/model/state/formats.ts';
import { sandboxFiles, sandboxLog, sandboxLogs } from '../../pkg/cluster/model/state/layout.ts';

/** Runs one of the long-lived processes of a cluster. */
export function serve(options: Options): Promise<void> {
  const name = options.args[0] ?? '';
  const logger = createLogger(name);
  return runMain(logger, (signal) =>
    runServices([...servicesOf(name, options, logger), ...logRotations(name, options, logger)], signal),
  );
}

function logRotations(name: string, options: Options, logger: Logger): readonly Runnable[] {
  const log = sandboxLogs.find((each) => each === name);
  const root = options.optional('lab-dir');
  if (log === undefined || root === undefined) return [];
  return [logRotation(sandboxLog(root, log), new SystemClock(), logger)];
}

function serviceForwarders(options: Options, logger: Logger): readonly ServiceForwarder[] {
  const kubeconfig = options.optional('kubeconfig');
  if (kubeconfig === undefined) return [];
  const [stateFile, nodes] = [options.required('state-file'), options.list('machines')];
  const root = options.optional('lab-dir');
  const stateDirectory = root && path.dirname(root);
  return [
    new ServiceForwarder(
      {
        kubeconfig,
        stateFile,
        stateDirectory,
        clustersDirectory: clustersDirectory(process.env),
        nodes,
        open: openHostPorts,
      },
      { clock: new SystemClock(), random: new SystemRandom(), logger },
    ),
  ];
}

/** `fd` is a socket that listens in the host's network namespace, while this process runs in the cluster's. */
function dashboardServers(options: Options, fd: number): readonly Runnable[] {
  const [tokenFile, files] = [options.optional('page-file'), findDashboardBundle(import.meta.dirname)];
  if (tokenFile === undefined || files === undefined) return [];
  const backend = new KubeconfigBackend(options.required('kubeconfig'), undefined, new SystemClock());
  const { token } = JSON.parse(readFileSync(tokenFile, 'utf8')) as DashboardState;
  return [new DashboardServer({ files: new StaticFiles(files), token, backend, socket: { fd } })];
}

/** Returns the registries that the forwarder serves. An offline cluster needs no other process for its images. */
function forwardedRegistries(root: string): readonly Runnable[] {
  const config = must(readRegistryConfig(root), 'the driver writes the registry configuration first');
  const { network, layout, gateway } = config;
  const pushes = { fd: hostNetworkFd + 2 };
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

/** Lets other clusters reach this one. An offline cluster also reaches them through the forwarder. */
function clusterLinks(root: string, apiServer: Target, logger: Logger): readonly Runnable[] {
  const isOffline = readRegistryConfig(root)?.network.offline === true;
  const options = { ...linkDirectories(root), isOffline, logger };
  return [
    apiSocketServer(sandboxFiles.apiSocket.pathIn(root), apiServer),
    ...(isOffline ? [nodeResolver(socketsInSandbox(), options)] : []),
  ];
}

function imageCollectors(root: string, options: Options, logger: Logger): readonly Runnable[] {
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger };
  return [sandboxBuildCollector(root, options.required('kubeconfig'), deps), sandboxLayerCollector(root, deps)];
}

function servicesOf(name: string, options: Options, logger: Logger): readonly Runnable[] {
  if (name === 'forward') {
    const [host = '', port = ''] = options.required('target').split(':');
    const target = { host, port: Number(port) };
    const root = options.optional('lab-dir');
    return [
      socketForwarder(3, target),
      ...(root === undefined ? [] : clusterLinks(root, target, logger)),
      ...serviceForwarders(options, logger),
      ...dashboardServers(options, hostNetworkFd + 1),
      ...(root === undefined ? [] : [...forwardedRegistries(root), ...imageCollectors(root, options, logger)]),
    ];
  }
  const root = options.required('lab-dir');
  const config = must(readRegistryConfig(root), 'the driver writes the registry configuration first');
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
