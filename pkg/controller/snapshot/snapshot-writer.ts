import { formatTime } from '../../api/meta/time.ts';
import { ignoreCodes, readOrUndefined } from '../../client/client-error.ts';
import type { EventRecorder, EventText } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { patchUnchanged } from '../../client/patch-unchanged.ts';
import { type ApiObject, keyOf, type NewObject, type Resource } from '../../client/resource.ts';
import type { ControllerContext } from '../contracts.ts';
import { equalStatus } from '../equal-status.ts';
import { catchInputError, SnapshotInputError } from './snapshot-input-error.ts';
import { type AnyContent, pointsTo, type VolumeSnapshotClass, type VolumeSnapshotStatus } from './types.ts';

/** What the controller of snapshots and the controller of groups share. */
type AnySnapshot = ApiObject & {
  readonly spec: Pick<AnyContent['spec'], SnapshotKind['classField']>;
  readonly status?: Pick<VolumeSnapshotStatus, 'creationTime' | 'readyToUse' | 'error'>;
};

/** The names in which snapshots and groups of snapshots differ. */
interface SnapshotKind {
  /** As in the reasons of events. */
  readonly title: 'Snapshot' | 'GroupSnapshot';
  readonly noun: 'snapshot' | 'group snapshot';
  readonly refField: 'volumeSnapshotRef' | 'volumeGroupSnapshotRef';
  readonly classField: 'volumeSnapshotClassName' | 'volumeGroupSnapshotClassName';
  readonly contentFinalizer: string;
  readonly beingDeleted: string;
  readonly defaultClassAnnotation: string;
}

interface KindInformers<Owner extends ApiObject, Content extends ApiObject> {
  readonly owners: Informer<Owner>;
  readonly contents: Informer<Content>;
  readonly classes: Informer<VolumeSnapshotClass>;
}

/**
 * Makes the writes for snapshots, or for groups, and their contents. Writes of a status or of finalizers carry the
 * resourceVersion that was read, so a stale write fails and is retried.
 */
export class SnapshotWriter<Owner extends AnySnapshot, Content extends AnyContent> {
  readonly #context: ControllerContext;
  readonly #informers: KindInformers<Owner, Content>;
  readonly #kind: SnapshotKind;
  readonly #events: EventRecorder;

  constructor(context: ControllerContext, informers: KindInformers<Owner, Content>, kind: SnapshotKind) {
    this.#context = context;
    this.#informers = informers;
    this.#kind = kind;
    this.#events = context.recorder('snapshot-controller');
  }

  record(object: ApiObject, text: EventText): void {
    this.#events.record(object, text);
  }

