import { spawn, type ChildProcess } from 'node:child_process';
import { createWriteStream, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buildSync } from 'esbuild';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import type { ClientConfig, ClientResult } from './etcd-client.ts';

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
    child.once('exit', (code) => reject(new Error(`unshare ended with ${code}; the tests of etcd's faults need root`)));
    child.stdout?.once('data', () => resolve({ process: child, pid: String(child.pid) }));
  });
}

export interface EtcdMachine {
  readonly name: string;
  readonly address: string;
  readonly dataDirectory: string;
  readonly holder: Holder;
  process: ChildProcess | undefined;
}

/** Runs etcd members in separate network and mount namespaces, connected by an isolated bridge. */
export class EtcdMachines {
  readonly directory: string;
  readonly #hub: Holder;
  readonly machines: EtcdMachine[] = [];
  private constructor(directory: string, hub: Holder) {
    this.directory = directory;
    this.#hub = hub;
  }
  static async create(): Promise<EtcdMachines> {
    const directory = mkdtempSync(path.join(tmpdir(), 'etcd-lab-'));
    const bundle = (entry: string, name: string): void => {
      buildSync({
        entryPoints: [path.join(__dirname, entry)],
        bundle: true,
        platform: 'node',
        format: 'cjs',
        outfile: path.join(directory, name),
        logLevel: 'error',
        footer: { js: 'module.exports.main(process.argv.slice(2));' },
      });
    };
    try {
      bundle('../../../cmd/etcd/main.ts', 'etcd.cjs');
      bundle('etcd-client.ts', 'client.cjs');
      const machines = new EtcdMachines(directory, await holdNamespaces('--net'));
      await machines.#inHub('ip', 'link', 'add', 'br0', 'type', 'bridge');
      await machines.#inHub('ip', 'addr', 'add', `${network}.254/24`, 'dev', 'br0');
      await machines.#inHub('ip', 'link', 'set', 'br0', 'up');
      return machines;
    } catch (cause) {
      rmSync(directory, { recursive: true, force: true });
      throw cause;
    }
  }

