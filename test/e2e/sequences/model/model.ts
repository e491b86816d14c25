/** What the manual promises about a cluster after each step. It has no I/O. */
import type { KubernetesVersion } from '../../../../pkg/base/kubernetes-version.ts';
import { type Files, type FormerRelease, type Place, places, type Workload, workloads } from './places.ts';
import type { Change, ImageName, Setup, Step } from './sequence.ts';

/** The part of a cluster that a checkpoint is about. */
interface Contents {
  /** By the name of the place. Where the manual promises nothing, the files are `unspecified`. */
  readonly files: Readonly<Record<string, Files | 'unspecified'>>;
  readonly configMaps: Readonly<Record<string, string>>;
  /** The build that each name refers to. */
  readonly images: Partial<Readonly<Record<ImageName, string>>>;
  /** The number of the step that has created each pod. */
  readonly pods: Readonly<Record<Workload, number>>;
  readonly visitor: number | undefined;
}

export interface Model extends Contents {
  readonly stepNumber: number;
  /** The number of the step that has started each container. */
  readonly processes: Readonly<Record<Workload, number | 'unspecified'>>;
  /** The places that any visitor has mounted. Reading another one would show it to the cluster too early. */
  readonly visited: readonly string[];
  readonly workers: number;
  readonly version: KubernetesVersion;
  readonly release: FormerRelease | 'current';
  readonly checkpoints: Readonly<Record<string, Checkpoint>>;
}

interface Checkpoint extends Model {
  /** After a killed checkpoint, the pods may still be starting when the step repeats it. */
  readonly wasReady: boolean;
}

/** The workloads that a checkpoint and a rollback start again. */
const restarted: readonly Workload[] = ['db', 'web'];

export function initialModel({ workers, version }: Setup, release: Model['release']): Model {
  return {
    files: Object.fromEntries(places.map(({ name, initialFiles }) => [name, initialFiles])),
    configMaps: {},
    images: { 'app:1': 'first' },
    pods: { db: 0, web: 0, exempt: 0 },
    visitor: undefined,
    stepNumber: 0,
    processes: { db: 0, web: 0, exempt: 0 },
    visited: [],
    workers,
    version,
    release,
    checkpoints: {},
  };
}

function changedFiles(files: Files, change: Change): Files {
  const isFile = files['']?.text !== undefined;
  switch (change.action) {
    case 'chmod':
      return { ...files, '': { ...files[''], owner: change.owner, mode: change.mode } };
    case 'remove':
      return Object.fromEntries(Object.entries(files).filter(([name]) => !`${name}/`.startsWith(`${change.file}/`)));
    case 'write': {
      const { file, text, owner, mode } = change;
      if (isFile) return { '': { text, owner, mode } };
      const parent = file.startsWith('sub/') ? { sub: { owner: '0:0', mode: '755' } } : {};
      return { ...parent, ...files, [file]: { text, owner, mode } };
    }
  }
}

function withFiles(model: Model, filesOf: (place: Place) => Files | 'unspecified' | undefined): Model {
  const entries = places.map((place) => [place.name, filesOf(place) ?? model.files[place.name]]);
  return { ...model, files: Object.fromEntries(entries) };
}

function afterChanges(model: Model, names: readonly string[], changes: readonly Change[]): Model {
  const changed = withFiles(model, ({ name }) => {
    const files = model.files[name];
    return names.includes(name) && typeof files === 'object' ? changes.reduce(changedFiles, files) : undefined;
  });
  const visited = places.filter(({ name, writer }) => writer === 'visitor' && names.includes(name));
  if (visited.length === 0) return changed;
  return {
    ...changed,
    visitor: model.stepNumber,
    visited: [...new Set([...model.visited, ...visited.map(({ name }) => name)])],
  };
}

/** Starts new containers for the workloads. Their places with these lifetimes become fresh. */
function afterRestart(model: Model, selected: readonly Workload[], ended: readonly Place['lifetime'][]): Model {
  const processes = { ...model.processes, ...Object.fromEntries(selected.map((name) => [name, model.stepNumber])) };
  return withFiles({ ...model, processes }, ({ writer, lifetime, initialFiles }) =>
    selected.some((name) => name === writer) && ended.includes(lifetime) ? initialFiles : undefined,
  );
}

function afterBoot(model: Model): Model {
  return afterRestart(model, workloads, ['container', 'boot']);
}

