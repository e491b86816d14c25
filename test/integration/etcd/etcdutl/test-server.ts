import { spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync } from 'node:fs';
import path from 'node:path';
import { isRunning, singleMemberFlags, startMember, stopMember } from '../../../support/etcd-member.ts';

/** For tests: upstream's binaries, installed or in .cache/etcd-tools (fetched by "make deps"). */
export interface RealTools {
  readonly version: string;
  readonly etcd: string;
  readonly etcdctl: string;
  /** The tool for snapshot files: etcdctl before 3.5, etcdutl since. */
  readonly utility: string;
}

const fetched = path.resolve(import.meta.dirname, '../../../../.cache/etcd-tools/usr/bin');
const candidates: readonly Omit<RealTools, 'version'>[] = [
  { etcd: 'etcd', etcdctl: 'etcdctl', utility: 'etcdctl' },
  { etcd: path.join(fetched, 'etcd'), etcdctl: path.join(fetched, 'etcdctl'), utility: path.join(fetched, 'etcdutl') },
];

export const realTools: readonly RealTools[] = candidates.flatMap((tools) => {
  const result = spawnSync(tools.etcd, ['--version'], { encoding: 'utf8' });
  const version = /etcd Version: (\S+)/.exec(result.stdout ?? '')?.[1];
  return version === undefined ? [] : [{ ...tools, version }];
});
if (!existsSync(fetched))
  process.stderr.write('etcd 3.5 is not here ("make deps" fetches it): its tests are skipped\n');

/** A single-member cluster. */
export class TestServer {
  readonly command: readonly string[];
  readonly clientPort: number;
  readonly peerPort: number;
  readonly dataDirectory: string;
  readonly #flags: readonly string[];
  #process: ChildProcess | undefined;
  /** The file with its output. */
  readonly logFile: string;
  constructor(
    command: readonly string[],
    dataDirectory: string,
    ports: readonly [number, number],
    flags: readonly string[] = [],
  ) {
    this.command = command;
    this.dataDirectory = dataDirectory;
    this.logFile = `${dataDirectory}.${command.length}.log`;
    [this.clientPort, this.peerPort] = ports;
    this.#flags = flags;
  }
  get clientUrl(): string {
    return `http://127.0.0.1:${this.clientPort}`;
  }
  get peerUrl(): string {
    return `http://127.0.0.1:${this.peerPort}`;
  }
  get restoreFlags(): readonly string[] {
    return [
      '--data-dir',
      this.dataDirectory,
      '--name',
      'm1',
      '--initial-cluster',
      `m1=${this.peerUrl}`,
      '--initial-advertise-peer-urls',
      this.peerUrl,
      '--initial-cluster-token',
      'moved',
    ];
  }
  start(): void {
    mkdirSync(path.dirname(this.dataDirectory), { recursive: true });
    const { dataDirectory, clientUrl, peerUrl } = this;
    const flags = singleMemberFlags({ name: 'm1', dataDirectory, clientUrl, peerUrl });
    this.#process = startMember(
      [...this.command, ...flags, '--initial-cluster-token=moved', ...this.#flags],
      this.logFile,
    );
  }
  /** Resolves with the exit code, or with the signal that ended the process. */
  async ended(): Promise<number | string> {
    const child = this.#process;
    if (child === undefined) return 0;
    if (isRunning(child)) await once(child, 'exit');
    return child.exitCode ?? child.signalCode ?? 0;
  }
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await stopMember(this.#process, signal);
    this.#process = undefined;
  }
}
