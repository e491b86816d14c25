import { connect, type NetConnectOpts } from 'node:net';

/** Reports whether the address accepts connections. If `timeout` is set and expires, returns false. */
export function canConnect(place: NetConnectOpts): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(place);
    const notify = (response: boolean): void => {
      socket.destroy();
      resolve(response);
    };
    socket.once('connect', () => notify(true));
    for (const event of ['error', 'timeout']) socket.once(event, () => notify(false));
  });
}
