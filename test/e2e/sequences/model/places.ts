/** Every kind of storage that a pod can write to. */
import type { Volume } from '../../../../pkg/generated/types/core-v1.ts';

export const workloads = ['db', 'web', 'exempt'] as const;
export type Workload = (typeof workloads)[number];

/** The releases from which a sequence can upgrade, oldest first. */
export const formerReleases = ['2.5.0', '3.0.0'] as const;
export type FormerRelease = (typeof formerReleases)[number];

export interface Entry {
  readonly owner: string;
  readonly mode: string;
  /** A directory has none. */
  readonly text?: string;
}

/** The entries of a place by their relative path. The place itself is "". */
export type Files = Readonly<Record<string, Entry>>;

export interface Place {
  readonly name: string;
  /** A visitor is a pod that a step creates, so no pod has mounted its places before. */
  readonly writer: Workload | 'visitor';
  /** The files end with the container, with a boot of the node, with the pod, or with the cluster. */
  readonly lifetime: 'container' | 'boot' | 'pod' | 'cluster';
  readonly mountPath: string;
  readonly volume?: Omit<Volume, 'name'>;
  readonly initialFiles: Files;
  /** Whether `coxswain.io/keep-running` covers it. */
  readonly isExempt?: boolean;
  /** What a rollback to a checkpoint of 2.5.0 or 3.0.0 does. The default is to leave the place alone. */
  readonly inFormerCheckpoint?: Partial<Readonly<Record<FormerRelease, 'restores' | 'unspecified'>>>;
}

const directory = (mode: string): Entry => ({ owner: '0:0', mode });
const emptyDirectory = (mode: string): Files => ({ '': directory(mode) });
const emptyFile: Files = { '': { owner: '0:0', mode: '644', text: '' } };

/** What the image has in /own, and in its volume. */
export const filesOfImage: Files = {
  '': directory('755'),
  a: { owner: '0:0', mode: '755', text: 'image' },
  sub: directory('755'),
  'sub/c': { owner: '0:0', mode: '755', text: 'image' },
};

type Storage = Omit<Place, 'name' | 'writer' | 'mountPath'> & Partial<Pick<Place, 'mountPath'>>;

const unspecified = { '2.5.0': 'unspecified', '3.0.0': 'unspecified' } as const;

const ownFiles: Storage = { lifetime: 'container', mountPath: '/own', initialFiles: filesOfImage };
const imageVolume: Storage = { lifetime: 'container', mountPath: '/image-volume', initialFiles: filesOfImage };
const sharedMemory: Storage = { lifetime: 'boot', mountPath: '/dev/shm', initialFiles: emptyDirectory('1777') };
const memoryVolume: Storage = {
  lifetime: 'boot',
  volume: { emptyDir: { medium: 'Memory' } },
  initialFiles: emptyDirectory('1777'),
};
const diskVolume: Storage = { lifetime: 'pod', volume: { emptyDir: {} }, initialFiles: emptyDirectory('777') };

function claim(claimName: string): Storage {
  return { lifetime: 'cluster', volume: { persistentVolumeClaim: { claimName } }, initialFiles: emptyDirectory('777') };
}

function hostPath(path: string, type: 'Directory' | 'DirectoryOrCreate' | 'FileOrCreate'): Storage {
  const initialFiles = type === 'FileOrCreate' ? emptyFile : emptyDirectory('755');
  return { lifetime: 'cluster', volume: { hostPath: { path, type } }, initialFiles };
}

function place(writer: Place['writer'], name: string, storage: Storage, rest: Partial<Place> = {}): Place {
  return { name: `${writer}-${name}`, writer, mountPath: `/${name}`, ...storage, ...rest };
}

export const places: readonly Place[] = [
  place('db', 'own', ownFiles, { inFormerCheckpoint: unspecified }),
  place('db', 'image-volume', imageVolume, { inFormerCheckpoint: unspecified }),
  place('db', 'shm', sharedMemory, { inFormerCheckpoint: unspecified }),
  place('db', 'memory', memoryVolume, { inFormerCheckpoint: unspecified }),
  place('db', 'disk', diskVolume, { inFormerCheckpoint: { '3.0.0': 'restores' } }),
  place('db', 'claim', claim('data'), { inFormerCheckpoint: { '2.5.0': 'restores', '3.0.0': 'restores' } }),
  place('db', 'exempt-claim', claim('exempt'), { isExempt: true, inFormerCheckpoint: { '2.5.0': 'unspecified' } }),
  place('db', 'new-directory', hostPath('/var/lib/db', 'DirectoryOrCreate'), {
    inFormerCheckpoint: { '3.0.0': 'restores' },
  }),
  place('db', 'existing-directory', hostPath('/mnt', 'Directory')),
  place('db', 'file', hostPath('/var/db.sqlite', 'FileOrCreate')),
  // Its command needs fresh files of its own, so the model has only its volume.
  place('web', 'disk', diskVolume, { inFormerCheckpoint: { '3.0.0': 'restores' } }),
  place('exempt', 'own', ownFiles, { isExempt: true }),
  place('exempt', 'shm', sharedMemory, { isExempt: true }),
  place('exempt', 'disk', diskVolume, { isExempt: true }),
  place('visitor', 'pending-claim', claim('pending'), { isExempt: true, inFormerCheckpoint: unspecified }),
  place('visitor', 'new-directory', hostPath('/data/visitor', 'DirectoryOrCreate'), {
    inFormerCheckpoint: unspecified,
  }),
  place('visitor', 'existing-directory', hostPath('/srv', 'Directory')),
  // /srv is a directory of the node's disk, and this one is in the overlay of its root filesystem.
  place('visitor', 'existing-overlay', hostPath('/var/spool', 'Directory')),
  place('visitor', 'file', hostPath('/var/lib/visitor.sqlite', 'FileOrCreate'), { inFormerCheckpoint: unspecified }),
];

export function placesWrittenBy(writer: Place['writer']): readonly Place[] {
  return places.filter((each) => each.writer === writer);
}
