import { connect } from 'node:net';

/**
 * Whether something listens at a port of 127.0.0.1. What ends the connection at once listens, too: a forwarder does so while
 * there is no API server behind it.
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
