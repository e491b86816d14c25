import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync } from 'node:fs';
import path from 'node:path';

/** For tests: upstream's binaries, installed or in .cache/etcd-tools (fetched by node test/support/fetch-etcd.mjs). */
export interface RealTools {
  readonly version: string;
  readonly etcd: string;
  readonly etcdctl: string;
  /** The tool for snapshot files: etcdctl before 3.5, etcdutl since. */
  readonly utility: string;
}

const fetched = path.resolve(__dirname, '../../../../.cache/etcd-tools/usr/bin');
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
  process.stderr.write('etcd 3.5 is not here (node test/support/fetch-etcd.mjs fetches it): its tests are skipped\n');

/** A single-member cluster. */
export class TestServer {
  readonly command: readonly string[];
  readonly clientPort: number;
  readonly peerPort: number;
  readonly dataDirectory: string;
  readonly #flags: readonly string[];
  #process: ChildProcess | undefined;
  /** The file with its stderr. */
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
    const [executable = '', ...first] = this.command;
    mkdirSync(path.dirname(this.dataDirectory), { recursive: true });
    const log = openSync(this.logFile, 'a');
    this.#process = spawn(
      executable,
      [
        ...first,
        ...this.restoreFlags,
        '--listen-client-urls',
        this.clientUrl,
        '--advertise-client-urls',
        this.clientUrl,
        '--listen-peer-urls',
        this.peerUrl,
        ...this.#flags,
      ],
      { stdio: ['ignore', 'ignore', log] },
    );
    closeSync(log);
  }
  /** Resolves with the exit code, or with the signal that ended the process. */
  async ended(): Promise<number | string> {
    const child = this.#process;
    if (child === undefined) return 0;
    if (child.exitCode === null && child.signalCode === null)
      await new Promise((resolve) => {
        child.once('exit', resolve);
      });
    return child.exitCode ?? child.signalCode ?? 0;
  }
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    if (this.#process?.exitCode === null && this.#process.signalCode === null) this.#process.kill(signal);
    await this.ended();
    this.#process = undefined;
  }
}
