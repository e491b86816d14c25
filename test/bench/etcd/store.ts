import type { ChildProcess } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { MoveLeaderRequest, StatusResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { codec } from '../../../pkg/etcd/wire/codec.ts';
import { launch } from '../../support/control-plane/launcher.ts';
import { memberFlags, startMember, stopMember } from '../../support/etcd-member.ts';
import { cpuSecondsOf, residentMb } from '../../support/process-usage.ts';
import { Connection, frame } from './wire.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { endWithParent } from '../../support/control-plane/end-with-parent.ts';

export type Implementation = 'ours' | 'etcd';

const startMaxMs = 60_000;
const probe = frame(codec<object>('etcdserverpb.RangeRequest').encode({ key: Buffer.from('probe') }));

interface Member {
  readonly name: string;
  readonly clientPort: number;
  readonly peerPort: number;
  child: ChildProcess | undefined;
}

const bundle = process.env['BENCH_BUNDLE'] ?? path.resolve(import.meta.dirname, '../../../dist/coxswain.cjs');

/** A cluster of member processes on loopback, ours or etcd's, with the same flags. */
export class StoreUnderTest {
  readonly implementation: Implementation;
  readonly #directory: string;
  readonly #members: readonly Member[];
  private constructor(implementation: Implementation, directory: string, members: readonly Member[]) {
    this.implementation = implementation;
    this.#directory = directory;
    this.#members = members;
  }

  /**
   * Starts a cluster and resolves when it serves a linearizable read. The first member is made the leader, because
   * latency depends on whether the client is connected to the leader.
   */
  static async start(implementation: Implementation, size: number, directory: string): Promise<StoreUnderTest> {
    const members: Member[] = [];
    for (let i = 1; i <= size; i++)
      members.push({ name: `m${i}`, clientPort: await freePort(), peerPort: await freePort(), child: undefined });
    const store = new StoreUnderTest(implementation, path.join(directory, `${implementation}-${size}`), members);
    await store.restart();
    await store.#moveLeaderToFirst();
    return store;
  }

  get origins(): readonly string[] {
    return this.#members.map((member) => origin(member.clientPort));
  }

  /** Starts the stopped members, and returns the milliseconds until they respond. */
  async restart(): Promise<number> {
    const startMs = performance.now();
    mkdirSync(this.#directory, { recursive: true });
    for (const member of this.#members) member.child ??= this.#spawn(member);
    await Promise.all(this.#members.map((member) => answers(origin(member.clientPort), startMs + startMaxMs)));
    return performance.now() - startMs;
  }

  /** Returns the resident memory of the largest member, in bytes. */
  residentBytes(): number {
    return Math.max(...this.#members.map(({ child }) => residentMb(child?.pid ?? 0) * 2 ** 20));
  }

  /** Returns the total CPU time of all members so far, in milliseconds. */
  cpuMs(): number {
    return this.#members.reduce((sum, { child }) => sum + cpuSecondsOf(child?.pid ?? 0).own * 1000, 0);
  }

  async kill(signal: NodeJS.Signals): Promise<void> {
    await Promise.all(
      this.#members.map(async (member) => {
        const { child } = member;
        member.child = undefined;
        await stopMember(child, signal);
      }),
    );
  }

  async destroy(): Promise<void> {
    await this.kill('SIGKILL');
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #moveLeaderToFirst(): Promise<void> {
    const status = codec<StatusResponse>('etcdserverpb.StatusResponse');
    const statuses = await Promise.all(
      this.origins.map(async (url) =>
        status.decode(await send(url, '/etcdserverpb.Maintenance/Status', Buffer.alloc(0))),
      ),
    );
    const targetID = statuses[0]?.header?.member_id ?? 0;
    const leader = statuses.findIndex((one) => one.header?.member_id === statuses[0]?.leader);
    if (leader > 0)
      await send(
        this.origins[leader] as string,
        '/etcdserverpb.Maintenance/MoveLeader',
        codec<MoveLeaderRequest>('etcdserverpb.MoveLeaderRequest').encode({ targetID }),
      );
  }
  #spawn(member: Member): ChildProcess {
    const cluster = this.#members.map((one) => `${one.name}=${origin(one.peerPort)}`).join(',');
    const { name, clientPort, peerPort } = member;
    const dataDirectory = path.join(this.#directory, name);
    const flags = [
      ...memberFlags({ name, dataDirectory, clientUrl: origin(clientPort), peerUrl: origin(peerPort) }),
      `--initial-cluster=${cluster}`,
      '--snapshot-count=10000',
    ];
    const command =
      this.implementation === 'ours'
        ? launch(bundle, 'etcd', flags)
        : [process.env['ETCD_BIN'] ?? 'etcd', '--logger=zap', '--log-level=error', ...flags];
    return endWithParent(startMember(command, `${dataDirectory}.log`));
  }
}

function origin(port: number): string {
  return `http://127.0.0.1:${port}`;
}

/** Makes a unary call and returns the encoded response. */
async function send(url: string, method: string, request: Buffer): Promise<Buffer> {
  const connection = new Connection(url);
  try {
    return await new Promise((resolve, reject) => {
      const stream = connection.duplex(method, resolve);
      stream.on('close', () => reject(new Error(`${url} does not respond to ${method}`)));
      stream.end(frame(request));
    });
  } finally {
    connection.close();
  }
}

async function answers(url: string, deadlineMs: number): Promise<void> {
  for (;;) {
    const connection = new Connection(url);
    try {
      await connection.unary('/etcdserverpb.KV/Range', probe);
      return;
    } catch (cause) {
      if (performance.now() > deadlineMs) throw new Error(`${url} does not respond`, { cause });
      await delay(10);
    } finally {
      connection.close();
    }
  }
}
