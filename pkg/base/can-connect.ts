import { connect, type NetConnectOpts } from 'node:net';

/** Whether a connection can be made there now. With a `timeout`, silence means no. */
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
