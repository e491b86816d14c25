/** Answers the nodes' DNS queries from the host's network, with the name servers that the host itself would use. */
import { createSocket, Socket } from 'node:dgram';
import { isIP } from 'node:net';
import type { HostListener } from '../forwarding/forward-listen.ts';
import type { Target } from '../forwarding/forward-plan.ts';
import { forwardConnections } from '../forwarding/forward.ts';
import { readValue } from '../../host/proc.ts';

/** The next server is asked after this time. An answer from an earlier one still counts. */
const nextServerMs = 1_000;
const queryMsMax = 10_000;
/** Each query holds a socket for every server that it has asked. */
const queriesMax = 256;
/** SERVFAIL, NOTIMP and REFUSED, after which the C library asks the next server. */
const failureCodes = [2, 4, 5];

/** Reads the file for each query, because it changes with a laptop's network. The limit and the default are glibc's. */
export function hostNameServers(file = '/etc/resolv.conf'): readonly Target[] {
  const hosts = [...readValue(file).matchAll(/^nameserver[ \t]+([^\s#;]+)/gm)]
    .map(([, host = '']) => host)
    .filter(isIP);
  return (hosts.length === 0 ? ['127.0.0.1'] : hosts.slice(0, 3)).map((host) => ({ host, port: 53 }));
}

/** Returns the first usable answer, or else the last failure that a server reported. */
function exchange(query: Buffer, servers: readonly Target[]): Promise<Buffer | undefined> {
  const sockets: Socket[] = [];
  const failed = new Set<Socket>();
  let failure: Buffer | undefined;
  let nextTimer: NodeJS.Timeout | undefined;
  let lastTimer: NodeJS.Timeout | undefined;
  return new Promise<Buffer | undefined>((resolve) => {
    lastTimer = setTimeout(() => resolve(failure), queryMsMax);
    const askNext = (): void => {
      clearTimeout(nextTimer);
      const server = servers[sockets.length];
      if (server === undefined) return;
      const socket = createSocket(isIP(server.host) === 6 ? 'udp6' : 'udp4');
      sockets.push(socket);
      const fail = (): void => (failed.add(socket).size === servers.length ? resolve(failure) : askNext());
      socket.on('error', fail).once('connect', () => socket.send(query));
      socket.once('message', (answer) => {
        if (!failureCodes.includes((answer[3] ?? 0) & 0xf)) return resolve(answer);
        failure = answer;
        fail();
      });
      socket.connect(server.port, server.host);
      nextTimer = setTimeout(askNext, nextServerMs);
    };
    askNext();
  }).finally(() => {
    clearTimeout(nextTimer);
    clearTimeout(lastTimer);
    for (const socket of sockets) socket.close();
  });
}

/** Passes the queries of a UDP or TCP listener to name servers. */
export function relayQueries(listener: HostListener['server'], servers: () => readonly Target[]): void {
  if (!(listener instanceof Socket)) return forwardConnections(listener, servers);
  let queries = 0;
  let isClosed = false;
  listener.on('error', () => undefined).once('close', () => (isClosed = true));
  listener.on('message', (query, { address, port }) => {
    if (queries >= queriesMax || port === 0) return;
    queries++;
    void exchange(query, servers()).then((answer) => {
      queries--;
      if (answer !== undefined && !isClosed) listener.send(answer, port, address);
    });
  });
}
