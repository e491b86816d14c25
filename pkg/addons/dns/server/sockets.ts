import type { Responder } from './responder.ts';
import { TcpListener } from './tcp-listener.ts';
import { UdpListener } from './udp-listener.ts';

/** Responders by "address port". */
export type RespondersByAddress = ReadonlyMap<string, Responder>;

/** Errors on a host without IPv6. */
const withoutFamily = new Set(['EAFNOSUPPORT', 'EADDRNOTAVAIL', 'EINVAL']);

/**
 * The listening sockets. A change keeps the sockets that are still needed open, and either succeeds completely or has
 * no effect.
 */
export class Sockets {
  #open = new Map<string, readonly (UdpListener | TcpListener)[]>();

  /**
   * Opens and closes sockets to match `responders`. Throws without changing anything when an address is not available.
   */
  async change(responders: RespondersByAddress): Promise<void> {
    const opened = new Map<string, readonly (UdpListener | TcpListener)[]>();
    try {
      for (const [key, responder] of responders)
        if (!this.#open.has(key)) opened.set(key, await openBoth(key, responder));
    } catch (err) {
      await closeAll(opened);
      throw err;
    }
    const former = this.#open;
    this.#open = new Map(
      [...responders].map(([key, responder]) => {
        const listeners = former.get(key) ?? opened.get(key) ?? [];
        for (const listener of listeners) listener.responder = responder;
        return [key, listeners];
      }),
    );
    await closeAll(new Map([...former].filter(([key]) => !responders.has(key))));
  }
}

async function openBoth(key: string, responder: Responder): Promise<readonly (UdpListener | TcpListener)[]> {
  const [address = '', port] = key.split(' ');
  const at = { address, port: Number(port) };
  const listeners = [new UdpListener(at, responder), new TcpListener(at, responder)];
  try {
    for (const listener of listeners) await listener.open();
    return listeners;
  } catch (cause) {
    await Promise.all(listeners.map((listener) => listener.close()));
    const { code = '' } = cause as NodeJS.ErrnoException;
    if (address === '::' && withoutFamily.has(code)) return [];
    const fix =
      code === 'EACCES'
        ? '; ports below 1024 require the capability NET_BIND_SERVICE'
        : code === 'EADDRINUSE'
          ? '; another process uses the port'
          : '';
    throw new Error(`cannot listen on ${address} port ${port}: ${code}${fix}`, { cause });
  }
}

async function closeAll(listeners: ReadonlyMap<string, readonly (UdpListener | TcpListener)[]>): Promise<void> {
  await Promise.all([...listeners.values()].flat().map((listener) => listener.close()));
}
