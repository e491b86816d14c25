import { AssertionError } from 'node:assert';
import { execFile } from 'node:child_process';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { randomInt, SeededRandom } from '../../../pkg/base/random.ts';
import { untilAborted } from '../../../pkg/base/signals.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import type { StatusResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { loopbackUrl, MemberProcess } from './member-process.ts';

export const stopKinds = ['clean stop', 'kill', 'power cut'] as const;
export type StopKind = (typeof stopKinds)[number];

export const snapshotCount = 100;

export interface ClusterOptions {
  readonly seed: number;
  readonly program: readonly string[];
  readonly etcdutl: readonly string[];
  readonly directory: string;
  /** The first port of a block from `freePortBlock`. */
  readonly firstPort: number;
}

/** The processes of one history. Every wait ends as soon as a member exits unexpectedly. */
export class Cluster {
  /** The present members. */
  members: MemberProcess[] = [];
  readonly #allMembers: MemberProcess[] = [];
  readonly #options: ClusterOptions;
  readonly #random: SeededRandom;
  readonly #failure = new AbortController();
  #nextPort: number;

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed);
    this.#nextPort = options.firstPort;
  }

  pick<T>(choices: readonly T[]): T {
    return must(choices[randomInt(this.#random, 0, choices.length)], 'a choice');
  }

  fraction(): number {
    return this.#random.next();
  }

  shuffled<T>(items: readonly T[]): T[] {
    const ranked = items.map((item) => ({ item, rank: this.#random.next() }));
    return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item);
  }

  /** Adds a member to `members`, but does not start it. */
  async createMember(): Promise<MemberProcess> {
    const name = `e${this.#allMembers.length + 1}`;
    const member = new MemberProcess({
      name,
      program: this.#options.program,
      directory: path.join(this.#options.directory, name),
      clientPort: this.#nextPort++,
      peerPort: this.#nextPort++,
      onUnexpectedExit: (failure) => this.#failure.abort(failure),
    });
    this.#allMembers.push(member);
    this.members.push(member);
    await this.assignPeerUrl(member);
    return member;
  }

  async assignPeerUrl(member: MemberProcess): Promise<void> {
    const port = this.#nextPort++;
    await member.proxy.listen(port);
    member.peerUrl = loopbackUrl(port);
  }

  start(member: MemberProcess, state: 'new' | 'existing' = 'existing'): void {
    this.#failure.signal.throwIfAborted();
    const flags = [
      `--initial-cluster=${this.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join()}`,
      `--initial-cluster-state=${state}`,
      `--snapshot-count=${snapshotCount}`,
      '--experimental-snapshot-catchup-entries=10',
      // The check would delay each membership change until five seconds after the last restart.
      '--strict-reconfig-check=false',
      '--bcrypt-cost=4',
    ];
    const delaysThreads = state === 'new' || this.pick([true, false, false]);
    member.start(flags, delaysThreads);
  }

  async stop(members: readonly MemberProcess[], kind: StopKind): Promise<void> {
    for (const member of members) member.signal(kind === 'clean stop' ? 'SIGTERM' : 'SIGKILL');
    await this.waitFor('the processes to exit', () => members.every(({ isRunning }) => !isRunning));
    if (kind !== 'power cut') return;
    for (const member of members) member.loseUnsyncedWrites();
  }

  recover(members: readonly MemberProcess[]): Promise<{ readonly hasSucceeded: boolean; readonly report: string }> {
    const directories = members.map(({ dataDirectory }) => dataDirectory);
    const args = [...this.#options.etcdutl, 'recover', `--data-dir=${directories.join()}`];
    return new Promise((resolve) => {
      execFile(process.execPath, args, (err, stdout, stderr) =>
        resolve({ hasSucceeded: err === null, report: stdout + stderr }),
      );
    });
  }

  /** Polls until the probe returns neither false nor undefined. It retries errors, but not a failed assertion. */
  waitFor<T>(what: string, probe: () => T | false | undefined | Promise<T | false | undefined>): Promise<T> {
    const { signal } = this.#failure;
    let lastError = 'none';
    const attempt = async (): Promise<T | false | undefined> => {
      signal.throwIfAborted();
      try {
        return await probe();
      } catch (cause) {
        if (cause instanceof AssertionError) throw cause;
        lastError = errorMessage(cause);
        return undefined;
      }
    };
    const options = { timeoutMs: 90_000, intervalMs: 50, details: () => `last error: ${lastError}` };
    return untilAborted(until(what, attempt, options), signal);
  }

  /** Repeats a call until the member acknowledges it. */
  call<T>(member: MemberProcess, method: string, request: object = {}): Promise<T> {
    return this.waitFor(`${method} on ${member.name}`, () => member.client.call<T>(method, request));
  }

  /** Like `call`, for a change that fails with the error `whenDone` if an earlier attempt has made it. */
  async change(member: MemberProcess, method: string, request: object, whenDone: string): Promise<void> {
    let attempts = 0;
    await this.waitFor(`${method} on ${member.name}`, () => {
      attempts++;
      return member.client.call(method, request).catch((cause: unknown) => {
        if (!errorMessage(cause).includes(whenDone)) throw cause;
        if (attempts === 1) throw new AssertionError({ message: `${method} failed: ${errorMessage(cause)}` });
        return true;
      });
    });
  }

  async memberId(member: MemberProcess): Promise<string> {
    const { header } = await this.call<StatusResponse>(member, 'Maintenance/Status');
    return String(header?.member_id);
  }

  describe(): string {
    return this.#allMembers.map(({ name, logTail }) => `The end of the log of ${name}:\n${logTail}`).join('\n');
  }

  async destroy(): Promise<void> {
    this.#failure.abort(new Error('the history has ended'));
    for (const member of this.#allMembers) member.signal('SIGKILL');
    await until('the processes to exit', () => this.#allMembers.every(({ isRunning }) => !isRunning));
    for (const member of this.#allMembers) {
      member.client.close();
      await member.proxy.close();
    }
  }
}
