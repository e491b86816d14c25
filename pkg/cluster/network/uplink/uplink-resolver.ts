/** Answers the nodes' DNS queries from the host's network, with the name servers that the host itself would use. */
import { createSocket, Socket } from 'node:dgram';
import { isIP, type Socket as TcpSocket } from 'node:net';
import type { HostListener } from '../forwarding/forward-listen.ts';
import type { Target } from '../forwarding/forward-plan.ts';
import { connectFirst, relayConnection } from '../forwarding/forward.ts';
import { readValue } from '../../host/proc.ts';
import { answerLocally, type LocalLookup } from './local-answer.ts';

/** The next server is asked after this time. An answer from an earlier one still counts. */
const nextServerMs = 1_000;
const queryMsMax = 10_000;
/** Each query holds a socket for every server that it has asked. */
const queriesMax = 256;
/** Over TCP, each message follows its length. */
const lengthBytes = 2;
/** SERVFAIL, NOTIMP and REFUSED, after which the C library asks the next server. */
const failureCodes = [2, 4, 5];

/** Reads the file for each query, because it changes with a laptop's network. The limit and the default are glibc's. */
export function hostNameServers(file = '/etc/resolv.conf'): readonly Target[] {
  const hosts = [...readValue(file).matchAll(/^nameserver[ \t]+([^\s#;]+)/gm)]
    .map(([, host = '']) => host)
    .filter(isIP);
  return (hosts.length === 0 ? ['127.0.0.1'] : hosts.slice(0, 3)).map((host) => ({ host, port: 53 }));
}

/** Returns the domains in which the host looks for a short name. As for glibc, the last line that names any counts. */
export function hostSearchDomains(file = '/etc/resolv.conf'): readonly string[] {
  const [, line = ''] = [...readValue(file).matchAll(/^(?:search|domain)[ \t]+([^#;\n]*)/gm)].at(-1) ?? [];
  return line.split(/\s+/).filter((domain) => domain !== '' && domain !== '.');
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

/** Answers the queries of a TCP client until one is for the name servers, which then get the connection. */
function relayStream(client: TcpSocket, servers: () => readonly Target[], lookUp: LocalLookup): void {
  let pending = Buffer.alloc(0);
  let isAnswering = false;
  const endIfDone = (): void => void (client.readableEnded && !isAnswering && client.end());
  const answerPending = async (): Promise<void> => {
    while (pending.length >= lengthBytes && pending.length >= lengthBytes + pending.readUInt16BE()) {
      const end = lengthBytes + pending.readUInt16BE();
      const answer = await answerLocally(pending.subarray(lengthBytes, end), lookUp);
      if (answer === undefined) return handOver();
      const length = Buffer.alloc(lengthBytes);
      length.writeUInt16BE(answer.length);
      client.write(Buffer.concat([length, answer]));
      pending = pending.subarray(end);
    }
    isAnswering = false;
    endIfDone();
    client.resume();
  };
  const receive = (chunk: Buffer): void => {
    pending = Buffer.concat([pending, chunk]);
    isAnswering = true;
    client.pause();
    void answerPending();
  };
  const handOver = (): void => {
    client.off('data', receive).off('end', endIfDone);
    relayConnection(client, async () => {
      const server = await connectFirst(servers());
      server.write(pending);
      return server;
    });
  };
  client.allowHalfOpen = true;
  client.setNoDelay(true).on('error', () => client.destroy());
  client.on('data', receive).on('end', endIfDone);
}

/** Passes the queries of a UDP or TCP listener to name servers, unless `lookUp` knows the name. */
export function relayQueries(
  listener: HostListener['server'],
  servers: () => readonly Target[],
  lookUp: LocalLookup,
): void {
  if (!(listener instanceof Socket)) {
    listener.on('connection', (client) => relayStream(client, servers, lookUp));
    return;
  }
  let queries = 0;
  let isClosed = false;
  const resolve = async (query: Buffer): Promise<Buffer | undefined> =>
    (await answerLocally(query, lookUp)) ?? exchange(query, servers());
  listener.on('error', () => undefined).once('close', () => (isClosed = true));
  listener.on('message', (query, { address, port }) => {
    if (queries >= queriesMax || port === 0) return;
    queries++;
    void resolve(query).then((answer) => {
      queries--;
      if (answer !== undefined && !isClosed) listener.send(answer, port, address);
    });
  });
}
