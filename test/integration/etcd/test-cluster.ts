import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { credentials, makeGenericClientConstructor, type Client } from '@grpc/grpc-js';
import { serviceDefinition } from '../../../pkg/etcd/wire/codec.ts';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { isRunning, memberFlags, startMember, stopMember } from '../../support/etcd-member.ts';

/** For tests: member processes on loopback ports, run from a bundle like the shipped one. */
export interface TestMember {
  readonly name: string;
  readonly clientPort: number;
  readonly peerPort: number;
  process: ChildProcess | undefined;
}

export interface TestClusterOptions {
  /** Extra flags for every member. */
  readonly flags?: readonly string[];
  readonly scheme?: 'http' | 'https';
}

interface MemberListResponse {
  readonly members: readonly { readonly clientURLs: readonly string[] }[];
}

const exitTimeoutMs = 90_000;

export class TestCluster {
  readonly directory: string;
  readonly members: TestMember[];
  readonly #options: TestClusterOptions;
  private constructor(directory: string, members: TestMember[], options: TestClusterOptions) {
    this.directory = directory;
    this.members = members;
    this.#options = options;
  }
  static async create(options: TestClusterOptions = {}): Promise<TestCluster> {
    const directory = mkdtempSync(path.join(tmpdir(), 'etcd-test-'));
    const members: TestMember[] = [];
    for (const name of ['e1', 'e2', 'e3'])
      members.push({ name, clientPort: await freePort(), peerPort: await freePort(), process: undefined });
    return new TestCluster(directory, members, options);
  }
  url(port: number): string {
    return `${this.#options.scheme ?? 'http'}://127.0.0.1:${port}`;
  }
  get endpoints(): string {
    return this.members.map((member) => this.url(member.clientPort)).join(',');
  }
  /** Adds a member to `members` without starting it. */
  async newMember(name: string): Promise<TestMember> {
    const member: TestMember = { name, clientPort: await freePort(), peerPort: await freePort(), process: undefined };
    this.members.push(member);
    return member;
  }
  log(member: TestMember): string {
    return readFileSync(path.join(this.directory, `${member.name}.log`), 'utf8');
  }
  start(member: TestMember, ...flags: readonly string[]): void {
    const cluster = this.members.map((one) => `${one.name}=${this.url(one.peerPort)}`).join(',');
    const { name, clientPort, peerPort } = member;
    const dataDirectory = path.join(this.directory, name);
    const args = [
      ...memberFlags({ name, dataDirectory, clientUrl: this.url(clientPort), peerUrl: this.url(peerPort) }),
      ...(flags.includes('--initial-cluster') ? [] : [`--initial-cluster=${cluster}`]),
      '--heartbeat-interval=50',
      '--election-timeout=500',
      ...(this.#options.flags ?? []),
      ...flags,
    ];
    member.process = startMember([process.execPath, bundledBinary('etcd'), ...args], `${dataDirectory}.log`);
  }
  startAll(): void {
    for (const member of this.members) this.start(member);
  }
  /** Resolves when every member responds. Two members serve writes while the third is still starting. */
  async waitUntilServing(): Promise<void> {
    for (const { clientPort } of this.members) {
      const client = new TestClient(clientPort, 'etcdserverpb.Maintenance');
      await eventually(() => client.call('Status', {})).finally(() => client.close());
    }
  }
  /**
   * Resolves when the cluster knows that every member has run. `etcdctl member list` shows the initial members as
   * "started" before that, but without client URLs.
   */
  async waitUntilPublished(): Promise<void> {
    for (const { clientPort } of this.members) {
      const client = new TestClient(clientPort, 'etcdserverpb.Cluster');
      const isPublished = async (): Promise<boolean> => {
        const { members } = await client.call<MemberListResponse>('MemberList', {});
        return members.every(({ clientURLs }) => clientURLs.length > 0);
      };
      const options = { intervalMs: 20, retriesErrors: true, details: () => this.describeMembers() };
      await until('the client URLs of all members', isPublished, options).finally(() => client.close());
    }
  }
  /** Returns the state of each started member, and the end of its log. */
  describeMembers(): string {
    const reports = this.members.flatMap((member) => {
      if (member.process === undefined) return [];
      const state = isRunning(member.process) ? 'is running' : 'has exited';
      return `${member.name} ${state}:\n${this.log(member).slice(-4000)}`;
    });
    return reports.join('\n');
  }
  /** Throws if a member has exited, other than through `end`. */
  requireRunning(): void {
    const exited = this.members.find((member) => member.process !== undefined && !isRunning(member.process));
    if (exited !== undefined) throw new Error(`${exited.name} has exited:\n${this.log(exited).slice(-4000)}`);
  }
  /** Returns the exit code of a member that is expected to exit by itself. Throws with its log if it keeps running. */
  async exitCode(member: TestMember): Promise<number | null> {
    const { process: child } = member;
    if (child === undefined) throw new Error(`${member.name} was not started`);
    if (isRunning(child))
      await once(child, 'exit', { signal: AbortSignal.timeout(exitTimeoutMs) }).catch(() => {
        throw new Error(`${member.name} is still running:\n${this.log(member).slice(-4000)}`);
      });
    return child.exitCode;
  }
  /** Ends the process and resolves when it has exited. */
  async end(member: TestMember, signal: NodeJS.Signals): Promise<void> {
    const { process: child } = member;
    member.process = undefined;
    await stopMember(child, signal);
  }
  async destroy(): Promise<void> {
    await Promise.all(this.members.map((member) => this.end(member, 'SIGKILL')));
    rmSync(this.directory, { recursive: true, force: true });
  }
}

type Call = (
  request: object,
  options: { readonly deadline: number },
  callback: (err: Error | null, response: unknown) => void,
) => void;

/** A client for one service of a member. */
export class TestClient {
  readonly #client: Client;
  constructor(port: number, service: string) {
    this.#client = new (makeGenericClientConstructor(serviceDefinition(service), service))(
      `127.0.0.1:${port}`,
      credentials.createInsecure(),
      {
        'grpc.initial_reconnect_backoff_ms': 50,
        'grpc.max_reconnect_backoff_ms': 200,
        'grpc.use_local_subchannel_pool': 1,
        'grpc.max_receive_message_length': -1,
      },
    );
  }
  call<T>(method: string, request: object, timeoutMs = 3000): Promise<T> {
    return new Promise((resolve, reject) => {
      const methods = this.#client as unknown as Record<string, Call>;
      methods[method]?.call(this.#client, request, { deadline: Date.now() + timeoutMs }, (err, response) => {
        if (err === null) resolve(response as T);
        else reject(err);
      });
    });
  }
  close(): void {
    this.#client.close();
  }
}

/** Retries `attempt` until it succeeds; reports the last error after the deadline. */
export async function eventually<T>(attempt: () => Promise<T>, timeoutMs = 60_000): Promise<T> {
  const probe = async () => ({ result: await attempt() });
  return (await until(String(attempt), probe, { timeoutMs, intervalMs: 20, retriesErrors: true })).result;
}
