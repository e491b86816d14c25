import { spawn, type ChildProcess } from 'node:child_process';
import { createWriteStream, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import type { ClientConfig, ClientResult } from './etcd-client.ts';
import { bundleProgram } from '../../support/bundle-program.ts';

const network = '10.77.0';
const clientPort = 2379;
const peerPort = 2380;

/** A process that keeps namespaces alive. It exits with this process in any case, because its stdin is then closed. */
interface Holder {
  readonly process: ChildProcess;
  readonly pid: string;
}

function holdNamespaces(...flags: readonly string[]): Promise<Holder> {
  const child = spawn('unshare', [...flags, 'sh', '-c', 'ip link set lo up && echo ready && exec cat'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code) => reject(new Error(`unshare exited with code ${code}; the etcd fault tests need root`)));
    child.stdout?.once('data', () => resolve({ process: child, pid: String(child.pid) }));
  });
}

export interface Load {
  /** Returns how many of the clients' writes to their own keys have been acknowledged so far. */
  writes(): number;
  stop(): Promise<ClientResult>;
}

export interface EtcdHost {
  readonly name: string;
  readonly address: string;
  readonly dataDirectory: string;
  readonly holder: Holder;
  process: ChildProcess | undefined;
}

/** Runs etcd members in separate network and mount namespaces, connected by an isolated bridge. */
export class EtcdHosts {
  readonly directory: string;
  readonly #hub: Holder;
  readonly hosts: EtcdHost[] = [];
  private constructor(directory: string, hub: Holder) {
    this.directory = directory;
    this.#hub = hub;
  }
  static async create(): Promise<EtcdHosts> {
    const directory = mkdtempSync(path.join(tmpdir(), 'etcd-hosts-'));
    const bundle = (entry: string, name: string): void => {
      bundleProgram({
        entryPoints: [path.join(import.meta.dirname, entry)],
        outfile: path.join(directory, name),
        logLevel: 'error',
        footer: { js: 'module.exports.main(process.argv.slice(2));' },
      });
    };
    try {
      bundle('../../../cmd/etcd/main.ts', 'etcd.cjs');
      bundle('etcd-client.ts', 'client.cjs');
      const hosts = new EtcdHosts(directory, await holdNamespaces('--net'));
      await hosts.#inHub('ip', 'link', 'add', 'br0', 'type', 'bridge');
      await hosts.#inHub('ip', 'addr', 'add', `${network}.254/24`, 'dev', 'br0');
      await hosts.#inHub('ip', 'link', 'set', 'br0', 'up');
      return hosts;
    } catch (cause) {
      rmSync(directory, { recursive: true, force: true });
      throw cause;
    }
  }

