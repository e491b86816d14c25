import { mkdirSync } from 'node:fs';
import { createServer, request as httpRequest } from 'node:http';
import path from 'node:path';
import { type Duplex, PassThrough } from 'node:stream';
import { readTextResponse, responseTo } from '../../base/http/client-response.ts';
import { serveInOrder } from '../../base/http/http-order.ts';
import { closeServer, listen } from '../../base/http/listen.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { forwardBuildEngine, requireBuildSocket, serveBuildRelay } from '../drivers/docker/build-relay.ts';
import { poll } from '../host/poll.ts';
import { forwarderFiles } from '../model/state/layout.ts';
import { BuildCache, cacheParts } from './build-cache.ts';
import { connectToService, serviceRoutes } from './engine-client.ts';
import { builderSockets } from './socket-paths.ts';
import { joinStreams } from '../../base/join-streams.ts';

test.each([true, false])("the docker driver's relay tells the service about a client's context: %s", async (isOwn) => {
  const directory = temporaryDirectory('relay-');
  const cache = new BuildCache(directory);
  mkdirSync(cache.pathOf(cacheParts.sockets), { recursive: true });
  mkdirSync(path.dirname(forwarderFiles.buildSocket.pathIn(directory)), { recursive: true });
  const marked = new Set<unknown>();
  const service = serveInOrder(
    createServer(({ url, socket }, response) => {
      if (url !== serviceRoutes.ownContext) return void response.end(String(marked.has(socket)));
      marked.add(socket);
      response.writeHead(204).end();
    }),
  );
  await listen(service, { path: cache.pathOf(cacheParts.sockets, builderSockets.service) });
  const toContainer = new PassThrough();
  const toHost = new PassThrough();
  const link = (readable: Duplex, writable: Duplex): Duplex => joinStreams(readable, writable);
  void serveBuildRelay(link(toContainer, toHost), (hasOwnContext) => connectToService(cache, hasOwnContext));
  const stop = new AbortController();
  const startRelay = (): Promise<Duplex> => Promise.resolve(link(toHost, toContainer));
  const forwarding = forwardBuildEngine(directory, startRelay, () => isOwn, stop.signal);
  try {
    await poll(() => requireBuildSocket(directory).then(Boolean, () => false), 60_000);
    const request = httpRequest({ socketPath: await requireBuildSocket(directory), agent: false });
    expect(await readTextResponse(await responseTo(request))).toMatchObject({ status: 200, text: String(isOwn) });
  } finally {
    stop.abort();
    await forwarding;
    await closeServer(service);
  }
});
