import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { memberFlags } from '../../support/etcd-member.ts';
import { LimitedProcess } from './limited-process.ts';

export interface LimitedEtcd {
  readonly etcd: LimitedProcess;
  readonly clientPort: number;
  readonly peerPort: number;
}

/** Starts a single etcd member with limits on its heap and CPU time. Does not wait until it serves. */
export async function startLimitedEtcd(cpuSeconds: number, heapMb?: number): Promise<LimitedEtcd> {
  const clientPort = await freePort();
  const peerPort = await freePort();
  const clientUrl = `http://127.0.0.1:${clientPort}`;
  const peerUrl = `http://127.0.0.1:${peerPort}`;
  const etcd = new LimitedProcess(
    cpuSeconds,
    (directory) => [
      bundledBinary('etcd'),
      ...memberFlags({ name: 'default', dataDirectory: `${directory}/data`, clientUrl, peerUrl }),
    ],
    heapMb,
  );
  return { etcd, clientPort, peerPort };
}
