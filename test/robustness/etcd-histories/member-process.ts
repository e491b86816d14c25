import type { ChildProcess } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import path from 'node:path';
import { isRunning, memberFlags, startMember } from '../../support/etcd-member.ts';
import { MemberClient } from './member-client.ts';
import { PeerProxy } from './peer-proxy.ts';

export const loopbackUrl = (port: number): string => `http://127.0.0.1:${port}`;

export interface MemberOptions {
  /** The arguments with which Node.js runs etcd. */
  readonly program: readonly string[];
  readonly name: string;
  readonly directory: string;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly onUnexpectedExit: (failure: Error) => void;
}

/** One member across its restarts. */
export class MemberProcess {
  readonly name: string;
  readonly dataDirectory: string;
  readonly proxy: PeerProxy;
  readonly client: MemberClient;
  /** The URL of the proxy. */
  peerUrl = '';
  readonly #options: MemberOptions;
  #child: ChildProcess | undefined;
  #isExpectedExit: (code: number | null) => boolean = () => false;

  constructor(options: MemberOptions) {
    this.#options = options;
    this.name = options.name;
    this.dataDirectory = this.#file('data');
    this.proxy = new PeerProxy(options.peerPort);
    this.client = new MemberClient(options.clientPort);
    mkdirSync(options.directory);
  }

  get isRunning(): boolean {
    return this.#child !== undefined && isRunning(this.#child);
  }

  get logTail(): string {
    return this.#child === undefined ? '' : readFileSync(this.#file('log'), 'utf8').slice(-3000);
  }

  start(flags: readonly string[], delaysThreads: boolean): void {
    const { program, name, directory, clientPort, peerPort, onUnexpectedExit } = this.#options;
    const settings = {
      name,
      dataDirectory: this.dataDirectory,
      clientUrl: loopbackUrl(clientPort),
      peerUrl: this.peerUrl,
    };
    const command = [
      'env',
      `HISTORY_MEMBER_DIRECTORY=${directory}`,
      `HISTORY_DELAYS_THREADS=${delaysThreads}`,
      `NODE_OPTIONS=--require ${JSON.stringify(path.join(import.meta.dirname, 'preload.cjs'))}`,
      process.execPath,
      ...program,
      ...memberFlags(settings).filter((flag) => !flag.startsWith('--listen-peer-urls')),
      `--listen-peer-urls=${loopbackUrl(peerPort)}`,
      ...flags,
    ];
    this.#isExpectedExit = () => false;
    this.#child = startMember(command, this.#file('log'));
    this.#child.on('exit', (code, signal) => {
      this.client.close();
      if (!this.#isExpectedExit(code)) onUnexpectedExit(new Error(`${name} exited with ${signal ?? `code ${code}`}`));
    });
  }

  signal(signal: 'SIGTERM' | 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    if (signal === 'SIGTERM') this.#isExpectedExit = (code) => code === 0;
    if (signal === 'SIGKILL') this.#isExpectedExit = () => true;
    this.#child?.kill(signal);
  }

  /** Lets the running process exit by itself, if it logs this reason. */
  expectExit(reason: string): void {
    this.#isExpectedExit = () => this.logTail.includes(reason);
  }

  /** `failing` applies to the next sync only. */
  setSyncs(behavior: 'normal' | 'slow' | 'failing'): void {
    rmSync(this.#file('slow'), { force: true });
    if (behavior !== 'normal') writeFileSync(this.#file(behavior), '');
  }

  /** Undoes the writes to the log that the exited process had not synced. */
  loseUnsyncedWrites(): void {
    const journal = this.#file('unsynced');
    if (!existsSync(journal)) return;
    for (const line of readFileSync(journal, 'utf8').split('\n').slice(0, -1)) {
      const { file, position, length } = JSON.parse(line) as { file: string; position: number; length: number };
      const fd = openSync(file, 'r+');
      writeSync(fd, Buffer.alloc(length), 0, length, position);
      closeSync(fd);
    }
    rmSync(journal);
  }

  #file(name: string): string {
    return path.join(this.#options.directory, name);
  }
}
