/** The commands that change a cluster, and what must hold after each was interrupted. */
import { sampleImage, sampleLayoutFiles, tarOf } from '../../../pkg/cluster/images/testing/sample-images.ts';
import { unpackedImages, userImages } from './images.ts';
import type { ClusterKind, User } from './user.ts';

/** `note` is a value by which `recover` recognizes an attempt. It may run on another laptop than `prepare`. */
export interface Command {
  readonly prepare: (user: User) => Promise<{ readonly args: readonly string[]; readonly note?: string }>;
  /** Runs as soon as the command has succeeded, before the power fails. Its result replaces the note. */
  readonly onSuccess?: (user: User) => Promise<string>;
  /** Does what the user would do next, and checks the result. */
  readonly recover: (user: User, attempt: Attempt) => Promise<void>;
  readonly worksOnFullDisk?: boolean;
  /** Selects the points, if the others are those of another command. */
  readonly points?: RegExp;
}

export interface Attempt {
  readonly args: readonly string[];
  readonly note?: string | undefined;
  /** Whether the command has succeeded. */
  readonly isAcknowledged: boolean;
  /** Whether it has failed, and left all files outside the nodes' disks as they were. The next case repeats it. */
  readonly hasChangedNothing?: boolean;
  /** What it has printed on a full disk. */
  readonly output?: string;
}

/** A new cluster is either complete and starts, or can be deleted. */
async function checkCreation(
  user: User,
  name: string,
  { isAcknowledged }: Attempt,
  check: () => Promise<void>,
): Promise<void> {
  const isComplete = isAcknowledged || ((await user.summary(name))?.status ?? 'Incomplete') !== 'Incomplete';
  if (isComplete) {
    await user.boot('start', name);
    await check();
  }
  await user.must('delete', name);
  await user.expectDeleted(name);
}

const create = (flag: string, check: (user: User) => Promise<void>): Command => ({
  async prepare(user) {
    await user.restore('no cluster');
    return { args: ['create', 'dev', flag] };
  },
  recover: (user, attempt) => checkCreation(user, 'dev', attempt, () => check(user)),
});

/** A user's first cluster also unpacks the images, and writes the user's cache, on which the next one relies. */
const firstCreate: Command = {
  async prepare(user) {
    await user.restore('no cluster');
    await user.laptop.root(
      'rm -r home/.cache/coxswain/{images/containerd,releases} home/.local/share/coxswain; sync -f home',
    );
    return { args: ['create', 'dev', '--quick'] };
  },
  async recover(user, { args }) {
    if (['Running', 'Stopped'].includes((await user.summary())?.status ?? '')) await user.must('delete', 'dev');
    await user.boot(...args);
    await user.addData();
  },
  points: /^(~\/\.cache|cache\/|run import)/,
};

const start = (kind: ClusterKind): Command => ({
  async prepare(user) {
    await user.restore(kind);
    return { args: ['start', 'dev'] };
  },
  recover: (user) => user.startWithData(),
});

/** An acknowledged change is kept, and any other can be repeated. */
const change = (from: string, to: string, check: (user: User) => Promise<void>): Command => ({
  async prepare(user) {
    await user.provide('quick');
    await user.setFlag(from);
    return { args: ['start', 'dev', to] };
  },
  async recover(user, { args, isAcknowledged, hasChangedNothing }) {
    await user.startWithData();
    if (hasChangedNothing === true) return;
    user.flag = undefined;
    if (!isAcknowledged) await user.must(...args);
    await check(user);
  },
});

const hasNodes =
  (count: number) =>
  async (user: User): Promise<void> => {
    const statuses = (await user.kubectl('get', 'nodes', '--no-headers')).split('\n').map((row) => row.split(/ +/)[1]);
    expect(statuses).toEqual(Array(count).fill('Ready'));
  };

const stop = (force: boolean): Command => ({
  async prepare(user) {
    await user.provide('quick');
    const note = `${Date.now()}`;
    await user.inPod(`echo ${note} > /data/unsynced`);
    await user.kubectl('annotate', 'deployment/web', '--overwrite', `note=${note}`);
    return { args: ['stop', 'dev', `--force=${force}`], note };
  },
  async recover(user, { note, isAcknowledged }) {
    await user.startWithData();
    if (!isAcknowledged || force) return;
    expect(await user.inPod('cat /data/unsynced')).toBe(note);
    expect(await user.kubectl('get', 'deployment/web', '-o=jsonpath={.metadata.annotations.note}')).toBe(note);
  },
  worksOnFullDisk: force,
});

const checksum = (user: User): Promise<string> => user.laptop.root('cksum home/new.tar');

const save: Command = {
  async prepare(user) {
    await user.provide('quick');
    await user.laptop.root('rm -f home/new.tar');
    return { args: ['save', 'dev', 'new.tar'] };
  },
  onSuccess: checksum,
  async recover(user, { note, isAcknowledged }) {
    if (isAcknowledged) expect(await checksum(user)).toBe(note);
    await user.laptop.root('[ ! -e home/new.tar ] || tar -tf home/new.tar disks');
    await user.startWithData();
    expect(await user.laptop.root('find home/.local -maxdepth 6 -name saving')).toBe('');
  },
};

