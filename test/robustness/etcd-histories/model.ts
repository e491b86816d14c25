import type { PutResponse } from '../../../pkg/generated/grpc/etcd.ts';
import type { Cluster } from './cluster.ts';
import type { MemberProcess } from './member-process.ts';

export interface AcknowledgedPut {
  readonly value: string;
  readonly revision: number;
  /** The member that has acknowledged it, and must therefore have it on its own disk. */
  readonly member: MemberProcess;
}

const writerCount = 8;

/** All that the cluster has acknowledged. */
export class Model {
  readonly keys = new Map<string, AcknowledgedPut>();
  readonly deletedKeys = new Set<string>();
  readonly leases = new Set<string>();
  readonly users = new Set<string>();
  readonly alarms = new Set<string>();
  compactedRevision = 0;
  isAuthEnabled = false;
  readonly #cluster: Cluster;
  #lastId = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  newId(): string {
    return String(++this.#lastId);
  }

  /** Writes a new key, and returns it. Each attempt has its own key, because a failed one may still take effect. */
  put(member: MemberProcess, { bytes = 100, lease = '0' } = {}): Promise<string> {
    return this.#cluster.waitFor(`a put on ${member.name}`, async () => {
      const key = `key-${this.newId()}`;
      const value = key.padEnd(bytes, key);
      const request = { key: Buffer.from(key), value: Buffer.from(value), lease };
      const { header } = await member.client.call<PutResponse>('KV/Put', request);
      this.keys.set(key, { value, revision: Number(header?.revision), member });
      return key;
    });
  }

  /** Writes at least `count` keys with concurrent clients. A client waits while its member is down. */
  async putMany(count: number, members: readonly MemberProcess[] = this.#cluster.members): Promise<void> {
    const write = async (writer: number): Promise<void> => {
      const member = members[writer % members.length] as MemberProcess;
      // The size decides which thread writes the log.
      const bytes = writer === 0 ? 6000 : 100;
      for (let done = 0; done < count / writerCount; done++) await this.put(member, { bytes });
    };
    await Promise.all(Array.from({ length: writerCount }, (_, writer) => write(writer)));
  }

  markDeleted(key: string): void {
    this.keys.delete(key);
    this.deletedKeys.add(key);
  }
}
