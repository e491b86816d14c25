import { Socket as DatagramSocket } from 'node:dgram';
import type { Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { splice } from '../../../base/splice.ts';
import { Flow, forwardFlows } from '../../network/forwarding/forward-datagrams.ts';
import type { Target } from '../../network/forwarding/forward-plan.ts';
import { connectFirst, relayConnections } from '../../network/forwarding/forward.ts';
import { FrameSplitter } from '../../../transport/frame-splitter.ts';
import { Multiplexer } from './multiplexer.ts';

/*
 * macOS and Windows cannot reach a container's address, and an engine cannot publish more ports of a running container.
 * So connections travel over the standard input and output of one `docker exec`.
 */

interface RelayRequest {
  readonly protocol: 'tcp' | 'udp';
  readonly targets: readonly Target[];
}

type FindTargets = () => readonly Target[] | Promise<readonly Target[]>;

/** Datagrams are dropped while this much waits to be sent. */
const queuedBytesMax = 1 << 20;

function sendDatagram(stream: Duplex, data: Buffer): void {
  if (!stream.writable || stream.writableLength > queuedBytesMax) return;
  const length = Buffer.alloc(2);
  length.writeUInt16BE(data.length);
  stream.write(Buffer.concat([length, data]));
}

function onDatagram(stream: Duplex, receive: (data: Buffer) => void): void {
  const datagrams = new FrameSplitter({
    headerBytes: 2,
    payloadBytes: (header) => header.readUInt16BE(),
    parse: (_, data) => data,
  });
  stream.on('data', (chunk: Buffer) => {
    for (const data of datagrams.read(chunk)) receive(data);
  });
}

/** Joins a stream to a connection once that is open. */
export function spliceOrDestroy(stream: Duplex, connection: Promise<Duplex>): void {
  connection.then(
    (target) => splice(target, stream),
    () => stream.destroy(),
  );
}

/** Connects a stream to those of its targets that `allows` accepts. */
export function relayStream(stream: Duplex, request: string, allows: (target: Target) => boolean = () => true): void {
  const { protocol, targets: requested } = JSON.parse(request) as RelayRequest;
  const targets = requested.filter(allows);
  if (protocol === 'udp') {
    const flow = new Flow(
      () => targets,
      (reply) => sendDatagram(stream, reply),
    );
    onDatagram(stream, (data) => flow.send(data));
    stream.on('close', () => flow.close());
    return;
  }
  spliceOrDestroy(stream, connectFirst(targets));
}

/** Connects the streams of `link` to their targets. Resolves when the link ends. */
export function serveRelay(link: Duplex): Promise<void> {
  return new Multiplexer(link, (stream, request) => relayStream(stream, request)).closed;
}

/** Passes connections and datagrams to a relay, which it starts when it first needs one. */
export class RelayClient {
  readonly #start: () => Promise<Duplex>;
  #session: Promise<Multiplexer> | undefined;
  constructor(start: () => Promise<Duplex>) {
    this.#start = start;
  }

  session(): Promise<Multiplexer> {
    if (this.#session === undefined) {
      const forget = (): void => (this.#session = undefined);
      this.#session = this.#start().then((link) => new Multiplexer(link));
      this.#session.then(({ closed }) => closed).then(forget, forget);
    }
    return this.#session;
  }

  async #open(protocol: RelayRequest['protocol'], targets: readonly Target[]): Promise<Duplex> {
    return (await this.session()).open(JSON.stringify({ protocol, targets } satisfies RelayRequest));
  }

  pass(server: Server | DatagramSocket, targets: FindTargets): void {
    if (server instanceof DatagramSocket) {
      forwardFlows(server, (reply) => this.#flow(targets, reply));
      return;
    }
    relayConnections(server, async () => this.connect(await targets()));
  }

  connect(targets: readonly Target[]): Promise<Duplex> {
    return this.#open('tcp', targets);
  }

  #flow(targets: FindTargets, reply: (data: Buffer) => void): Pick<Flow, 'send' | 'close'> {
    let opened: Promise<Duplex | undefined> | undefined;
    const open = async (): Promise<Duplex | undefined> => {
      const stream = await Promise.try(targets)
        .then((found) => this.#open('udp', found))
        .catch(() => undefined);
      if (stream === undefined) opened = undefined;
      else
        onDatagram(
          stream.on('close', () => (opened = undefined)),
          reply,
        );
      return stream;
    };
    return {
      send: (data) => void (opened ??= open()).then((stream) => stream && sendDatagram(stream, data)),
      close: () => void opened?.then((stream) => stream?.destroy()),
    };
  }

  close(): void {
    void this.#session?.then((session) => session.close()).catch(() => undefined);
  }
}
