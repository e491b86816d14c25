/**
 * The port forwarder runs in the sandbox, and cannot return to the host's network namespace. The port opener stays
 * there, and passes it sockets over an IPC channel. deploy/node/await-request.sh starts it for the first port.
 */
import { randomUUID } from 'node:crypto';
import {
  type HostListener,
  type HostListeners,
  type Opened,
  type PortRequest,
  requestText,
  sendPorts,
} from './forward-listen.ts';

/** The script consumes this message whenever the opener is not running, so it precedes each order. */
const wakeUp = 'wake up';
const replyMsMax = 20_000;

/** Either process can restart while the channel stays, so each reply names its order. */
interface Order {
  readonly id: string;
  readonly requests: readonly string[];
}

/** A reply without a socket is the last one. */
type Reply = Pick<Order, 'id'> & Partial<Opened>;

/** Runs the port opener. It holds 13 MB, so it exits after `idleMs` without an order, or when the channel closes. */
export function servePorts(idleMs = 30_000): void {
  let idleTimer: NodeJS.Timeout | undefined;
  const fulfill = async ({ id, requests }: Order): Promise<void> => {
    const label: Reply = { id };
    await sendPorts(requests, label);
    process.send?.(label);
    clearTimeout(idleTimer);
    idleTimer = setTimeout(() => process.exit(), idleMs).unref();
  };
  process.on('message', (order: Order | typeof wakeUp) => {
    // After an exit between the two messages, the script would consume the order.
    clearTimeout(idleTimer);
    if (order !== wakeUp) void fulfill(order);
  });
}

/** Opens ports on the host from inside the sandbox. Calls must not overlap. */
export async function openHostPorts(requests: readonly PortRequest[]): Promise<HostListeners> {
  const order: Order = { id: randomUUID(), requests: requests.map(requestText) };
  const listeners = requests.map((): HostListener | undefined => undefined);
  const { promise, resolve, reject } = Promise.withResolvers<HostListeners>();
  const receive = (message: unknown, handle: unknown): void => {
    const { id, index, port } = message as Reply;
    const server = handle as HostListener['server'] | undefined;
    if (id !== order.id) server?.close();
    else if (server === undefined || index === undefined || port === undefined) resolve(listeners);
    else listeners[index] = { port, server };
  };
  const timer = setTimeout(() => reject(new Error('the port opener does not respond')), replyMsMax);
  process.on('message', receive);
  try {
    for (const message of [wakeUp, order]) {
      process.send?.(message, (cause) => cause && reject(new Error('the port opener has exited', { cause })));
    }
    return await promise;
  } catch (err) {
    for (const listener of listeners) listener?.server.close();
    throw err;
  } finally {
    clearTimeout(timer);
    process.off('message', receive);
  }
}
