import { connect } from 'node:net';

/**
 * Whether a port on 127.0.0.1 has a listener. A reset connection counts, because the forwarder resets connections while
 * the API server is down.
 */
export function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    const tell = (answer: boolean): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.once('connect', () => tell(true));
    socket.once('error', (err: NodeJS.ErrnoException) => tell(err.code !== 'ECONNREFUSED'));
  });
}
