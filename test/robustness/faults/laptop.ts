import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { must } from '../../../pkg/base/assert.ts';
import { childPids } from '../../../pkg/cluster/host/proc.ts';
import { mountPoint, type DiskStore } from './disk-store.ts';
import { enter, hold, release, type Holder } from './namespaces.ts';

export interface Outcome {
  readonly code: number | null;
  readonly output: string;
  /** The points of count-writes.cjs that the command has passed, in order, each with its first write. */
  readonly writes: Readonly<Record<string, string>>;
}

export interface Pause {
  /** A point of count-writes.cjs. */
  readonly point: string;
  /** A write of count-writes.cjs, at which the command pauses too. */
  readonly write?: string | undefined;
  /** Runs while the command waits at that point. */
  readonly action: (point: string) => Promise<void>;
}

const commandMsMax = 180_000;

/** Nothing reads these, or only a process that a power cut ends. */
const ignoredFiles = '.*/(\\.commit|\\.kube|kubectl-cache|[^/]*\\.log|\\.coxswain-lock-[^/]*|\\.[^/]*-[0-9]+\\.tmp)';
/** Each boot writes new PIDs, ports and keys to these. */
const bootFiles = '.*/sandbox/(pid|cgroup|registry\\.json|dashboard\\.json|nodes/.*/certs\\.d/_default/hosts\\.toml)';

/**
 * An ordinary user with subordinate IDs, without a network, whose home directory is an ext4 file system. A reboot
 * replaces the PID namespace.
 */
export class Laptop {
  readonly work = `${mountPoint}/laptop`;
  readonly home = `${this.work}/home`;
  readonly store: DiskStore;
  /** The laptop's directory in the store, which is mounted at `work`. */
  readonly #own: string;
  #host: Holder | undefined;
  #system: Holder | undefined;
  constructor(store: DiskStore, index: number) {
    this.store = store;
    this.#own = `$store/laptop-${index}`;
  }

