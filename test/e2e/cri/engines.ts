import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { findExecutable } from '../../../pkg/cluster/host/find-executable.ts';
import { CriClient } from '../../../pkg/cri/client/cri-client.ts';
import { containerdConfig } from '../../../pkg/cluster/model/config/containerd-config.ts';

export const work = process.env['CRI_WORK'] ?? '';
const repository = path.resolve(import.meta.dirname, '../../..');
const layout = path.join(repository, '.coxswain/cache/layout');
const images = ['busybox:1.35', 'busybox:latest', 'pause:3.10.1', 'nginx:1.22.1'];

/** A process that a test may kill and restart. Its output is in WORK/NAME.log. */
class Daemon {
  readonly #name: string;
  readonly #command: readonly string[];
  #child: ChildProcess | undefined;
  constructor(name: string, command: readonly string[]) {
    this.#name = name;
    this.#command = command;
  }
  start(): void {
    const log = openSync(path.join(work, `${this.#name}.log`), 'a');
    const [program = '', ...args] = this.#command;
    this.#child = spawn(program, args, { stdio: ['ignore', log, log] });
    closeSync(log);
  }
  async stop(signal: NodeJS.Signals): Promise<void> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((resolve) => {
      child.once('exit', resolve);
    });
    child.kill(signal);
    await ended;
  }
  log(): string {
    return readFileSync(path.join(work, `${this.#name}.log`), 'utf8');
  }
}

/** A container runtime under test. */
export interface Engine {
  readonly name: string;
  readonly cri: CriClient;
  /** The runtime's processes, in start order. */
  readonly daemons: readonly Daemon[];
  stop(): Promise<void>;
}

function writeNetwork(): void {
  mkdirSync('/etc/cni/net.d', { recursive: true });
  writeFileSync(
    '/etc/cni/net.d/10-pods.conflist',
    JSON.stringify({
      cniVersion: '1.0.0',
      name: 'pods',
      plugins: [
        {
          type: 'bridge',
          bridge: 'cni0',
          isGateway: true,
          hairpinMode: true,
          ipam: { type: 'host-local', ranges: [[{ subnet: '172.16.9.0/24' }]], routes: [{ dst: '0.0.0.0/0' }] },
        },
        { type: 'portmap', capabilities: { portMappings: true } },
        { type: 'bandwidth', capabilities: { bandwidth: true } },
      ],
    }),
  );
}

async function start(name: string, socket: string, daemons: readonly Daemon[]): Promise<Engine> {
  const cri = new CriClient(`unix://${socket}`, { clock: new SystemClock() });
  await until(`${name} answers`, async () => cri.version().catch(() => undefined));
  return {
    name,
    cri,
    daemons,
    stop: async () => {
      cri.close();
      for (const daemon of [...daemons].reverse()) await daemon.stop('SIGTERM');
      // containerd keeps the network namespace of a sandbox whose network it could not set up.
      spawnSync('sh', ['-c', 'umount /run/netns/cni-*'], { stdio: 'ignore' });
      // dockerd would use a containerd whose socket it finds.
      rmSync('/run/containerd', { recursive: true, force: true });
    },
  };
}

async function startContainerd(): Promise<Engine> {
  writeNetwork();
  const config = path.join(work, 'containerd.toml');
  const ociRuntime = findExecutable('crun') === undefined ? 'runc' : 'crun';
  const options = { restrictOomScoreAdjust: true, state: '/run/containerd', ociRuntime };
  writeFileSync(config, containerdConfig(options));
  const daemon = new Daemon('containerd', ['containerd', '-c', config]);
  daemon.start();
  const engine = await start('containerd', '/run/containerd/containerd.sock', [daemon]);
  loadImages(['ctr', '-n', 'k8s.io', 'images', 'import', '-']);
  return engine;
}

async function startDocker(): Promise<Engine> {
  writeNetwork();
  const socket = '/run/docker.sock';
  const docker = new Daemon('dockerd', [
    'dockerd',
    `--host=unix://${socket}`,
    '--live-restore',
    '--iptables=false',
    ...(execFileSync('dockerd', ['--help'], { encoding: 'utf8' }).includes('--oom-score-adjust')
      ? ['--oom-score-adjust=0']
      : []),
  ]);
  const shim = new Daemon('cri-docker', [process.execPath, path.join(repository, 'dist/coxswain.cjs'), 'cri-docker']);
  docker.start();
  await until('dockerd listens', () => Promise.resolve(existsSync(socket)));
  loadImages(['docker', `--host=unix://${socket}`, 'load', '--quiet']);
  shim.start();
  return start('docker', '/run/cri-dockerd.sock', [docker, shim]);
}

function loadImages(command: readonly string[]): void {
  const script = 'set -o pipefail; "$0" "$1" $2 | "${@:3}"';
  execFileSync('bash', [
    '-c',
    script,
    path.join(repository, 'deploy/images/docker-archive.sh'),
    layout,
    images.join(' '),
    ...command,
  ]);
}

const starters = { containerd: startContainerd, docker: startDocker };
export const engines = (process.env['CRI_RUNTIMES'] ?? 'containerd,docker')
  .split(',')
  .map((name) => [name, starters[name as keyof typeof starters]] as const);
