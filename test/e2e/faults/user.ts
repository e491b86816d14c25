import { poll } from '../../../pkg/cluster/host/poll.ts';
import type { ClusterSummary } from '../../../pkg/cluster/named/named-clusters.ts';
import type { Laptop, Outcome } from './laptop.ts';

/** A restored cluster is a quick one. */
export type ClusterKind = 'quick' | 'restored' | 'kubeadm';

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

/** The user of a laptop, and the cluster "dev", which tests share for as long as it is intact. */
export class User {
  readonly laptop: Laptop;
  /** The kind of "dev", if it has its data. Tests that remove either must clear this. */
  kind: ClusterKind | undefined;
  /** The directory from which commands run. */
  installation = 'package';
  #hasSnapshot = false;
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
    return (
      (await poll(
        () =>
          exec().then(
            (text) => `${text}\n`,
            () => undefined,
          ),
        60_000,
        1000,
      )) ?? (await exec())
    ).trim();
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

  async startWithData(name = 'dev'): Promise<void> {
    await this.must('start', name);
    await this.expectData(name);
  }

  async expectDeleted(name = 'dev'): Promise<void> {
    expect(await this.laptop.root(`[ ! -e "$1" ] || find "$1" -maxdepth 2`, `${clustersDirectory}/${name}`)).toBe('');
  }

  /** Removes all clusters, without relying on the product. */
  async wipe(): Promise<void> {
    this.kind = undefined;
    await this.laptop.powerOff();
    await this.laptop.root(`rm -rf ${clustersDirectory} home/kubeconfig* home/filler*`);
    await this.laptop.boot();
  }

  /** Provides dev.tar, a snapshot of a quick cluster with the data. */
  async provideSnapshot(): Promise<void> {
    if (!this.#hasSnapshot) await this.provide('quick');
  }

  /** Provides a running cluster whose data is on the disk. */
  async provide(kind: ClusterKind): Promise<void> {
    if (this.kind === kind) return;
    if (kind === 'restored') await this.provideSnapshot();
    await this.wipe();
    await this.must('create', 'dev', { quick: '--quick', restored: '--from=dev.tar', kubeadm: '--workers=0' }[kind]);
    if (kind !== 'restored') await this.addData();
    // A save also makes a quick cluster write its objects.
    if (kind === 'quick') await this.must('save', 'dev', 'dev.tar');
    this.#hasSnapshot ||= kind === 'quick';
    await this.laptop.root('sync -f home');
    this.kind = kind;
  }
}