  /** Adds a host. With `diskBytes`, its data directory is on a file system of that size. */
  async add(name: string, diskBytes?: number): Promise<EtcdHost> {
    const holder = await holdNamespaces('--net', '--mount', '--propagation', 'private');
    const address = `${network}.${11 + this.hosts.length}`;
    const host: EtcdHost = {
      name,
      address,
      holder,
      dataDirectory: path.join(this.directory, name, 'data'),
      process: undefined,
    };
    const link = `v${this.hosts.length}`;
    this.hosts.push(host);
    await this.#inHub('ip', 'link', 'add', link, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', holder.pid);
    await this.#inHub('ip', 'link', 'set', link, 'master', 'br0', 'up');
    await this.on(host, 'ip', 'addr', 'add', `${address}/24`, 'dev', 'eth0');
    await this.on(host, 'ip', 'link', 'set', 'eth0', 'up');
    mkdirSync(path.dirname(host.dataDirectory), { recursive: true });
    if (diskBytes !== undefined)
      await this.on(host, 'mount', '-t', 'tmpfs', '-o', `size=${diskBytes}`, 'tmpfs', path.dirname(host.dataDirectory));
    return host;
  }
  #inHub(...command: readonly string[]): Promise<string> {
    return mustRun('nsenter', ['--target', this.#hub.pid, '--net', '--', ...command]);
  }
  /** Runs a command on the host and returns its output. */
  on(host: EtcdHost, ...command: readonly string[]): Promise<string> {
    return mustRun('nsenter', ['--target', host.holder.pid, '--net', '--mount', '--', ...command]);
  }
  /** Runs etcdctl in the network namespace of the clients. */
  ctl(hosts: readonly EtcdHost[], ...args: readonly string[]): Promise<string> {
    return mustRun(
      'nsenter',
      [
        '--target',
        this.#hub.pid,
        '--net',
        '--',
        'etcdctl',
        '--endpoints',
        hosts.map(({ address }) => `${address}:${clientPort}`).join(),
        ...args,
      ],
      { env: { ETCDCTL_API: '3' } },
    );
  }
  /** Writes a value that is too large for a command line. */
  putLarge(hosts: readonly EtcdHost[], key: string, bytes: number): Promise<string> {
    const endpoints = hosts.map(({ address }) => `${address}:${clientPort}`).join();
    return mustRun(
      'nsenter',
      ['--target', this.#hub.pid, '--net', '--', 'etcdctl', '--endpoints', endpoints, 'put', key],
      { env: { ETCDCTL_API: '3' }, input: 'x'.repeat(bytes) },
    );
  }
  peerUrl({ address }: EtcdHost): string {
    return `http://${address}:${peerPort}`;
  }

  start(host: EtcdHost, members: readonly EtcdHost[], ...flags: readonly string[]): void {
    const clientUrl = `http://${host.address}:${clientPort}`;
    const child = spawn(
      'nsenter',
      [
        '--target',
        host.holder.pid,
        '--net',
        '--mount',
        '--',
        process.execPath,
        path.join(this.directory, 'etcd.cjs'),
        '--name',
        host.name,
        '--data-dir',
        host.dataDirectory,
        '--initial-cluster',
        members.map((one) => `${one.name}=${this.peerUrl(one)}`).join(),
        '--listen-client-urls',
        clientUrl,
        '--advertise-client-urls',
        clientUrl,
        '--listen-peer-urls',
        this.peerUrl(host),
        '--initial-advertise-peer-urls',
        this.peerUrl(host),
        '--heartbeat-interval',
        '50',
        '--election-timeout',
        '500',
        '--snapshot-count',
        '2000',
        '--experimental-snapshot-catchup-entries',
        '200',
        '--feature-gates',
        'InitialCorruptCheck=true',
        '--experimental-corrupt-check-time',
        '2s',
        ...flags,
      ],
      { stdio: ['ignore', 'ignore', 'pipe'] },
    );
    child.stderr?.pipe(createWriteStream(path.join(this.directory, `${host.name}.log`), { flags: 'a' }));
    host.process = child;
  }
  signal(host: EtcdHost, signal: NodeJS.Signals): void {
    host.process?.kill(signal);
  }
  /** Sends the signal and resolves when the process has exited. */
  async end(host: EtcdHost, signal: NodeJS.Signals): Promise<void> {
    const { process: child } = host;
    host.process = undefined;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const gone = new Promise((resolve) => {
      child.once('exit', resolve);
    });
    child.kill(signal);
    await gone;
  }
  log(host: EtcdHost): string {
    return readFileSync(path.join(this.directory, `${host.name}.log`), 'utf8');
  }
  /** Drops the packets that a host receives from the others (in), or sends to them (out). */
  async cut(host: EtcdHost, direction: 'in' | 'out', others: readonly EtcdHost[]): Promise<void> {
    for (const { address } of others) {
      await this.on(
        host,
        'iptables',
        '-w',
        ...(direction === 'in' ? ['-A', 'INPUT', '-s', address] : ['-A', 'OUTPUT', '-d', address]),
        '-j',
        'DROP',
      );
    }
  }
  async heal(host: EtcdHost): Promise<void> {
    await this.on(host, 'iptables', '-w', '-F');
  }

  /** Starts clients that run at full speed; `stop` ends them and returns their results. */
  load(run: string, targets: readonly EtcdHost[]): Load {
    const resultFile = path.join(this.directory, `${run}.json`);
    const config: ClientConfig = {
      endpoints: targets.map(({ address }) => `${address}:${clientPort}`),
      clients: 6,
      keys: 8,
      run,
      resultFile,
    };
    const child = spawn(
      'nsenter',
      [
        '--target',
        this.#hub.pid,
        '--net',
        '--',
        process.execPath,
        path.join(this.directory, 'client.cjs'),
        JSON.stringify(config),
      ],
      { stdio: ['pipe', 'pipe', 'inherit'] },
    );
    let writes = 0;
    child.stdout.on('data', (chunk: Buffer) => (writes += chunk.length));
    const gone = new Promise<number | null>((resolve) => {
      child.once('exit', resolve);
    });
    return {
      writes: () => writes,
      stop: async () => {
        child.stdin?.end();
        const code = await gone;
        if (code !== 0) throw new Error(`the clients of ${run} exited with code ${code}`);
        return JSON.parse(readFileSync(resultFile, 'utf8')) as ClientResult;
      },
    };
  }

  /** Stops all processes. Namespaces, mounts and links are removed with the processes that hold them. */
  async destroy(): Promise<void> {
    await Promise.all(this.hosts.map((host) => this.end(host, 'SIGKILL')));
    for (const { process: holder } of [...this.hosts.map((host) => host.holder), this.#hub]) {
      const gone = new Promise((resolve) => {
        holder.once('exit', resolve);
      });
      holder.kill('SIGKILL');
      await gone;
    }
    rmSync(this.directory, { recursive: true, force: true });
  }
}
