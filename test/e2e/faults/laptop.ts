import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, realpathSync, rmdirSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { must } from '../../../pkg/base/assert.ts';
import { childPids } from '../../../pkg/cluster/host/proc.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';

export const repository = path.resolve(__dirname, '../../..');

export interface Outcome {
  readonly code: number | null;
  readonly output: string;
  /** The points of count-writes.cjs that the command has passed. */
  readonly points: readonly string[];
}

export interface Fault {
  readonly point: string;
  readonly inject: () => Promise<void>;
}

/** The flags of EXT4_IOC_SHUTDOWN. A journal without the data leaves new files empty. Without either, they are gone. */
const shutdownFlags = { 'journal only': 1, nothing: 2 };

/** Starts a process that holds namespaces until its input closes, so that they never outlive the test. */
async function hold(command: readonly string[]): Promise<ChildProcessWithoutNullStreams> {
  const [program = '', ...args] = command;
  const holder = spawn(program, [...args, 'bash', '-c', 'echo; cat <&0 & wait $!']);
  await once(holder.stdout, 'data');
  return holder;
}

async function release(holder: ChildProcessWithoutNullStreams | undefined): Promise<void> {
  holder?.stdin.end();
  if (holder !== undefined) await once(holder, 'exit');
}

/**
 * An ordinary user with subordinate IDs, without a network, whose home directory is an ext4 file system in memory. A
 * reboot replaces the PID namespace. It needs root, a loop device and Python.
 */
export class Laptop {
  readonly work = mkdtempSync('/var/tmp/faults-');
  readonly home = `${this.work}/home`;
  #host: ChildProcessWithoutNullStreams | undefined;
  #system: ChildProcessWithoutNullStreams | undefined;

  get #enterHost(): readonly string[] {
    return ['nsenter', `--target=${this.#host?.pid}`, '--mount', '--net'];
  }

  /** Runs a script as root, in the laptop's directory. `args` are its parameters. */
  root(script: string, ...args: readonly string[]): Promise<string> {
    const [program = '', ...flags] = this.#enterHost;
    const variables = { repository, home: this.home, node: realpathSync(process.execPath) };
    const command = ['bash', '-euc', `cd ${this.work}; ${script}`, 'bash', ...args];
    return mustRun(program, [...flags, ...command], { env: variables });
  }

  /** Installs this checkout, with the output of "make images" as the user's cache. */
  async setUp(): Promise<void> {
    this.#host = await hold(['unshare', '--net', '--mount']);
    await this.root(`ip link set lo up; mount -t tmpfs -o mode=755 laptop .; cd "$PWD"
      mkdir home bin built; touch bin/node; mount --bind "$node" bin/node
      printf 'root:x:0:0::/root:/bin/sh\\ndev:x:4321:4321::%s:/bin/sh\\n' "$home" > passwd
      echo dev:700000:65536 | tee subuid > subgid
      for name in passwd subuid subgid; do mount --bind $name /etc/$name; done
      truncate -s 3G disk; mkfs.ext4 -q -m 0 disk; mount -o loop disk home
      mkdir -p home/.cache/coxswain/images; chmod 700 home/.cache/coxswain
      built=$repository/.coxswain/cache
      cp -a "$built"/{rootfs,"$(readlink "$built/rootfs")",commands-*,busybox-*,*.inputs,*.tar.gz,debs,layout} \\
        home/.cache/coxswain/images
      chown -hR 4321:4321 home; sync -f home`);
    await this.install();
    await this.boot();
  }

  /** Replaces the installation, as npm does. */
  async install(): Promise<void> {
    await this.root(`mkdir -p package.new/dist; cp -r "$repository"/{deploy,package.json} package.new
      cp -r "$repository"/dist/{coxswain,coxswain.cjs,package.json} package.new/dist
      chmod -R a+rX package.new; rm -rf package; mv package.new package`);
  }

  async boot(): Promise<void> {
    this.#system ??= await hold([...this.#enterHost, 'unshare', '--pid', '--fork', '--mount-proc']);
  }

  async powerOff(): Promise<void> {
    const system = this.#system;
    this.#system = undefined;
    await release(system);
  }

  /** Like a flat battery: the file system writes only what is `flushed`. */
  async cutPower(flushed: keyof typeof shutdownFlags): Promise<void> {
    const shutdown = `import fcntl, os, struct
fcntl.ioctl(os.open("home", os.O_RDONLY), 0x8004587D, struct.pack("I", ${shutdownFlags[flushed]}))`;
    await this.root('python3 -Sc "$1"', shutdown);
    await this.powerOff();
    await this.root('umount home; while [ -n "$(losetup -j disk)" ]; do sleep 0.05; done; mount -o loop disk home');
    await this.boot();
  }

  async fillDisk(): Promise<void> {
    await this.root('fallocate -l 4G home/filler || cat /dev/zero > home/filler.rest || true');
  }

  async freeDisk(): Promise<void> {
    await this.root('rm -f home/filler*; sync -f home');
  }

  /** Runs a command as the user. With a `fault`, that must be the CLI. */
  async run(command: readonly string[], fault?: Fault): Promise<Outcome> {
    const { home, work } = this;
    const [init] = childPids(must(this.#system?.pid, 'the laptop is on'));
    const preload = `NODE_OPTIONS=--require=${work}/count-writes.cjs`;
    if (fault !== undefined) await this.root('install -m 644 "$1" .', path.join(__dirname, 'count-writes.cjs'));
    const child = spawn('nsenter', [
      ...[`--target=${init}`, '--pid', '--mount', '--net', '--setuid=4321', '--setgid=4321'],
      ...['env', '-i', `--chdir=${home}`, `HOME=${home}`, `PATH=${work}/bin:/usr/sbin:/usr/bin:/sbin:/bin`],
      ...['COXSWAIN_OFFLINE=1', `KUBECONFIG=${home}/kubeconfig`, `DOCKER_HOST=unix://${home}/none.sock`],
      ...(fault === undefined ? [] : [preload, `FAULT_POINT=${fault.point}`]),
      ...command,
    ]);
    const lines: string[] = [];
    const points: string[] = [];
    let injected: Promise<unknown> | undefined;
    child.stdin.on('error', () => undefined);
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => {
        if (line === '@fault') injected = fault?.inject().finally(() => child.stdin.end('\n'));
        else if (line.startsWith('@write ')) points.push(line.slice('@write '.length));
        else lines.push(line);
      });
    const [code] = (await once(child, 'close')) as [number | null];
    await injected;
    return { code, output: lines.join('\n'), points };
  }

  coxswain(args: readonly string[], fault?: Fault, installation = 'package'): Promise<Outcome> {
    return this.run(['node', `${this.work}/${installation}/dist/coxswain/start.cjs`, ...args], fault);
  }

  async tearDown(): Promise<void> {
    await this.powerOff();
    await release(this.#host);
    rmdirSync(this.work);
  }
}
