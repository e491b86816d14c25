// The part of dockerode that the docker driver uses. It records each change, and runs the real agent in this process.
import path from 'node:path';
import { Duplex, PassThrough, Readable, type Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { entries } from 'tar';
import type { SimulatedHost } from '../../../pkg/base/testing/simulated-host/simulated-host.ts';
import { tarStream } from '../../../pkg/cluster/images/oci/tar-stream.ts';
import { runAgent } from '../../../pkg/cluster/container-agent.ts';
import type { SimulatedPrograms } from './simulated-programs.ts';

type Labels = Readonly<Record<string, string>>;

const notFound = (): Promise<never> => Promise.reject(Object.assign(new Error('no such object'), { statusCode: 404 }));

function passesFilters(labels: Labels = {}, filters = '{}'): boolean {
  const { label = [] } = JSON.parse(filters) as { readonly label?: readonly string[] };
  return label.every((wanted) => Object.entries(labels).some((pair) => pair.join('=') === wanted));
}

function outputFrame(stdout: Buffer): Buffer {
  const header = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(stdout.length, 4);
  return Buffer.concat([header, stdout]);
}

export class SimulatedEngine {
  /** The next call that starts with a key fails with its message. */
  readonly failures = new Map<string, string>();
  readonly images = new Set<string>();
  facts: object = {};
  readonly modem = {
    followProgress: (_: unknown, done: (err: null, rows: readonly object[]) => void) => done(null, []),
  };
  readonly #containers = new Map<string, Docker.ContainerCreateOptions>();
  readonly #running = new Set<string>();
  readonly #networks = new Map<string, Docker.NetworkCreateOptions>();
  readonly #host: SimulatedHost;
  readonly #programs: SimulatedPrograms;

  constructor(host: SimulatedHost, programs: SimulatedPrograms) {
    this.#host = host;
    this.#programs = programs;
  }

  async #call(call: string, options?: object): Promise<void> {
    this.#host.record(`[engine] ${call} ${JSON.stringify(options) ?? ''}`);
    const failure = [...this.failures].find(([start]) => call.startsWith(start));
    if (failure === undefined) return;
    this.failures.delete(failure[0]);
    throw new Error(failure[1]);
  }

  ping = async () => (this.failures.has('ping') ? this.#call('ping') : undefined);
  info = async () => ({ CgroupVersion: '2', MemTotal: 2 ** 32, KernelVersion: '6.1.0', ...this.facts });
  version = async () => ({ Version: '27.0.0', Arch: 'amd64', ...this.facts });
  listImages = async () => [...this.images].map((name) => ({ Id: name, RepoTags: [name, 'mine:1'] }));
  pull = (name: string, options: object) => this.#call(`pull ${name}`, options).then(() => this.images.add(name));
  loadImage = (archive: Readable) =>
    this.#call('load').then(async () => this.images.add(String(await buffer(archive))));
  importImage = (_: Readable, options: object) => this.#call('import', options);
  getVolume = (name: string) => ({ inspect: async () => ({}), remove: () => this.#call(`remove volume ${name}`) });

  getImage(name: string): object {
    return {
      inspect: async () => (this.images.has(name) ? { Id: name, Architecture: 'amd64' } : notFound()),
      remove: () => this.#call(`remove image ${name}`).then(() => this.images.delete(name)),
    };
  }

  async listNetworks({ filters }: { readonly filters?: string } = {}): Promise<readonly object[]> {
    const networks = [...this.#networks.values()].filter((network) => passesFilters(network.Labels, filters));
    return networks.map((network) => ({ ...network, Id: network.Name }));
  }

  async createNetwork(options: Docker.NetworkCreateOptions): Promise<object> {
    await this.#call('create network', options);
    this.#networks.set(options.Name, options);
    return this.getNetwork(options.Name);
  }

  getNetwork(id: string): object {
    return {
      id,
      inspect: async () => ({ IPAM: { Config: [{ Subnet: '172.18.0.0/16' }] }, Options: { mtu: '1400' } }),
      connect: (options: object) => this.#call(`connect ${id}`, options),
      remove: () => this.#call(`remove network ${id}`).then(() => this.#networks.delete(id)),
    };
  }

  async listContainers({
    all,
    filters,
  }: {
    readonly all?: boolean;
    readonly filters?: string;
  }): Promise<readonly object[]> {
    return [...this.#containers]
      .filter(([id, config]) => passesFilters(config.Labels, filters) && (all === true || this.#running.has(id)))
      .map(([Id, config]) => ({
        Id,
        ImageID: config.Image,
        HostConfig: config.HostConfig,
        State: this.#running.has(Id) ? 'running' : 'exited',
        Labels: { ...config.Labels, 'io.coxswain.inputs': config.Image?.split('-').at(-1) },
        NetworkSettings: { Networks: { [Id]: {}, 'added-by-user': {} } },
      }));
  }

  async createContainer(config: Docker.ContainerCreateOptions): Promise<object> {
    const { name = 'unnamed' } = config;
    await this.#call('create container', config);
    this.#containers.set(name, config);
    return this.getContainer(name);
  }

  #stop(id: string): void {
    const { kernel } = this.#programs;
    if (!this.#running.delete(id) || this.#containers.get(id)?.Cmd?.[0] !== 'boot') return;
    for (const pid of kernel.inits.keys()) kernel.kill(pid);
  }

  getContainer(id: string): object {
    const { files } = this.#host;
    const config = this.#containers.get(id);
    return {
      id,
      inspect: async () =>
        config === undefined ? notFound() : { ...config, Config: config, State: { Running: this.#running.has(id) } },
      start: () => this.#call(`start ${id}`).then(() => this.#running.add(id)),
      kill: () => this.#call(`kill ${id}`).then(() => this.#stop(id)),
      wait: async () => ({ StatusCode: 0 }),
      attach: async () => Readable.from(['ready\n']),
      remove: async (options: object) => {
        await this.#call(`remove ${id}`, options);
        this.#stop(id);
        this.#containers.delete(id);
      },
      putArchive: async (archive: Readable, target: { readonly path: string }) =>
        this.#unpack(id, await buffer(archive), target.path),
      getArchive: async ({ path: source }: { readonly path: string }) =>
        files.exists(source) ? Readable.from(tarStream([['file', { type: 'copy', source, mode: 0o600 }]])) : notFound(),
      exec: async ({ Cmd }: { readonly Cmd: readonly string[] }) => this.#exec(id, Cmd),
    };
  }

  /** The volume is /coxswain on the simulated host. Other files go to /containers/ID. */
  async #unpack(id: string, archive: Buffer, directory: string): Promise<void> {
    const { files, record } = this.#host;
    for await (const entry of entries(archive)) {
      const file = path.join(directory, entry.path);
      if (entry.type !== 'File' || file.includes('/deploy/')) continue;
      record(`[engine] copy ${id}:${file} (${entry.mode?.toString(8)})`);
      files.write(file.startsWith('/coxswain/') ? file : `/containers/${id}${file}`, Buffer.from(await entry.bytes()));
    }
  }

  #exec(id: string, command: readonly string[]): object {
    const stdin = new PassThrough();
    const stdout = new PassThrough();
    let exitCode = 0;
    const run = async (): Promise<void> => {
      if (command.at(-1) === 'agent') return this.#runAgent(stdin, stdout);
      this.#host.record(`[engine] exec ${id} ${command.join(' ')}`);
      if (command[1] === '/run/booted') return;
      const result = await this.#programs.runOnNode(`/containers/${id}`, command, buffer(stdin));
      exitCode = result.code ?? 0;
      stdout.write(result.stdout ?? '');
    };
    const stream = new Duplex({
      read: () => undefined,
      write: (chunk, _encoding, done) => done(void stdin.write(chunk)),
      final: (done) => done(void stdin.end()),
    });
    stdout.on('data', (chunk) => stream.push(outputFrame(chunk))).on('end', () => stream.push(null));
    return {
      start: async () => {
        void run()
          .catch((err: unknown) => this.#host.record(`throws ${String(err)}`))
          .finally(() => stdout.end());
        return stream;
      },
      inspect: async () => ({ Running: false, ExitCode: exitCode }),
    };
  }

  /** The agent keeps its cluster in /opt/state, beside the installation. */
  async #runAgent(stdin: Readable, stdout: Writable): Promise<void> {
    const ofHost = { stdin: process.stdin, stdout: process.stdout };
    Object.assign(process, { stdin, stdout });
    await runAgent().finally(() => Object.assign(process, ofHost));
  }
}
