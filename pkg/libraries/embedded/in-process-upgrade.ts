import { createServer, type OutgoingHttpHeaders, request as httpRequest } from 'node:http';
import type { Socket } from 'node:net';
import { duplexPair } from 'node:stream';
import type { OutgoingRequest, Upgraded } from '../../apiserver/contracts/outgoing.ts';
import type { FunctionResponse } from '../../apiserver/outgoing/function-outgoing.ts';
import { errorMessage } from '../../base/errors.ts';
import { serveInOrder } from '../../base/http/http-order.ts';
import { refuseUpgrade, type UpgradeRequest } from '../../transport/streaming/handshake.ts';
import { StreamQueryError } from '../../transport/streaming/stream-query.ts';

/** The limit of a kubelet. An exec command is part of the URL. */
const headerBytesMax = 1024 * 1024;

/** Sends the API server's upgrade request for a kubelet to `serve`, over a connection in memory. */
export function upgradeInProcess(
  { method, path, headers }: OutgoingRequest,
  serve: (upgrade: UpgradeRequest) => Promise<void>,
): Promise<Upgraded | FunctionResponse> {
  const [clientSide, serverSide] = duplexPair();
  clientSide.on('close', () => serverSide.destroy());
  serverSide.on('close', () => clientSide.destroy());
  const server = createServer({ maxHeaderSize: headerBytesMax }, (_request, response) => {
    response.writeHead(400).end('Upgrade request required');
  });
  serveInOrder(server);
  server.on('upgrade', (request, socket, head) => {
    socket.on('error', () => undefined);
    serve({ request, socket, head }).catch((err: unknown) => {
      if (err instanceof StreamQueryError) refuseUpgrade(socket, 400, errorMessage(err));
      else socket.end();
    });
  });
  server.emit('connection', serverSide);
  return new Promise((resolve, reject) => {
    httpRequest({ method, path, headers: headers as OutgoingHttpHeaders, createConnection: () => clientSide as Socket })
      .on('upgrade', ({ rawHeaders }, socket, head) => resolve({ kind: 'upgraded', socket, head, rawHeaders }))
      .on('response', (response) => resolve({ status: response.statusCode ?? 500, body: response }))
      .on('error', reject)
      .end();
  });
}
