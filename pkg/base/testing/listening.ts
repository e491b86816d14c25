import { setTimeout as delay } from 'node:timers/promises';
import { canConnect } from '../http/can-connect.ts';

const againMs = 5;

/**
 * Resolves once this port of 127.0.0.1 accepts connections. A service may start listening long after `run` is called.
 */
export async function listening(port: number): Promise<void> {
  while (!(await canConnect({ host: '127.0.0.1', port }))) await delay(againMs);
}
