/** Decides what the container of a cluster reaches on its host. It runs in the cluster's process on the host. */
import path from 'node:path';
import type { Duplex } from 'node:stream';
import type { ServiceDependencies } from '../../../base/lifecycle.ts';
import { watchPath } from '../../../base/files/watch-path.ts';
import { WorkQueue } from '../../../base/workqueue.ts';
import { forwarderFiles, stateFiles } from '../../model/state/layout.ts';
import { listLinkedClusters } from '../../model/state/linked-clusters.ts';
import { connectToApiSocket } from '../../network/forwarding/api-socket.ts';
import { connectFirst } from '../../network/forwarding/forward.ts';
import { HostRelay } from './host-relay.ts';
import { PortForwarder } from './port-forwarder.ts';

const fallbackMs = 1_000;

export interface OfferHostOptions {
  readonly stateDirectory: string;
  /** Holds the state directories of the user's named clusters. */
  readonly clustersDirectory: string;
  /** The loopback ports of proxies and mirrors. */
  readonly fixedPorts: readonly number[];
  readonly start: () => Promise<Duplex>;
}

/** On macOS and Windows, a cluster has no socket. Its port is its own only while its container runs. */
async function connectToCluster(stateDirectory: string): Promise<Duplex> {
  if (process.platform === 'linux') return connectToApiSocket(stateDirectory);
  const port = stateFiles.record.read(stateDirectory)?.spec.apiPort;
  if (port === undefined || !new PortForwarder(stateDirectory).isRunning) throw new Error('the cluster is stopped');
  return connectFirst([{ host: '127.0.0.1', port }]);
}

/** Follows the ports that the user allows and the user's clusters, until the signal aborts. */
export async function offerHost(
  options: OfferHostOptions,
  deps: ServiceDependencies,
  signal: AbortSignal,
): Promise<void> {
  const { stateDirectory, clustersDirectory, fixedPorts, start } = options;
  const queue = new WorkQueue({ name: 'offer the host', ...deps, workers: 1 });
  let appliedPorts = '';
  const relay = new HostRelay({
    start,
    connectToCluster: (name) => connectToCluster(path.join(clustersDirectory, name)),
    onApplied: ({ ports }) => {
      appliedPorts = ports.slice(fixedPorts.length).join();
      queue.add('report');
    },
  });
  const offer = async (): Promise<void> => {
    const allowedPorts = forwarderFiles.allowedPorts.read(stateDirectory)?.split(',').map(Number) ?? [];
    const clusters = await listLinkedClusters(stateDirectory, clustersDirectory);
    // A single cluster is spared the memory of the relay.
    const isAlone = clusters.every((name) => path.join(clustersDirectory, name) === stateDirectory);
    relay.offer({
      ports: [...fixedPorts, ...allowedPorts],
      clusters: isAlone && allowedPorts.length === 0 ? [] : clusters,
    });
  };
  const report = (): Promise<void> => forwarderFiles.openPorts.write(stateDirectory, appliedPorts);
  const onChange = (): void => queue.add('offer');
  const names = [forwarderFiles.allowedPorts.name, stateFiles.record.name];
  const stops = [
    watchPath(stateDirectory, { clock: deps.clock, fallbackMs, names }, onChange),
    watchPath(clustersDirectory, { clock: deps.clock, fallbackMs }, onChange),
  ];
  try {
    await offer();
    await Promise.all([relay.run(signal), queue.run((key) => (key === 'offer' ? offer() : report()), signal)]);
  } finally {
    for (const stop of stops) stop();
  }
}
