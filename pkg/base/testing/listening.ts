import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

const againMs = 5;

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: '127.0.0.1', port });
    socket.once('error', () => resolve(false));
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
  });
}

/**
 * Resolves once this port of 127.0.0.1 accepts connections. A service may start listening long after `run` is called.
 */
export async function listening(port: number): Promise<void> {
  while (!(await accepts(port))) await delay(againMs);
}
