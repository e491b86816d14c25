import { realpathSync } from 'node:fs';
import path from 'node:path';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { enter, hold, release, type Holder } from './namespaces.ts';

const repository = path.resolve(import.meta.dirname, '../../..');

/** Disks contain absolute paths, so every run mounts its files here, in its own namespace. */
export const mountPoint = '/var/tmp/coxswain-faults';

/**
 * The installation, and named copies of a laptop's disk. They are on XFS, which copies a file atomically and in
 * milliseconds, even while a loop device writes to it.
 */
export class DiskStore {
  /** Identifies the build under test. The copies that another build made are discarded. */
  build = '';
  #holder: Holder | undefined;
  readonly #provided = new Map<string, Promise<void>>();

  get enter(): readonly [string, ...string[]] {
    return enter(this.#holder);
  }

  /** Runs a script as root, in the namespaces that `entry` enters. `args` are its parameters. */
  run(entry: readonly [string, ...string[]], script: string, ...args: readonly string[]): Promise<string> {
    const [program, ...flags] = entry;
    const env = { repository, store: `${mountPoint}/store`, node: realpathSync(process.execPath) };
    return mustRun(program, [...flags, 'bash', '-euc', script, 'bash', ...args], { env });
  }

  async open(directory: string): Promise<void> {
    this.#holder = await hold(['unshare', '--net', '--mount']);
    this.build = await this.run(
      this.enter,
      `[ -e "$1" ] || { truncate -s 12G "$1"; mkfs.xfs -q -m reflink=1 "$1"; }
      mkdir -p -m 755 ${mountPoint} ${mountPoint}/laptop $store; mount -o loop,discard "$1" $store
      cd "$repository"; build=$(find dist/coxswain.cjs deploy/node -type f | sort | xargs cat | cksum | tr ' ' -)
      cd $store; rm -rf laptop-*
      if [ ! -e $build ]; then
        rm -rf ./*; mkdir -p disks package/dist; cp -r "$repository"/{deploy,package.json} package
        cp -r "$repository"/dist/{coxswain,coxswain.cjs,package.json} package/dist
        chmod -R a+rX package; touch $build
      fi
      printf $build`,
      path.resolve(directory, 'store'),
    );
  }

  /** Calls `make` unless the store has this entry, or is about to. */
  provide(entry: string, make: () => Promise<unknown>): Promise<void> {
    const provide = async (): Promise<void> => {
      if ((await this.run(this.enter, '[ -e "$store/$1" ] || echo missing', entry)) !== '') await make();
    };
    const provided = this.#provided.get(entry) ?? provide();
    this.#provided.set(entry, provided);
    return provided;
  }

  close(): Promise<void> {
    return release(this.#holder);
  }
}