  /** Adds a machine. With `diskBytes` its data directory is on a file system of that size. */
  async add(name: string, diskBytes?: number): Promise<EtcdMachine> {
    const holder = await holdNamespaces('--net', '--mount', '--propagation', 'private');
    const address = `${network}.${11 + this.machines.length}`;
    const machine: EtcdMachine = {
      name,
      address,
      holder,
      dataDirectory: path.join(this.directory, name, 'data'),
      process: undefined,
    };
    const link = `v${this.machines.length}`;
    this.machines.push(machine);
    await this.#inHub('ip', 'link', 'add', link, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', holder.pid);
    await this.#inHub('ip', 'link', 'set', link, 'master', 'br0', 'up');
    await this.on(machine, 'ip', 'addr', 'add', `${address}/24`, 'dev', 'eth0');
    await this.on(machine, 'ip', 'link', 'set', 'eth0', 'up');
    mkdirSync(path.dirname(machine.dataDirectory), { recursive: true });
    if (diskBytes !== undefined)
      await this.on(
        machine,
        'mount',
        '-t',
        'tmpfs',
        '-o',
        `size=${diskBytes}`,
        'tmpfs',
        path.dirname(machine.dataDirectory),
      );
    return machine;
  }
  #inHub(...command: readonly string[]): Promise<string> {
    return mustRun('nsenter', ['--target', this.#hub.pid, '--net', '--', ...command]);
  }
  /** Runs a command on the machine and returns its output. */
  on(machine: EtcdMachine, ...command: readonly string[]): Promise<string> {
    return mustRun('nsenter', ['--target', machine.holder.pid, '--net', '--mount', '--', ...command]);
  }
  /** Runs etcdctl in the network namespace of the clients. */
  ctl(machines: readonly EtcdMachine[], ...args: readonly string[]): Promise<string> {
    return mustRun(
      'nsenter',
      [
        '--target',
        this.#hub.pid,
        '--net',
        '--',
        'etcdctl',
        '--endpoints',
        machines.map(({ address }) => `${address}:${clientPort}`).join(),
        ...args,
      ],
      { env: { ETCDCTL_API: '3' } },
    );
  }
  /** Writes a value that is too large for a command line. */
  putLarge(machines: readonly EtcdMachine[], key: string, bytes: number): Promise<string> {
    const endpoints = machines.map(({ address }) => `${address}:${clientPort}`).join();
    return mustRun(
      'nsenter',
      ['--target', this.#hub.pid, '--net', '--', 'etcdctl', '--endpoints', endpoints, 'put', key],
      { env: { ETCDCTL_API: '3' }, input: 'x'.repeat(bytes) },
    );
  }
  peerUrl({ address }: EtcdMachine): string {
    return `http://${address}:${peerPort}`;
  }

  start(machine: EtcdMachine, members: readonly EtcdMachine[], ...flags: readonly string[]): void {
    const clientUrl = `http://${machine.address}:${clientPort}`;
    const child = spawn(
      'nsenter',
      [
        '--target',
        machine.holder.pid,
        '--net',
        '--mount',
        '--',
        process.execPath,
        path.join(this.directory, 'etcd.cjs'),
        '--name',
        machine.name,
        '--data-dir',
        machine.dataDirectory,
        '--initial-cluster',
        members.map((one) => `${one.name}=${this.peerUrl(one)}`).join(),
        '--listen-client-urls',
        clientUrl,
        '--advertise-client-urls',
        clientUrl,
        '--listen-peer-urls',
        this.peerUrl(machine),
        '--initial-advertise-peer-urls',
        this.peerUrl(machine),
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
    child.stderr?.pipe(createWriteStream(path.join(this.directory, `${machine.name}.log`), { flags: 'a' }));
    machine.process = child;
  }
  signal(machine: EtcdMachine, signal: NodeJS.Signals): void {
    machine.process?.kill(signal);
  }
  /** Sends the signal and resolves when the process has exited. */
  async end(machine: EtcdMachine, signal: NodeJS.Signals): Promise<void> {
    const { process: child } = machine;
    machine.process = undefined;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const gone = new Promise((resolve) => {
      child.once('exit', resolve);
    });
    child.kill(signal);
    await gone;
  }
  log(machine: EtcdMachine): string {
    return readFileSync(path.join(this.directory, `${machine.name}.log`), 'utf8');
  }
  /** Drops packets that the machine receives from the others (in), or sends to them (out). */
  async cut(machine: EtcdMachine, direction: 'in' | 'out', others: readonly EtcdMachine[]): Promise<void> {
    for (const { address } of others) {
      await this.on(
        machine,
        'iptables',
        '-w',
        ...(direction === 'in' ? ['-A', 'INPUT', '-s', address] : ['-A', 'OUTPUT', '-d', address]),
        '-j',
        'DROP',
      );
    }
  }
  async heal(machine: EtcdMachine): Promise<void> {
    await this.on(machine, 'iptables', '-w', '-F');
  }

  /** Starts clients that run at full speed; `stop` ends them and returns their results. */
  load(run: string, targets: readonly EtcdMachine[]): { stop(): Promise<ClientResult> } {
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
      { stdio: ['pipe', 'inherit', 'inherit'] },
    );
    const gone = new Promise<number | null>((resolve) => {
      child.once('exit', resolve);
    });
    return {
      stop: async () => {
        child.stdin?.end();
        const code = await gone;
        if (code !== 0) throw new Error(`the clients of ${run} ended with ${code}`);
        return JSON.parse(readFileSync(resultFile, 'utf8')) as ClientResult;
      },
    };
  }

  /** Stops all processes. Namespaces, mounts and links are removed with the processes that hold them. */
  async destroy(): Promise<void> {
    await Promise.all(this.machines.map((machine) => this.end(machine, 'SIGKILL')));
    for (const { process: holder } of [...this.machines.map((machine) => machine.holder), this.#hub]) {
      const gone = new Promise((resolve) => {
        holder.once('exit', resolve);
      });
      holder.kill('SIGKILL');
      await gone;
    }
    rmSync(this.directory, { recursive: true, force: true });
  }
}