  /** Reports an error in the status and in an event, once per distinct error. */
  async fail(owner: Owner, reason: string, message: string, signal: AbortSignal): Promise<undefined> {
    if (owner.status?.error?.message === message) return;
    const error = { time: formatTime(this.#context.clock.nowMs()), message };
    await this.#setStatus(owner, { ...owner.status, readyToUse: false, error }, signal);
    this.record(owner, { type: 'Warning', reason, message });
  }

  /** Writes a status that follows the content's, and records the progress in events. */
  async report(owner: Owner, status: NonNullable<Owner['status']>, signal: AbortSignal): Promise<void> {
    const { title } = this.#kind;
    const before = owner.status;
    if (before !== undefined && equalStatus(before, status)) return;
    await this.#setStatus(owner, status, signal);
    const normal = (reason: string, message: string): void =>
      this.record(owner, { type: 'Normal', reason, message: `${title} ${keyOf(owner)} ${message}` });
    if (before?.creationTime === undefined && status.creationTime !== undefined)
      normal(`${title}Created`, 'was successfully created by the CSI driver.');
    if (before?.readyToUse !== true && status.readyToUse === true) normal(`${title}Ready`, 'is ready to use.');
  }

  async #setStatus(owner: Owner, status: object, signal: AbortSignal): Promise<void> {
    const { resource } = this.#informers.owners;
    await this.#context.client.update(resource, { ...owner, status }, { subresource: 'status', signal });
  }

  /** Returns the named content if it exists and belongs to the owner. Otherwise reports the error. */
  async checkBinding(owner: Owner, name: string | undefined, signal: AbortSignal): Promise<Content | undefined> {
    const { owners, contents } = this.#informers;
    const content = contents.get(name ?? '');
    if (content === undefined) return this.failMissing(owner, signal);
    if (pointsTo(content, owner)) return content;
    const message = `${contents.resource.kind} is not bound to the ${owners.resource.kind} correctly`;
    return this.fail(owner, `${this.#kind.title}Misbound`, message, signal);
  }

  failMissing(owner: Owner, signal: AbortSignal): Promise<undefined> {
    const message = `${this.#informers.contents.resource.kind} is missing`;
    return this.fail(owner, `${this.#kind.title}ContentMissing`, message, signal);
  }

  failMisbound(owner: Owner, name: string, signal: AbortSignal): Promise<undefined> {
    const message = `${this.#informers.contents.resource.kind} [${name}] is bound to a different ${this.#kind.noun}`;
    return this.fail(owner, `${this.#kind.title}ContentMisbound`, message, signal);
  }

  /** Binds a pre-provisioned content. Returns it if it is bound already. */
  async bindToNamed(owner: Owner, name: string, signal: AbortSignal): Promise<Content | undefined> {
    const { title, refField, classField } = this.#kind;
    const { contents } = this.#informers;
    const content = contents.get(name);
    if (content === undefined) return this.failMissing(owner, signal);
    const { source, [refField]: ref, [classField]: contentClass }: AnyContent['spec'] = content.spec;
    if ((source.snapshotHandle ?? source.groupSnapshotHandles) === undefined) {
      const message = `${contents.resource.kind} is dynamically provisioned while expecting a pre-provisioned one`;
      return this.fail(owner, `${title}ContentMismatch`, message, signal);
    }
    const { uid } = owner.metadata;
    // A copied manifest may have an empty uid.
    const bound = ref?.uid === '' ? undefined : ref?.uid;
    if (`${ref?.namespace ?? ''}/${ref?.name ?? ''}` !== keyOf(owner) || (bound ?? uid) !== uid)
      return this.failMisbound(owner, name, signal);
    const className = owner.spec[classField];
    if (bound !== undefined && (className === undefined || contentClass !== undefined)) return content;
    const spec = { [refField]: { uid }, ...(className !== undefined && { [classField]: className }) };
    await this.#context.client.patch(contents.resource, { name }, { type: 'merge', body: { spec } }, { signal });
    return undefined;
  }

  /** Throws SnapshotInputError unless the driver has exactly one default class. */
  defaultClass(driver: string | undefined): VolumeSnapshotClass {
    const { defaultClassAnnotation: annotation, noun } = this.#kind;
    const defaults = this.#informers.classes
      .list()
      .filter((each) => each.metadata.annotations?.[annotation] === 'true' && each.driver === driver);
    const [found] = defaults;
    if (found === undefined) throw new SnapshotInputError(`cannot find default ${noun} class`);
    if (defaults.length > 1) throw new SnapshotInputError(`${defaults.length} default snapshot classes were found`);
    return found;
  }

  /** `driverOf` may throw SnapshotInputError. */
  async setDefaultClass(owner: Owner, driverOf: () => string | undefined, signal: AbortSignal): Promise<void> {
    const { title, noun, classField } = this.#kind;
    const found = catchInputError(() => this.defaultClass(driverOf()));
    if (found instanceof SnapshotInputError) {
      const message = `Failed to set default ${noun} class with error ${found.message}`;
      return this.fail(owner, `SetDefault${title}ClassFailed`, message, signal);
    }
    const spec = { [classField]: found.metadata.name };
    await patchUnchanged(this.#context.client, this.#informers.owners.resource, owner, { spec }, signal);
  }

  async createContent(owner: Owner, content: NewObject<Content>, signal: AbortSignal): Promise<void> {
    const { resource } = this.#informers.contents;
    // The cache does not have it yet.
    await this.#context.client.create(resource, content, { signal }).catch(ignoreCodes('alreadyExists'));
    const message = `Waiting for a ${this.#kind.noun} ${keyOf(owner)} to be created by the CSI driver.`;
    this.record(owner, { type: 'Normal', reason: `Creating${this.#kind.title}`, message });
  }

  /** Adds the finalizer to a content that is bound. */
  async protectContent(name: string, signal: AbortSignal): Promise<void> {
    const { refField, contentFinalizer: finalizer } = this.#kind;
    const { contents } = this.#informers;
    const content: Content | undefined = contents.get(name);
    if (content === undefined || content.metadata.deletionTimestamp !== undefined) return;
    if ((content.spec[refField]?.uid ?? '') === '' || content.metadata.finalizers?.includes(finalizer) === true) return;
    await this.addFinalizers(contents.resource, content, [finalizer], signal);
  }

  /** Returns the owner's content. Falls back to the API server, because it may be too new for the cache. */
  async findContent(owner: Owner, name: string, signal: AbortSignal): Promise<Content | undefined> {
    const { contents } = this.#informers;
    const content =
      contents.get(name) ?? (await readOrUndefined(this.#context.client.get(contents.resource, { name }, { signal })));
    return content !== undefined && pointsTo(content, owner) ? content : undefined;
  }

  /** Marks a content for deletion by the driver, and deletes it if its deletionPolicy is Delete. */
  async releaseContent({ metadata, spec }: Content, signal: AbortSignal): Promise<void> {
    const { client } = this.#context;
    const { resource } = this.#informers.contents;
    const key = { name: metadata.name ?? '' };
    if (metadata.annotations?.[this.#kind.beingDeleted] === undefined) {
      const body = { metadata: { annotations: { [this.#kind.beingDeleted]: 'yes' } } };
      await client.patch(resource, key, { type: 'merge', body }, { signal });
    }
    if (spec.deletionPolicy === 'Delete' && metadata.deletionTimestamp === undefined)
      await client.delete(resource, key, { preconditions: { uid: metadata.uid } });
  }

  async addFinalizers<T extends ApiObject>(
    resource: Resource<T>,
    object: T,
    added: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { finalizers = [] } = object.metadata;
    await this.#setFinalizers(resource, object, [...finalizers, ...added], signal);
  }

  /** Does nothing if the object has none of these finalizers. */
  async dropFinalizers<T extends ApiObject>(
    resource: Resource<T>,
    object: T,
    dropped: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { finalizers = [] } = object.metadata;
    const kept = finalizers.filter((finalizer) => !dropped.includes(finalizer));
    if (kept.length < finalizers.length) await this.#setFinalizers(resource, object, kept, signal);
  }

  async #setFinalizers<T extends ApiObject>(
    resource: Resource<T>,
    object: T,
    finalizers: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    await patchUnchanged(this.#context.client, resource, object, { metadata: { finalizers } }, signal);
  }
}