/** Writes an archive of the image app:dev, whose file /id has `id`. */
async function writeImage(user: User, file: string, id: string): Promise<void> {
  const archive = tarOf(sampleLayoutFiles({ 'docker.io/library/app:dev': sampleImage(id) }));
  await user.laptop.root('base64 -d <<< "$1" > "home/$2"; sync "home/$2"', archive.toString('base64'), file);
}

/**
 * A command that starts with the image "former" as app:dev. Afterwards, the cluster has either that or `expected`, in its
 * registry and on its node, and no other files.
 */
const imageChange = (args: readonly string[], expected: Readonly<Record<string, string>>): Command => ({
  async prepare(user) {
    await user.provide('quick');
    for (const id of ['former', 'new']) await writeImage(user, `${id}.tar`, id);
    await user.laptop.coxswain(['image', 'remove', 'app:1']);
    await user.must('load', 'former.tar');
    return { args };
  },
  async recover(user, { isAcknowledged }) {
    await user.startWithData();
    const images = await userImages(
      user,
      'dev',
      new Map(['former', 'new'].map((id) => [sampleImage(id).config.digest, id])),
    );
    expect(isAcknowledged ? [expected] : [expected, { 'app:dev': 'former' }]).toContainEqual(images);
    expect(await unpackedImages(user, 'dev')).toEqual({ 'm-k8s': [...new Set(Object.values(images))] });
    expect(await user.laptop.root('find home/.local -maxdepth 7 -name "image-change-*"')).toBe('');
  },
});

const fork: Command = {
  async prepare(user) {
    await user.provide('quick');
    return { args: ['fork', 'dev', 'copy'] };
  },
  async recover(user, attempt) {
    await checkCreation(user, 'copy', attempt, () => user.expectData('copy'));
    await user.startWithData();
  },
};

const upgrade = (kind: ClusterKind): Command => ({
  async prepare(user) {
    await user.provide(kind);
    const version = (await user.summary())?.kubernetesVersion === '1.37' ? '1.36' : '1.37';
    return { args: ['upgrade', 'dev', `--kubernetes-version=${version}`], note: version };
  },
  async recover(user, { args, note: version, isAcknowledged, hasChangedNothing }) {
    if (hasChangedNothing === true) return user.startWithData();
    await user.boot('start', 'dev');
    if (!isAcknowledged) await user.must(...args);
    // It must work at the first attempt.
    expect(await user.kubectl('exec', 'deploy/web', '--', 'cat', '/data/note')).toBe('kept');
    expect(await user.kubectl('version')).toContain(`Server Version: v${version}.`);
  },
});

const reset: Command = {
  async prepare(user) {
    await user.provide('restored');
    await user.inPod('touch /data/later; sync /data');
    return { args: ['reset', 'dev'] };
  },
  async recover(user, { isAcknowledged }) {
    await user.startWithData();
    if (isAcknowledged) expect(await user.inPod('ls /data')).toBe('note');
  },
};

/** The cluster is stopped. `reset` covers one that runs. */
const kubeadmReset: Command = {
  async prepare(user) {
    await user.restore('kubeadm');
    return { args: ['reset', 'dev'] };
  },
  async recover(user, { isAcknowledged }) {
    await user.boot('start', 'dev');
    if (isAcknowledged) expect(await user.kubectl('get', 'pvc', '-o=name')).toBe('');
    await user.addData();
  },
};

const remove: Command = {
  async prepare(user) {
    await user.provide('restored');
    user.kind = undefined;
    return { args: ['delete', 'dev'] };
  },
  async recover(user, { args, isAcknowledged, output = '' }) {
    if (!isAcknowledged) await user.must(...args);
    await user.expectDeleted('dev', { keepsContext: /Warning: cannot update the kubeconfig .*ENOSPC/.test(output) });
  },
  worksOnFullDisk: true,
};

export const commands: Readonly<Record<string, Command>> = {
  create: create('--quick', (user) => user.addData()),
  'first create': firstCreate,
  start: start('quick'),
  'start --port': change('--port=18080:80', '--port=18081:80', async (user) =>
    expect(await user.must('status', 'dev')).toContain(':18081'),
  ),
  stop: stop(false),
  'stop --force': stop(true),
  save,
  load: imageChange(['load', 'new.tar'], { 'app:dev': 'new' }),
  'image tag': imageChange(['image', 'tag', 'app:dev', 'app:1'], { 'app:dev': 'former', 'app:1': 'former' }),
  'image remove': imageChange(['image', 'remove', 'app:dev'], {}),
  fork,
  upgrade: upgrade('quick'),
  'start --workers=1': change('--workers=0', '--workers=1', hasNodes(2)),
  'start --workers=0': change('--workers=1', '--workers=0', hasNodes(1)),
  'create --from': create('--from=dev.tar', (user) => user.expectData()),
  reset,
  delete: remove,
  'kubeadm create': create('--workers=0', (user) => user.addData()),
  'kubeadm start': start('kubeadm'),
  'kubeadm upgrade': upgrade('kubeadm'),
  'kubeadm reset': kubeadmReset,
};
