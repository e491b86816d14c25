import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { singleMemberFlags, startMember, stopMember } from '../../support/etcd-member.ts';
import { tools34, type RealTools } from './test-tools.ts';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';

/** True when Debian's etcd-server, the reference for comparisons, is installed. */
export const realEtcdPresent = tools34.present;

/** For tests: one cluster of one member on loopback, ours or one of `tools`. */
export class TestServer {
  readonly kind: 'ours' | 'real';
  readonly directory: string;
  readonly clientPort: number;
  readonly peerPort: number;
  #process: ChildProcess | undefined;
  private constructor(kind: 'ours' | 'real', clientPort: number, peerPort: number) {
    this.kind = kind;
    this.directory = mkdtempSync(path.join(tmpdir(), `etcd-${kind}-`));
    this.clientPort = clientPort;
    this.peerPort = peerPort;
  }
  /** Starts a server and resolves when it is healthy. */
  static async start(
    kind: 'ours' | 'real',
    flags: readonly string[] = [],
    scheme: 'http' | 'https' = 'http',
    tools: RealTools = tools34,
  ): Promise<TestServer> {
    const server = new TestServer(kind, await freePort(), await freePort());
    const client = `${scheme}://127.0.0.1:${server.clientPort}`;
    const peerUrl = `http://127.0.0.1:${server.peerPort}`;
    const dataDirectory = path.join(server.directory, 'data');
    const command = kind === 'real' ? [tools.etcd] : [process.execPath, bundledBinary('etcd')];
    const args = [...singleMemberFlags({ name: 'default', dataDirectory, clientUrl: client, peerUrl }), ...flags];
    server.#process = startMember([...command, ...args], path.join(server.directory, 'log'));
    const probe = scheme === 'http' ? client : undefined;
    try {
      await server.#healthy(probe);
    } catch (cause) {
      await server.destroy();
      throw cause;
    }
    return server;
  }
  get endpoint(): string {
    return `127.0.0.1:${this.clientPort}`;
  }
  get processId(): number {
    return this.#process?.pid ?? 0;
  }
  async destroy(): Promise<void> {
    await stopMember(this.#process, 'SIGKILL');
    rmSync(this.directory, { recursive: true, force: true });
  }
  async #healthy(probe: string | undefined): Promise<void> {
    const deadline = Date.now() + 60_000;
    for (;;) {
      const well =
        probe === undefined
          ? this.log().includes('published this member')
          : await fetch(`${probe}/health`).then(
              (response) => response.ok,
              () => false,
            );
      if (well) return;
      if (Date.now() > deadline || this.#process?.exitCode !== null)
        throw new Error(`${this.kind} etcd did not start: ${this.log()}`);
      await new Promise((resolve) => {
        setTimeout(resolve, 50);
      });
    }
  }
  log(): string {
    return readFileSync(path.join(this.directory, 'log'), 'utf8');
  }
}
