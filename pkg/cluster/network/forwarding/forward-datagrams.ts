import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import type { Target } from './forward-plan.ts';
import { routeTo } from './pod-routes.ts';

/** A flow expires after this much idle time, like an established UDP entry in conntrack. */
const idleMs = 120_000;
/** A pod that is gone refuses nothing, so a flow checks this often that it still leads to one of the targets. */
const checkIntervalMs = 1_000;
/** Beyond this limit, the oldest flow is closed. */
const flowsMax = 1_000;

/** The datagrams of one client, and the replies to them. */
export class Flow {
  readonly #getTargets: () => readonly Target[];
  readonly #reply: (data: Buffer) => void;
  /** The targets that have not refused the flow yet. */
  #targets: readonly Target[] = [];
  #target: Target | undefined;
  #checkedMs = performance.now();
  #socket: Socket | undefined;
  #isConnected = false;
  /** Resent to the next target if the current one refuses it. */
  #last: Buffer | undefined;
  constructor(getTargets: () => readonly Target[], reply: (data: Buffer) => void) {
    this.#getTargets = getTargets;
    this.#reply = reply;
  }

  #open(): void {
    const [target, ...rest] = this.#targets;
    this.#targets = rest;
    this.#target = target;
    if (target === undefined) return;
    const socket = createSocket(target.host.includes(':') ? 'udp6' : 'udp4');
    this.#socket = socket;
    socket.on('message', this.#reply);
    // The node is off, its port is closed, or there is no route.
    socket.on('error', () => {
      if (this.#socket !== socket) return;
      this.close();
      this.#open();
    });
    // A callback passed to `connect` would also be called after a failure.
    socket.once('connect', () => {
      if (this.#socket !== socket) return;
      this.#isConnected = true;
      if (this.#last !== undefined) socket.send(this.#last);
    });
    routeTo(target).then(
      () => this.#socket === socket && socket.connect(target.port, target.host),
      (err: unknown) => socket.emit('error', err),
    );
  }

  /**
   * Until the socket is connected, only the last datagram is kept. If all targets have refused, the next one starts
   * over.
   */
  send(data: Buffer): void {
    this.#last = data;
    this.#closeIfTargetIsGone();
    if (this.#isConnected) this.#socket?.send(data);
    else if (this.#socket === undefined) {
      this.#targets = this.#getTargets();
      this.#open();
    }
  }

  #closeIfTargetIsGone(): void {
    if (performance.now() - this.#checkedMs < checkIntervalMs) return;
    this.#checkedMs = performance.now();
    const isCurrent = ({ host, port }: Target): boolean => host === this.#target?.host && port === this.#target.port;
    if (!this.#getTargets().some(isCurrent)) this.close();
  }

  close(): void {
    const socket = this.#socket;
    this.#socket = undefined;
    this.#isConnected = false;
    socket?.close();
  }
}

/**
 * Forwards datagrams to the first target that accepts them, and relays the replies. `targets` is called for each new
 * client, and again after all targets have refused.
 */
export function forwardDatagrams(front: Socket, targets: () => readonly Target[]): void {
  forwardFlows(front, (reply) => new Flow(targets, reply));
}

/** Gives the datagrams of each client to a flow of its own. */
export function forwardFlows(
  front: Socket,
  newFlow: (reply: (data: Buffer) => void) => Pick<Flow, 'send' | 'close'>,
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
      const flow = newFlow((reply) => front.send(reply, port, address));
      row = { flow, timer: setTimeout(() => end(key), idleMs).unref() };
      flows.set(key, row);
    }
    row.timer.refresh();
    row.flow.send(data);
  });
  // Sending a reply fails if the client is gone.
  front.on('error', () => undefined);
  front.on('close', () => {
    for (const key of [...flows.keys()]) end(key);
  });
}
