import { spawn, type ChildProcess } from 'node:child_process';
import { mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { MoveLeaderRequest, StatusResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { codec } from '../../../pkg/etcd/wire/codec.ts';
import { launch } from '../../support/control-plane/launcher.ts';
import { Connection, frame } from './wire.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { endWithParent } from '../../support/control-plane/end-with-parent.ts';

export type Implementation = 'ours' | 'etcd';

const startMaxMs = 60_000;
/** Linux reports CPU time in hundredths of a second. */
const millisecondsPerTick = 10;
const probe = frame(codec<object>('etcdserverpb.RangeRequest').encode({ key: Buffer.from('probe') }));

interface Member {
  readonly name: string;
  readonly clientPort: number;
  readonly peerPort: number;
  child: ChildProcess | undefined;
}

const bundle = process.env['BENCH_BUNDLE'] ?? path.resolve(__dirname, '../../../dist/coxswain.cjs');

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
    return Math.max(
      ...this.#members.map((member) => {
        const status = readFileSync(`/proc/${String(member.child?.pid)}/status`, 'utf8');
        return Number(/^VmRSS:\s+(\d+) kB/m.exec(status)?.[1]) * 1024;
      }),
    );
  }

  /** Returns the total CPU time of all members so far, in milliseconds. */
  cpuMs(): number {
    return this.#members.reduce((sum, member) => {
      const fields =
        readFileSync(`/proc/${String(member.child?.pid)}/stat`, 'utf8')
          .split(') ')[1]
          ?.split(' ') ?? [];
      return sum + (Number(fields[11]) + Number(fields[12])) * millisecondsPerTick;
    }, 0);
  }

  async kill(signal: NodeJS.Signals): Promise<void> {
    await Promise.all(
      this.#members.map(async (member) => {
        const { child } = member;
        member.child = undefined;
        if (child === undefined || child.exitCode !== null) return;
        const gone = new Promise((resolve) => {
          child.once('exit', resolve);
        });
        child.kill(signal);
        await gone;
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
    const flags = [
      '--name',
      member.name,
      '--data-dir',
      path.join(this.#directory, member.name),
      '--initial-cluster',
      cluster,
      '--listen-client-urls',
      origin(member.clientPort),
      '--advertise-client-urls',
      origin(member.clientPort),
      '--listen-peer-urls',
      origin(member.peerPort),
      '--initial-advertise-peer-urls',
      origin(member.peerPort),
      '--snapshot-count',
      '10000',
    ];
    const log = openSync(path.join(this.#directory, `${member.name}.log`), 'a');
    const [program = '', ...args] =
      this.implementation === 'ours'
        ? launch(bundle, 'etcd', flags)
        : [process.env['ETCD_BIN'] ?? 'etcd', '--logger=zap', '--log-level=error', ...flags];
    return endWithParent(spawn(program, args, { stdio: ['ignore', log, log] }));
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