  /** Runs a script as root, in the laptop's directory. `args` are its parameters. */
  root(script: string, ...args: readonly string[]): Promise<string> {
    return this.store.run(enter(this.#host), `cd ${this.work}; own=${this.#own}; ${script}`, ...args);
  }

  async setUp(): Promise<void> {
    this.#host = await hold([...this.store.enter, 'unshare', '--net', '--mount']);
    await this.root(`ip link set lo up; mkdir -m 755 $own; mount --bind $own .; cd "$PWD"
      mkdir home bin; touch bin/node; mount --bind "$node" bin/node
      printf 'root:x:0:0::/root:/bin/sh\\ndev:x:4321:4321::${this.home}:/bin/sh\\n' > passwd
      echo dev:700000:65536 | tee subuid > subgid
      for name in passwd subuid subgid; do mount --bind $name /etc/$name; done
      install -m 644 "$repository"/test/robustness/faults/count-writes.cjs .`);
    await this.install();
  }

  /** Replaces the installation, as npm does. */
  async install(): Promise<void> {
    await this.root(`cp -al $store/package $own/package.new; install -d -o 4321 package.new/dist/code-cache
      rm -rf package; mv package.new package`);
  }

  /** Boots with a new disk, on which the output of "make images" is the user's cache. */
  async format(): Promise<void> {
    await this.#bootWith('truncate -s 3G disk; mkfs.ext4 -q -m 0 disk');
    // There is no network, so the packages that a rebuild needs are in the user's store of downloads.
    await this.root(`mkdir -p home/.cache/coxswain/{images,downloads}; cd home/.cache/coxswain; chmod 700 .
      built=$repository/.coxswain/cache
      cp -a "$built"/{rootfs,"$(readlink "$built/rootfs")",commands-*,busybox-*,*.inputs,*.tar.gz,debs,layout} images
      # The cluster tests load images into that cache, which a new user's cache would not have.
      rm -f images/layout/loaded images/layout/refs/zz-loaded-*
      jq 'del(.manifests[] | select(.annotations["io.coxswain.image.loaded"]))' "$built/layout/index.json" \\
        > images/layout/index.json
      find images/debs -type f ! -name '.*' -exec sha256sum {} + |
        while read -r sum file; do ln -f "$file" downloads/$sum; done
      chown -hR 4321:4321 ${this.home}`);
  }

  /** Boots with a disk of the store. */
  restore(name: string): Promise<void> {
    return this.#bootWith('cp --reflink "$store/disks/$1" $own/disk', name);
  }

  async #bootWith(provideDisk: string, ...args: readonly string[]): Promise<void> {
    await this.powerOff();
    await this.root(
      `if [ -e disk ]; then umount home; rm disk; fi; ${provideDisk}
      device=$(losetup --find --show --direct-io=on disk); trap "losetup --detach $device" EXIT; mount $device home`,
      ...args,
    );
    this.#system = await hold([...enter(this.#host), 'unshare', '--pid', '--fork', '--mount-proc']);
  }

  async powerOff(): Promise<void> {
    const system = this.#system;
    this.#system = undefined;
    await release(system);
  }

  /**
   * Stores what a power cut would leave of the disk, if the file system had just `flushed` something. A journal without
   * the data leaves new files empty. Without either, they are gone.
   */
  async capture(name: string, flushed: 'everything' | 'journal' | 'nothing'): Promise<void> {
    const flush = { everything: 'sync -f home', journal: 'touch home/.commit; sync home/.commit', nothing: ':' };
    await this.root(`${flush[flushed]}; cp --reflink $own/disk $own/copy; mv $own/copy "$store/disks/$1"`, name);
  }

  /**
   * Hashes the names, types, modes, owners, link targets and contents in the home directory. For a file that is older
   * than `.age`, its size and time stand for its contents.
   */
  fingerprint(nodeDisks: 'with disks' | 'without disks'): Promise<string> {
    return this.root(
      `find home -regextype egrep -regex "$1" -prune -o ! -type f -printf '%p %y %m %U %l\\n' -o -regex "$2" -print \\
        -o ! -newer home/.age -printf '%p %m %U %s %T@\\n' -o -printf '%p %m %U\\n' -fprint0 newer > listing
      xargs -0 -r cksum < newer >> listing; LC_ALL=C sort listing | sha256sum | head -c 16`,
      nodeDisks === 'with disks' ? ignoredFiles : `${ignoredFiles}|.*/sandbox/nodes/[^/]*/.*`,
      bootFiles,
    );
  }

  async fillDisk(): Promise<void> {
    await this.root('fallocate -l 4G home/filler || true; cat /dev/zero >> home/filler.rest || true');
  }

  async freeDisk(): Promise<void> {
    await this.root('rm -f home/filler*; sync -f home');
  }

  /** Runs a command as the user. With a `pause`, that must be the CLI. */
  async run(command: readonly string[], pause?: Pause): Promise<Outcome> {
    const { home, work } = this;
    const [init] = childPids(must(this.#system?.pid, 'the laptop is on'));
    const preload = `NODE_OPTIONS=--require=${work}/count-writes.cjs`;
    const args = [
      ...[`--target=${init}`, '--pid', '--mount', '--net', '--setuid=4321', '--setgid=4321'],
      ...['env', '-i', `--chdir=${home}`, `HOME=${home}`, `PATH=${work}/bin:/usr/sbin:/usr/bin:/sbin:/bin`],
      ...['COXSWAIN_OFFLINE=1', `KUBECONFIG=${home}/kubeconfig`, `DOCKER_HOST=unix://${home}/none.sock`],
      ...(pause === undefined ? [] : [preload, `FAULT_POINT=${pause.point}`, `FAULT_WRITE=${pause.write ?? ''}`]),
      ...command,
    ];
    // As in a terminal of its own. The kernel shares the CPU between sessions.
    const child = spawn('nsenter', args, { detached: true });
    const lines: string[] = [];
    const writes: Record<string, string> = {};
    const actions: Promise<void>[] = [];
    const act = (point: string): void => {
      const action = must(pause, 'only the CLI pauses').action(point);
      actions.push(action);
      void action.catch(() => undefined).then(() => child.stdin.write('\n'));
    };
    child.stdin.on('error', () => undefined);
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => {
        const [, point, write = ''] = /^@write (.*)=(.*)/.exec(line) ?? [];
        if (line.startsWith('@pause ')) act(line.slice('@pause '.length));
        else if (point !== undefined) writes[point] = write;
        else lines.push(line);
      });
    const timer = setTimeout(() => void this.powerOff(), commandMsMax);
    const [code] = (await once(child, 'close').finally(() => clearTimeout(timer))) as [number | null];
    await Promise.all(actions);
    if (this.#system === undefined) throw new Error(`${command.join(' ')} did not exit:\n${lines.join('\n')}`);
    return { code, output: lines.join('\n'), writes };
  }

  coxswain(args: readonly string[], pause?: Pause, installation = 'package'): Promise<Outcome> {
    return this.run(['node', `${this.work}/${installation}/dist/coxswain/start.cjs`, ...args], pause);
  }

  async tearDown(): Promise<void> {
    await this.powerOff();
    await release(this.#host);
  }
}
