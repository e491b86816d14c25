import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { must } from '../../base/assert.ts';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import type { TlsOptions } from './member-calls.ts';
import { EtcdClient } from './etcd-client.ts';
import { freePorts } from '../../base/testing/free-ports.ts';

/** Debian's etcd, or the command in COXSWAIN_TEST_ETCD, to which etcd's flags are appended. */
const command = (process.env['COXSWAIN_TEST_ETCD'] ?? '/usr/bin/etcd').split(' ');

export const etcdAvailable = existsSync(must(command[0], 'a program'));

interface Member {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  child: ChildProcess | undefined;
}

/** Real etcd members on loopback ports, for tests. `stop` removes their processes and data. */
export class EtcdCluster {
  readonly #dir = mkdtempSync(path.join(tmpdir(), 'coxswain-etcd-'));
  readonly #members: readonly Member[];
  readonly #tls: Required<TlsOptions> | undefined;
  #started = false;
  private constructor(members: readonly Member[], tls: Required<TlsOptions> | undefined) {
    this.#members = members;
    this.#tls = tls;
  }
  /** With `tls`, members serve that certificate and require client certificates from the same CA. */
  static async start(count: number, tls?: Required<TlsOptions>): Promise<EtcdCluster> {
    const ports = await freePorts(count * 2);
    const scheme = tls === undefined ? 'http' : 'https';
    const cluster = new EtcdCluster(
      Array.from({ length: count }, (_, i) => ({
        name: `m${i}`,
        clientUrl: `${scheme}://127.0.0.1:${ports[2 * i]}`,
        peerUrl: `http://127.0.0.1:${ports[2 * i + 1]}`,
        child: undefined,
      })),
      tls,
    );
    // A test run that ends early must not leave members behind.
    process.once('exit', () => cluster.#members.forEach((member) => member.child?.kill('SIGKILL')));
    for (let i = 0; i < count; i++) cluster.startMember(i);
    await cluster.#waitReady();
    cluster.#started = true;
    return cluster;
  }
  get endpoints(): readonly string[] {
    return this.#members.map((member) => member.clientUrl);
  }
  startMember(index: number): void {
    const member = must(this.#members[index], 'a member');
    const [executable = '', ...first] = command;
    member.child = spawn(
      executable,
      [
        ...first,
        '--name',
        member.name,
        '--data-dir',
        path.join(this.#dir, member.name),
        '--listen-client-urls',
        member.clientUrl,
        '--advertise-client-urls',
        member.clientUrl,
        '--listen-peer-urls',
        member.peerUrl,
        '--initial-advertise-peer-urls',
        member.peerUrl,
        '--initial-cluster',
        this.#members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(','),
        '--initial-cluster-state',
        this.#started ? 'existing' : 'new',
        '--heartbeat-interval',
        '50',
        '--election-timeout',
        '500',
        ...this.#tlsFlags(),
      ],
      { stdio: ['ignore', 'ignore', process.env['COXSWAIN_TEST_LOUD'] === undefined ? 'ignore' : 'inherit'] },
    );
  }
  /** Sends SIGKILL to simulate a crash. Resolves when the process has exited. */
  async killMember(index: number): Promise<void> {
    const member = must(this.#members[index], 'a member');
    const { child } = member;
    member.child = undefined;
    if (child === undefined || child.exitCode !== null) return;
    const gone = new Promise((resolve) => {
      child.once('exit', resolve);
    });
    child.kill('SIGKILL');
    await gone;
  }
  #tlsFlags(): readonly string[] {
    if (this.#tls === undefined) return [];
    const files = {
      ca: path.join(this.#dir, 'ca.crt'),
      cert: path.join(this.#dir, 'tls.crt'),
      key: path.join(this.#dir, 'tls.key'),
    };
    for (const name of ['ca', 'cert', 'key'] as const) writeFileSync(files[name], this.#tls[name]);
    return ['--cert-file', files.cert, '--key-file', files.key, '--trusted-ca-file', files.ca, '--client-cert-auth'];
  }
  async stop(): Promise<void> {
    for (let i = 0; i < this.#members.length; i++) await this.killMember(i);
    rmSync(this.#dir, { recursive: true, force: true });
  }
  async #waitReady(): Promise<void> {
    const client = new EtcdClient({
      endpoints: this.endpoints,
      ...(this.#tls === undefined ? {} : { tls: this.#tls }),
      clock: new SystemClock(),
      logger: silentLogger,
    });
    try {
      await client.range({ key: 'ready' }, { timeoutMs: 30_000 });
    } finally {
      await client.close();
    }
  }
}
