import { once } from 'node:events';
import { connect, type NetConnectOpts } from 'node:net';
import { errorCode } from '../errors.ts';

/** Reports whether a process listens at the address, even one that resets connections or has a full backlog. */
export async function isListening(address: NetConnectOpts): Promise<boolean> {
  const connection = connect(address);
  try {
    await once(connection, 'connect');
    return true;
  } catch (err) {
    return !['ECONNREFUSED', 'ENOENT'].includes(errorCode(err) ?? '');
  } finally {
    connection.destroy();
  }
}
