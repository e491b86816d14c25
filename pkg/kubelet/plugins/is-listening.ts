import { once } from 'node:events';
import { connect } from 'node:net';
import { errorCode } from '../../base/errors.ts';

/** Reports whether a process listens on the socket. A killed process leaves the file behind. */
export async function isListening(socket: string): Promise<boolean> {
  const connection = connect(socket);
  try {
    await once(connection, 'connect');
    return true;
  } catch (err) {
    return !['ECONNREFUSED', 'ENOENT'].includes(errorCode(err) ?? '');
  } finally {
    connection.destroy();
  }
}