/** Release 3.0.0 empties /dev/shm, but leaves its owner and its mode. */
function withUnspecifiedShm(model: Model): Model {
  return withFiles(model, ({ name }) => (name === 'db-shm' ? 'unspecified' : undefined));
}

/** Release 3.0.0 does not record an emptyDir volume without files, so it loses its owner and its mode. */
function withFreshEmptyVolumes(model: Model): Model {
  return withFiles(model, ({ name, writer, lifetime, initialFiles }) => {
    const files = model.files[name];
    const isEmpty = typeof files === 'object' && Object.keys(files).length === 1;
    return isEmpty && lifetime === 'pod' && restarted.some((each) => each === writer) ? initialFiles : undefined;
  });
}

function afterCheckpoint(model: Model, name: string, wasReady: boolean): Model {
  const next = {
    current: () => afterRestart(model, restarted, []),
    '3.0.0': () => withFreshEmptyVolumes(withUnspecifiedShm(afterRestart(model, restarted, ['container', 'boot']))),
    '2.5.0': () => model,
  }[model.release]();
  return { ...next, checkpoints: { ...model.checkpoints, [name]: { ...next, checkpoints: {}, wasReady } } };
}

/** Returns the checkpoint, unless the cluster has to refuse a rollback to it. */
export function usableCheckpoint(model: Model, name: string): Model | undefined {
  const checkpoint = model.checkpoints[name];
  return checkpoint?.workers === model.workers && checkpoint.version === model.version ? checkpoint : undefined;
}

/** Returns the files of a place after a rollback, or undefined if it leaves them alone. */
function restoredFiles(model: Model, checkpoint: Model, place: Place): Files | 'unspecified' | undefined {
  const { name, writer, lifetime } = place;
  if (checkpoint.release === 'current') return place.isExempt === true ? undefined : checkpoint.files[name];
  const effect = place.inFormerCheckpoint?.[checkpoint.release];
  if (effect === 'unspecified') return effect;
  if (effect === 'restores') return checkpoint.files[name];
  const isPodReplaced = writer !== 'visitor' && model.pods[writer] !== checkpoint.pods[writer];
  return lifetime === 'pod' && isPodReplaced ? place.initialFiles : undefined;
}

function afterRollback(model: Model, checkpoint: Model): Model {
  const { configMaps, pods, visitor, images, release } = checkpoint;
  const restored = withFiles(model, (place) => restoredFiles(model, checkpoint, place));
  const next = { ...restored, configMaps, pods, visitor };
  if (release !== '2.5.0') return afterRestart({ ...next, images }, restarted, []);
  // That release recorded no images, and by default restarted only the pods that had changed.
  return { ...next, processes: { ...next.processes, db: 'unspecified', web: 'unspecified' } };
}

export function modelAfter(previous: Model, step: Step): Model {
  const model = { ...previous, stepNumber: previous.stepNumber + 1 };
  switch (step.kind) {
    case 'change-files':
      return afterChanges(model, step.places, step.changes);
    case 'set-object': {
      const { [step.name]: _former, ...others } = model.configMaps;
      return { ...model, configMaps: step.value === null ? others : { ...others, [step.name]: step.value } };
    }
    case 'restart-container':
      return afterRestart(model, [step.workload], ['container']);
    case 'replace-pod': {
      const pods = { ...model.pods, [step.workload]: model.stepNumber };
      return afterRestart({ ...model, pods }, [step.workload], ['container', 'boot', 'pod']);
    }
    case 'load':
      return { ...model, images: { ...model.images, [step.image]: step.build } };
    case 'checkpoint':
      return afterCheckpoint(model, step.name, step.killAt === undefined);
    case 'rollback': {
      const checkpoint = usableCheckpoint(model, step.name);
      return checkpoint === undefined ? model : afterRollback(model, checkpoint);
    }
    case 'delete-checkpoint': {
      const { [step.name]: _deleted, ...checkpoints } = model.checkpoints;
      return { ...model, checkpoints };
    }
    case 'stop-and-start':
      return afterBoot(model);
    case 'add-worker':
      return { ...model, workers: model.workers + 1 };
    case 'change-version':
      return { ...model, version: step.version };
    case 'upgrade':
      return afterBoot({ ...model, release: 'current' });
    case 'save-and-restore':
    case 'fork':
      return afterBoot({ ...model, checkpoints: {} });
  }
}
