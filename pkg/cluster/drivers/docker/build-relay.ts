/** Connects a socket on the host to the build engine in a cluster's container, over one `docker exec`. */
import { chmod, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import { advice, coxswain } from '../../../base/advice.ts';
import { canConnect } from '../../../base/http/can-connect.ts';
import { listen } from '../../../base/http/listen.ts';
import { aborted } from '../../../base/signals.ts';
import { splice } from '../../../base/splice.ts';
import { usableSocketPath } from '../../host/usable-socket-path.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { forwarderFiles } from '../../model/state/layout.ts';
import { Multiplexer } from './multiplexer.ts';
import { RelayClient, spliceOrDestroy } from './relay.ts';

function relaySocket(stateDirectory: string): Promise<string> {
  if (process.platform === 'win32') {
    const fix = advice`use ${coxswain('image build')}, or run Coxswain in WSL`;
    throw new ClusterError('command-failed', 'docker-env needs a Unix socket, which Node.js lacks on Windows', fix);
  }
  return usableSocketPath(path.resolve(forwarderFiles.buildSocket.pathIn(stateDirectory)));
}

/** What the host says about a connection whose client has the cluster's context. */
const ownContext = 'own-context';

/** Runs in the container. Resolves when the link ends. */
export function serveBuildRelay(
  link: Duplex,
  connectToEngine: (hasOwnContext: boolean) => Promise<Duplex>,
): Promise<void> {
  return new Multiplexer(link, (stream, request) => spliceOrDestroy(stream, connectToEngine(request === ownContext)))
    .closed;
}

/** Runs on the host until `signal` aborts. The first client starts the relay. */
export async function forwardBuildEngine(
  stateDirectory: string,
  startRelay: () => Promise<Duplex>,
  isClusterOfClients: (socket: string) => boolean,
  signal: AbortSignal,
): Promise<void> {
  const socket = await relaySocket(stateDirectory);
  const relay = new RelayClient(startRelay);
  const server = createServer({ allowHalfOpen: true }, (client) => {
    client.on('error', () => undefined);
    relay
      .session()
      .then((session) => splice(client, session.open(isClusterOfClients(socket) ? ownContext : '')))
      .catch(() => client.destroy());
  });
  await rm(socket, { force: true });
  await listen(server, { path: socket });
  try {
    await chmod(socket, 0o600);
    await aborted(signal);
  } finally {
    server.close();
    relay.close();
  }
}

/** Returns the socket on the host. Throws unless the cluster's forwarder is listening there. */
export async function requireBuildSocket(stateDirectory: string): Promise<string> {
  const socket = await relaySocket(stateDirectory);
  if (!(await canConnect({ path: socket }))) {
    const log = forwarderFiles.log.pathIn(stateDirectory);
    const fix = advice`run ${coxswain('stop')} and ${coxswain('start')}; if that does not help, see ${log}`;
    throw new ClusterError('not-up', "the cluster's port forwarder has no socket for the builder", fix);
  }
  return socket;
}
