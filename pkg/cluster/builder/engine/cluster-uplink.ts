import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { canConnect } from '../../../base/http/can-connect.ts';
import { silentLogger } from '../../../base/log.ts';
import { uplinkSocket } from '../../network/uplink/registry-config.ts';
import { Uplink, type UplinkOptions } from '../../network/uplink/uplink.ts';
import { poll } from '../../host/poll.ts';

const startMsMax = 20_000;

/**
 * Calls `work` with the socket of the uplink that serves the nodes' pulls. An offline cluster has none, so one runs in
 * this process meanwhile. `sandbox` is the PID 1 of the cluster's sandbox.
 */
export async function withUplinkSocket<T>(
  sandbox: number,
  options: Pick<UplinkOptions, 'root' | 'config' | 'env'>,
  work: (socket: string) => Promise<T>,
): Promise<T> {
  const shared = `/proc/${sandbox}/root${uplinkSocket}`;
  if (await canConnect({ path: shared })) {
    return work(shared);
  }
  const socket = `${shared}.${randomBytes(6).toString('hex')}`;
  const stop = new AbortController();
  const running = new Uplink({ ...options, socket, logger: silentLogger }).run(stop.signal);
  try {
    await Promise.race([running, poll(() => canConnect({ path: socket }), startMsMax, 5)]);
    return await work(socket);
  } finally {
    stop.abort();
    await rm(socket, { force: true });
  }
}
