import { poll } from '../../../pkg/cluster/host/poll.ts';
import type { ClusterSummary } from '../../../pkg/cluster/operations/summary.ts';
import type { Laptop, Outcome } from './laptop.ts';

/** A restored cluster is a quick one. */
export type ClusterKind = 'quick' | 'restored' | 'kubeadm';

/** A new disk has never had a cluster. The others have dev.tar, a snapshot of a quick cluster with the data. */
type Disk = ClusterKind | 'new' | 'no cluster';

export const clustersDirectory = 'home/.local/state/coxswain/clusters';

const workload = `
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Mi}}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - {name: web, image: busybox, command: [sleep, inf], volumeMounts: [{name: data, mountPath: /data}]}
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
`;

export function succeeded(what: string, { code, output }: Outcome): string {
  if (code !== 0) throw new Error(`${what} exited with code ${code}:\n${output}`);
  return output;
}

/** Ends a case that has reached a state from which an earlier one has passed. */
export class EquivalentState extends Error {}

/** The user of a laptop, and the cluster "dev", which cases share for as long as it is intact. */
export class User {
  readonly laptop: Laptop;
  /** The kind of "dev", if it runs and has its data. Cases that remove either must clear this. */
  kind: ClusterKind | undefined;
  /** The flag that the last start of "dev" has applied. */
  flag: string | undefined;
  /** The directory from which commands run. */
  installation = 'package';
  /** Describes the disk when a node is about to boot. If this is set and `isEquivalent`, the case ends there. */
  describeDisk: (() => Promise<string>) | undefined;
  isEquivalent = (_disk: string): boolean => false;
  #hasNodeArchive = false;
  constructor(laptop: Laptop) {
    this.laptop = laptop;
  }

  /** Runs a command of the CLI, which must succeed. */
  async must(...args: readonly string[]): Promise<string> {
    return succeeded(args.join(' '), await this.laptop.coxswain(args, undefined, this.installation));
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.must('kubectl', '--context=coxswain-dev', ...args);
  }

  async summary(name = 'dev'): Promise<ClusterSummary | undefined> {
    return (JSON.parse(await this.must('list', '-o', 'json')) as ClusterSummary[]).find((row) => row.name === name);
  }

  /** Runs a script in the pod with the volume, as soon as that runs. */
  async inPod(script: string, name = 'dev'): Promise<string> {
    const exec = (): Promise<string> =>
      this.must('kubectl', `--context=coxswain-${name}`, 'exec', 'deploy/web', '--', 'sh', '-c', `${script}; echo`);
    const attempt = (): Promise<{ readonly text: string } | undefined> =>
      exec().then(
        (text) => ({ text }),
        () => undefined,
      );
    return ((await poll(attempt, 60_000, 1000))?.text ?? (await exec())).trim();
  }

  async addData(): Promise<void> {
    await this.laptop.root('echo "$1" > workload.yaml', workload);
    await this.kubectl('apply', '-f', `${this.laptop.work}/workload.yaml`);
    await this.kubectl('rollout', 'status', 'deployment/web', '--timeout=90s');
    await this.inPod('echo kept > /data/note; sync /data/note');
  }

  async expectData(name = 'dev'): Promise<void> {
    expect(await this.inPod('cat /data/note', name)).toBe('kept');
  }

  /** Like `must`, for a command that may boot a node. */
  async boot(...args: readonly string[]): Promise<void> {
    const { laptop, describeDisk } = this;
    const action = async (): Promise<void> => {
      if (!this.isEquivalent(`${args.join(' ')} ${await describeDisk?.()}`)) return;
      this.kind = undefined;
      await laptop.powerOff();
      throw new EquivalentState();
    };
    succeeded(args.join(' '), await laptop.coxswain(args, describeDisk && { point: 'boot', action }));
  }

  async setFlag(flag: string): Promise<void> {
    if (this.flag !== flag) await this.must('start', 'dev', flag);
    this.flag = flag;
  }

  async startWithData(name = 'dev'): Promise<void> {
    await this.boot('start', name);
    await this.expectData(name);
  }

  async expectDeleted(name = 'dev', { keepsContext = false } = {}): Promise<void> {
    expect(await this.laptop.root(`[ ! -e "$1" ] || find "$1" -maxdepth 2`, `${clustersDirectory}/${name}`)).toBe('');
    if (keepsContext) return;
    expect(await this.laptop.root('[ ! -e home/kubeconfig ] || cat home/kubeconfig')).not.toContain(`coxswain-${name}`);
  }

  /** Installs or removes the node archive. Each way has its own disks. */
  async setNodeArchive(isInstalled: boolean): Promise<void> {
    const { laptop } = this;
    if (isInstalled === this.#hasNodeArchive) return;
    this.#hasNodeArchive = isInstalled;
    this.kind = undefined;
    if (!isInstalled) return void (await laptop.root('rm -r node_modules'));
    await laptop.store.provide('node-archive', () =>
      laptop.root(`mkdir built unpacked
        archive=$(node "$repository"/deploy/package/build-node-package.ts \\
          "$repository"/{.coxswain/cache,dist/coxswain.cjs} built --fast)
        tar -xf "$archive" --strip-components=1 -C unpacked; rm -r built; mv $own/unpacked $store/node-archive`),
    );
    await laptop.root(`mkdir node_modules; ln -s $store/node-archive node_modules/coxswain-node-linux-${process.arch}`);
  }

  /** Boots the laptop with a disk on which nothing runs. The first use of a disk makes it. */
  async restore(disk: Disk): Promise<void> {
    const { laptop } = this;
    const name = this.#hasNodeArchive ? `${disk} with archive` : disk;
    this.kind = undefined;
    await laptop.store.provide(`disks/${name}`, async () => {
      await this.#make(disk);
      await laptop.root('touch home/.age');
      await laptop.capture(name, 'everything');
    });
    await laptop.restore(name);
  }

  async #make(disk: Disk): Promise<unknown> {
    switch (disk) {
      case 'new':
        await this.laptop.format();
        return this.#hasNodeArchive && this.laptop.root('rm -r home/.cache/coxswain');
      case 'quick':
        await this.restore('new');
        await this.must('create', 'dev', '--quick');
        await this.addData();
        await this.must('save', 'dev', 'dev.tar');
        return this.must('stop', 'dev');
      case 'no cluster':
        await this.restore('quick');
        return this.must('delete', 'dev');
      case 'restored':
        await this.restore('no cluster');
        await this.must('create', 'dev', '--from=dev.tar');
        return this.must('stop', 'dev');
      case 'kubeadm':
        await this.restore('no cluster');
        await this.must('create', 'dev', '--workers=0');
        await this.addData();
        return this.must('stop', 'dev');
    }
  }

  /** Provides a running cluster whose data is on the disk. */
  async provide(kind: ClusterKind): Promise<void> {
    if (this.kind === kind) return;
    await this.restore(kind);
    await this.must('start', 'dev');
    await this.laptop.root('sync -f home');
    this.kind = kind;
    this.flag = undefined;
  }
}
