import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import type { Target } from './forward.ts';

/** A client that is silent for this long gets a new flow, as connection tracking does with answered UDP. */
const idleMs = 120_000;
/** The flow that began first ends when there are more. */
const flowsMax = 1_000;

/** What one client sends, and the answers to it. */
export class Flow {
  readonly #ask: () => readonly Target[];
  readonly #answer: (data: Buffer) => void;
  /** Those that have not refused yet. */
  #targets: readonly Target[] = [];
  #socket: Socket | undefined;
  #isConnected = false;
  /** Sent again to the next machine if this one refuses it. */
  #last: Buffer | undefined;
  constructor(ask: () => readonly Target[], answer: (data: Buffer) => void) {
    this.#ask = ask;
    this.#answer = answer;
  }

  #open(): void {
    const [target, ...rest] = this.#targets;
    this.#targets = rest;
    if (target === undefined) return;
    const socket = createSocket(target.host.includes(':') ? 'udp6' : 'udp4');
    this.#socket = socket;
    socket.on('message', this.#answer);
    // The machine is off, nothing listens there, or there is no route.
    socket.on('error', () => {
      if (this.#socket !== socket) return;
      this.#socket = undefined;
      this.#isConnected = false;
      socket.close();
      this.#open();
    });
    // Not as an argument of `connect`, which calls it after a failure too.
    socket.once('connect', () => {
      if (this.#socket !== socket) return;
      this.#isConnected = true;
      if (this.#last !== undefined) socket.send(this.#last);
    });
    socket.connect(target.port, target.host);
  }

  /** Datagrams that come before there is a socket are lost but for the last. When all have refused, the next one tries again. */
  send(data: Buffer): void {
    this.#last = data;
    if (this.#isConnected) this.#socket?.send(data);
    else if (this.#socket === undefined) {
      this.#targets = this.#ask();
      this.#open();
    }
  }

  close(): void {
    const socket = this.#socket;
    this.#socket = undefined;
    socket?.close();
  }
}

/** Passes datagrams on to the first target that takes them, and answers back. `targets` is asked for each new client, and again when all refused. */
export function passDatagrams(
  front: Socket,
  targets: () => readonly Target[],
  newFlow = (answer: (data: Buffer) => void): Pick<Flow, 'send' | 'close'> => new Flow(targets, answer),
): void {
  const flows = new Map<string, { readonly flow: ReturnType<typeof newFlow>; readonly timer: NodeJS.Timeout }>();
  const end = (key: string): void => {
    const row = flows.get(key);
    flows.delete(key);
    clearTimeout(row?.timer);
    row?.flow.close();
  };
  front.on('message', (data: Buffer, { address, port }: RemoteInfo) => {
    const key = `${address} ${port}`;
    let row = flows.get(key);
    if (row === undefined) {
      if (flows.size >= flowsMax) end(flows.keys().next().value ?? '');
      const flow = newFlow((answer) => front.send(answer, port, address));
      row = { flow, timer: setTimeout(() => end(key), idleMs) };
      flows.set(key, row);
    }
    row.timer.refresh();
    row.flow.send(data);
  });
  // An answer to a client that is gone.
  front.on('error', () => undefined);
  front.on('close', () => {
    for (const key of [...flows.keys()]) end(key);
  });
}
