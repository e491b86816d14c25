/** The commands that change a cluster, and what must hold after each was interrupted. */
import { sampleImage, sampleLayoutFiles, tarOf } from '../../../pkg/cluster/testing/sample-images.ts';
import type { ClusterKind, User } from './user.ts';

export interface Attempt {
  readonly args: readonly string[];
  /** Runs as soon as the command has succeeded, before the power fails. */
  readonly onSuccess?: () => Promise<void>;
  /** Does what the user would do next, and checks the result. `isAcknowledged` is set if the command has succeeded. */
  readonly recover: (isAcknowledged: boolean) => Promise<void>;
  readonly worksOnFullDisk?: boolean;
}

/** Prepares one attempt. `round` counts the attempts. */
export type Command = (user: User, round: number) => Promise<Attempt>;

/** A new cluster is either complete and starts, or can be deleted or created again. */
function creating(
  user: User,
  round: number,
  name: string,
  args: readonly string[],
  check: () => Promise<void>,
): Attempt {
  const recover = async (isAcknowledged: boolean): Promise<void> => {
    const status = (await user.summary(name))?.status ?? 'Incomplete';
    const isComplete = isAcknowledged || status !== 'Incomplete';
    if (name !== 'dev') await user.startWithData();
    if (isComplete || round % 2 === 1) {
      await user.must(...(isComplete ? ['start', name] : args));
      await check();
    }
    await user.must('delete', name);
    await user.expectDeleted(name);
  };
  return { args, recover };
}

const create =
  (flag: string): Command =>
  async (user, round) => {
    await user.wipe();
    return creating(user, round, 'dev', ['create', 'dev', flag], () => user.addData());
  };

const start =
  (kind: ClusterKind): Command =>
  async (user) => {
    await user.provide(kind);
    await user.must('stop', 'dev');
    return { args: ['start', 'dev'], recover: () => user.startWithData() };
  };

/** An acknowledged change is kept, and any other can be repeated. */
const change =
  (from: string, to: string, check: (user: User) => Promise<void>): Command =>
  async (user) => {
    await user.provide('quick');
    await user.must('start', 'dev', from);
    const recover = async (isAcknowledged: boolean): Promise<void> => {
      await user.startWithData();
      if (!isAcknowledged) await user.must('start', 'dev', to);
      await check(user);
    };
    return { args: ['start', 'dev', to], recover };
  };

const hasNodes =
  (count: number) =>
  async (user: User): Promise<void> => {
    const statuses = (await user.kubectl('get', 'nodes', '--no-headers')).split('\n').map((row) => row.split(/ +/)[1]);
    expect(statuses).toEqual(Array(count).fill('Ready'));
  };

const stop =
  (force: boolean): Command =>
  async (user, round) => {
    await user.provide('quick');
    await user.inPod(`echo ${round} > /data/unsynced`);
    await user.kubectl('annotate', 'deployment/web', '--overwrite', `round=${round}`);
    const recover = async (isAcknowledged: boolean): Promise<void> => {
      await user.startWithData();
      if (!isAcknowledged || force) return;
      expect(await user.inPod('cat /data/unsynced')).toBe(`${round}`);
      expect(await user.kubectl('get', 'deployment/web', '-o=jsonpath={.metadata.annotations.round}')).toBe(`${round}`);
    };
    return { args: ['stop', 'dev', `--force=${force}`], recover, worksOnFullDisk: force };
  };

const save: Command = async (user) => {
  await user.provide('quick');
  await user.laptop.root('rm -f home/new.tar');
  const checksum = (): Promise<string> => user.laptop.root('cksum home/new.tar');
  let saved: string | undefined;
  const recover = async (): Promise<void> => {
    if (saved !== undefined) expect(await checksum()).toBe(saved);
    await user.laptop.root('[ ! -e home/new.tar ] || tar -tf home/new.tar disks');
    await user.startWithData();
    expect(await user.laptop.root('find home/.local -maxdepth 6 -name saving')).toBe('');
  };
  return { args: ['save', 'dev', 'new.tar'], onSuccess: async () => void (saved = await checksum()), recover };
};

