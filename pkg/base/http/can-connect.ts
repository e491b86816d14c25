import { connect, type NetConnectOpts } from 'node:net';

/** Reports whether the address accepts connections. If `timeout` is set and expires, returns false. */
export function canConnect(address: NetConnectOpts): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(address);
    const notify = (response: boolean): void => {
      socket.destroy();
      resolve(response);
    };
    socket.once('connect', () => notify(true));
    for (const event of ['error', 'timeout']) socket.once(event, () => notify(false));
  });
}