const load: Command = async (user, round) => {
  await user.provide('quick');
  const id = `image-${Date.now()}-${round}`;
  const archive = tarOf(sampleLayoutFiles({ [`docker.io/library/${id}:1`]: sampleImage(id) }));
  await user.laptop.root('base64 -d <<< "$1" > image.tar', archive.toString('base64'));
  const args = ['load', `${user.laptop.work}/image.tar`];
  const recover = async (isAcknowledged: boolean): Promise<void> => {
    await user.startWithData();
    if (!isAcknowledged) await user.must(...args);
    expect(await user.must('shell', 'm-k8s', '--', 'crictl', 'images')).toContain(id);
    await user.must('shell', 'm-k8s', '--', 'sh', '-c', `grep -qx ${id} /var/lib/containerd/*/snapshots/*/fs/id`);
    expect(await user.laptop.root('find home/.local -maxdepth 7 -name ".load.*"')).toBe('');
  };
  return { args, recover };
};

const upgrade =
  (kind: ClusterKind): Command =>
  async (user) => {
    await user.provide(kind);
    const version = (await user.summary())?.kubernetesVersion === '1.37' ? '1.36' : '1.37';
    const args = ['upgrade', 'dev', `--kubernetes-version=${version}`];
    const recover = async (isAcknowledged: boolean): Promise<void> => {
      await user.must('start', 'dev');
      if (!isAcknowledged) await user.must(...args);
      // It must work at the first attempt.
      expect(await user.kubectl('exec', 'deploy/web', '--', 'cat', '/data/note')).toBe('kept');
      expect(await user.kubectl('version')).toContain(`Server Version: v${version}.`);
    };
    return { args, recover };
  };

export const commands: Readonly<Record<string, Command>> = {
  create: create('--quick'),
  start: start('quick'),
  'start --port': change('--port=18080:80', '--port=18081:80', async (user) =>
    expect(await user.must('status', 'dev')).toContain(':18081'),
  ),
  stop: stop(false),
  'stop --force': stop(true),
  save,
  load,
  async fork(user, round) {
    await user.provide('quick');
    return creating(user, round, 'copy', ['fork', 'dev', 'copy'], () => user.expectData('copy'));
  },
  upgrade: upgrade('quick'),
  'start --workers=1': change('--workers=0', '--workers=1', hasNodes(2)),
  'start --workers=0': change('--workers=1', '--workers=0', hasNodes(1)),
  async 'create --from'(user, round) {
    await user.provideSnapshot();
    await user.wipe();
    return creating(user, round, 'dev', ['create', 'dev', '--from=dev.tar'], () => user.expectData());
  },
  async reset(user) {
    await user.provide('restored');
    await user.inPod('touch /data/later; sync /data');
    const recover = async (isAcknowledged: boolean): Promise<void> => {
      await user.startWithData();
      if (isAcknowledged) expect(await user.inPod('ls /data')).toBe('note');
    };
    return { args: ['reset', 'dev'], recover };
  },
  async delete(user) {
    await user.provide('restored');
    user.kind = undefined;
    const recover = async (isAcknowledged: boolean): Promise<void> => {
      if (!isAcknowledged) await user.must('delete', 'dev');
      await user.expectDeleted();
    };
    return { args: ['delete', 'dev'], recover, worksOnFullDisk: true };
  },
  'kubeadm create': create('--workers=0'),
  'kubeadm start': start('kubeadm'),
  'kubeadm upgrade': upgrade('kubeadm'),
  async 'kubeadm reset'(user) {
    await user.provide('kubeadm');
    const recover = async (isAcknowledged: boolean): Promise<void> => {
      await user.must('start', 'dev');
      if (isAcknowledged) expect(await user.kubectl('get', 'pvc', '-o=name')).toBe('');
      await user.addData();
    };
    return { args: ['reset', 'dev'], recover };
  },
};
