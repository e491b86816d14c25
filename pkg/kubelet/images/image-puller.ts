import type { Clock, Timer } from '../../base/clock.ts';
import { formatGoDurationMs } from '../../base/duration.ts';
import { errorMessage } from '../../base/errors.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import { untilAborted } from '../../base/signals.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { CriError } from '../../cri/client/cri-error.ts';
import { imageNameError, normalizeImage } from '../../cri/client/image-name.ts';
import type { PullClient } from '../../cri/client/pull-client.ts';
import type { Image, SandboxConfig } from '../../cri/client/messages.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { CrashBackoff } from '../pod/crash-backoff.ts';
import { podUid } from '../contracts/labels.ts';
import type { PodEvents } from '../contracts/events.ts';
import type { HostImages } from './host-images.ts';
import type { PullRecords } from './pull-records.ts';
import type { PullCredential } from './pull-secrets.ts';

type Runtime = Pick<ContainerRuntime, 'imageStatus' | 'pullImage'>;
type CredentialLookup = (image: string, pod: Pod) => Promise<readonly PullCredential[]>;

export type ImageFailureReason =
  | 'ErrImagePull'
  | 'ImagePullBackOff'
  | 'ErrImageNeverPull'
  | 'InvalidImageName'
  | 'ImageInspectError'
  | 'RegistryUnavailable'
  | 'SignatureValidationFailed';

/** Failure reasons that a runtime puts at the start of its error message. */
const namedFailures = [
  ['RegistryUnavailable', 'the registry is unavailable'],
  ['SignatureValidationFailed', 'the signature validation failed'],
] as const;
/** A prefix of runtime errors that is omitted from events. */
const unknownStatus = 'rpc error: code = Unknown desc = ';

/** An image is not available. Contains the reason and message for the container's status. */
export class ImageError extends Error {
  override readonly name = 'ImageError';
  readonly code: ImageFailureReason;
  /** The remaining delay, if the pull was not tried because it is backing off. */
  readonly backOffMs: number | undefined;
  constructor(code: ImageFailureReason, message: string, options?: ErrorOptions & { readonly backOffMs?: number }) {
    super(message, options);
    this.code = code;
    this.backOffMs = options?.backOffMs;
  }
}

export interface PullableImage {
  /** The reference for CreateContainer. */
  readonly ref: string;
  readonly uid: number | undefined;
  readonly username: string;
}

/** The interval between pull progress events. */
const progressMs = 15_000;
const megabyte = 1e6;

/** The credentials to try, in order. `undefined` is an anonymous pull. */
type Attempts = readonly (PullCredential | undefined)[];

interface Pulled {
  readonly ref: string;
  /** The credential that the registry accepted, or undefined for an anonymous pull. */
  readonly used: PullCredential | undefined;
  /** Excludes time spent queued behind other pulls. */
  readonly tookMs: number;
}

/** A pull that pods are waiting for. It is cancelled when none is left. */
interface Pulling {
  readonly result: Promise<Pulled>;
  readonly cancel: AbortController;
  pods: number;
}

/** The pods of a rollback use the images that the node has, so that it needs no registry. */
export interface BootImages {
  /** Returns undefined if the pull policy applies. A container that was running at the checkpoint has an `id`. */
  bootImage(pod: Pod, container: string): { readonly id: string | undefined } | undefined;
}

export interface ImagePullerOptions {
  readonly parallelMax: number;
}

/**
 * Ensures that images are on the node, by pull policy. Each image is pulled once at a time, at most `parallelMax` in
 * parallel.
 */
export class ImagePuller {
  readonly #cri: Runtime;
  readonly #clock: Clock;
  readonly #events: PodEvents;
  readonly #parallelMax: number;
  readonly #backoff: UntilRollback<CrashBackoff>;
  readonly #pulling = new Map<string, Pulling>();
  readonly #waiting: (() => void)[] = [];
  readonly #pullingMs = new Map<string, number>();
  #active = 0;
  readonly #onPulled: () => void;
  readonly #progress: PullClient['progress'];
  readonly #records: PullRecords | undefined;
  readonly #boots: BootImages | undefined;
  readonly #nodeCredentials: CredentialLookup;
  readonly #hostImages: Pick<HostImages, 'builtIn' | 'pullAdvice' | 'isPresent'> | undefined;
  constructor(
    deps: {
      readonly pulls?: Pick<PullClient, 'progress'>;
      readonly cri: Runtime;
      readonly clock: Clock;
      readonly events: PodEvents;
      readonly fastTimers?: boolean;
      readonly onPulled?: () => void;
      /** Without records, every pod may use any image on the node. */
      readonly records?: PullRecords;
      readonly boots?: BootImages;
      /** The node's own credentials, and those that its providers return for the pod. */
      readonly nodeCredentials?: CredentialLookup | undefined;
      readonly hostImages?: Pick<HostImages, 'builtIn' | 'pullAdvice' | 'isPresent'> | undefined;
    },
    options: ImagePullerOptions,
  ) {
    this.#cri = deps.cri;
    this.#backoff = new UntilRollback(() => new CrashBackoff({ fastTimers: deps.fastTimers }));
    this.#clock = deps.clock;
    this.#events = deps.events;
    this.#parallelMax = options.parallelMax;
    this.#onPulled = deps.onPulled ?? (() => undefined);
    this.#records = deps.records;
    this.#boots = deps.boots;
    this.#hostImages = deps.hostImages;
    this.#nodeCredentials = deps.nodeCredentials ?? (() => Promise.resolve([]));
    this.#progress = (name) => deps.pulls?.progress(name) ?? Promise.resolve(undefined);
  }

  /** Rejects with ImageError, or with the signal's reason. */
  async ensure(
    pod: Pod,
    container: Container,
    credentials: readonly PullCredential[],
    sandbox: SandboxConfig,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<PullableImage> {
    const image = container.image ?? '';
    // Runtimes find an image by its ID, which would otherwise pass for a tag of the repository "sha256".
    const full = /^sha256:[0-9a-f]{64}$/.test(image) ? image : normalizeImage(image);
    const fail = (reason: string, message: string): void =>
      this.#events.containerWaits(pod, container.name, 'Warning', reason, message);
    if (full === undefined) {
      const message = `Failed to apply default image tag "${image}": couldn't parse image name "${image}": ${imageNameError(image)}`;
      fail('InspectFailed', message);
      throw new ImageError('InvalidImageName', message);
    }
    const boot = this.#boots?.bootImage(pod, container.name);
    const former = boot?.id === undefined ? undefined : await this.#inspect(pod, container, boot.id);
    const present = former ?? (await this.#inspect(pod, container, full));
    const policy = container.imagePullPolicy ?? (full.endsWith(':latest') ? 'Always' : 'IfNotPresent');
    let lookup: ReturnType<CredentialLookup> | undefined;
    const nodeCredentials = (): ReturnType<CredentialLookup> => (lookup ??= this.#nodeCredentials(full, pod));
    const mayUse = async ({ id }: Image): Promise<boolean> =>
      this.#records === undefined || this.#records.mayUse(image, id, credentials, nodeCredentials);
    // Unless the cluster is offline, a built-in image counts as absent.
    const builtIn = present && (await this.#hostImages?.builtIn(full, present.id));
    const isCurrent = (policy !== 'Always' || boot !== undefined) && builtIn?.offline !== false;
    if (present !== undefined && (former !== undefined || (isCurrent && (await mayUse(present))))) {
      this.#events.container(
        pod,
        container.name,
        'Normal',
        'Pulled',
        `Container image "${image}" already present on machine and can be accessed by the pod`,
      );
      this.#reportBuiltIn(pod, container, builtIn);
      return pullable(present);
    }
    if (policy === 'Never') {
      const message = `Container image "${image}" is not present with pull policy of Never`;
      fail('ErrImageNeverPull', message);
      throw new ImageError('ErrImageNeverPull', message);
    }
    const key = `${podUid(pod)}/${image}`;
    this.#assertNoBackoff(pod, container, key, image);
    const ofNode = await nodeCredentials();
    // An expired login of the host must not block a public image, which the pod would get on any other cluster.
    const endsAnonymously = credentials.length === 0 && ofNode.length > 0 && (await this.#hostImages?.isPresent());
    const attempts = [...credentials, ...ofNode, ...(endsAnonymously === true ? [undefined] : [])];
    // Servers and the node image pull directly. Other nodes get a built-in image from their cluster's registry.
    const substitute = builtIn?.offline === true ? present : undefined;
    const what = { image, full, key, sandbox, signal, substitute, formerId: present?.id };
    const pulled = await this.#pull(pod, container, { ...what, credentials: attempts });
    this.#reportBuiltIn(pod, container, await this.#hostImages?.builtIn(full, pulled.ref));
    return pulled;
  }

  #reportBuiltIn(pod: Pod, container: Container, builtIn: { readonly offline: boolean } | undefined): void {
    if (builtIn === undefined) return;
    const message = `Using Coxswain's built-in image for "${container.image ?? ''}" because the cluster is offline`;
    this.#events.container(pod, container.name, 'Normal', 'BuiltInImage', message);
  }

  async #inspect(pod: Pod, container: Container, full: string): Promise<Image | undefined> {
    try {
      return await this.#cri.imageStatus(full);
    } catch (err) {
      const message = `Failed to inspect image "${container.image ?? ''}": ${errorMessage(err)}`;
      this.#events.container(pod, container.name, 'Warning', 'InspectFailed', message);
      throw new ImageError('ImageInspectError', message, { cause: err });
    }
  }

  readonly #failedAt = new UntilRollback(() => new Map<string, { readonly atMs: number; readonly message: string }>());

  #assertNoBackoff(pod: Pod, container: Container, key: string, image: string): void {
    const failed = this.#failedAt.value.get(key);
    if (failed === undefined) return;
    const waitMs = this.#backoff.value.remainingMs(key, failed.atMs, this.#clock.nowMs());
    if (waitMs === 0) return;
    this.#events.containerWaits(pod, container.name, 'Normal', 'BackOff', `Back-off pulling image "${image}"`);
    throw new ImageError('ImagePullBackOff', `Back-off pulling image "${image}": ${failed.message}`, {
      backOffMs: waitMs,
    });
  }

  async #pull(
    pod: Pod,
    container: Container,
    what: {
      readonly image: string;
      readonly full: string;
      readonly key: string;
      readonly credentials: Attempts;
      readonly sandbox: SandboxConfig;
      readonly signal: AbortSignal;
      /** The image that the node had under this name. */
      readonly formerId: string | undefined;
      /** The image to use if the pull fails. */
      readonly substitute: Image | undefined;
    },
  ): Promise<PullableImage> {
    const { image, full, key, credentials, sandbox, signal } = what;
    this.#events.container(pod, container.name, 'Normal', 'Pulling', `Pulling image "${image}"`);
    const startedMs = this.#clock.monotonicMs();
    let pulled: { readonly id: string; readonly used: PullCredential | undefined } | undefined;
    try {
      await this.#records?.begun(image);
      const stop = this.#reportProgress(pod, container, image, full);
      const { ref, used, tookMs } = await this.#shared(full, credentials, sandbox, signal).finally(stop);
      pulled = { id: ref, used };
      const totalMs = this.#clock.monotonicMs() - startedMs;
      const [took, total] = [Math.min(tookMs, totalMs), totalMs].map((ms) => formatGoDurationMs(Math.round(ms)));
      const now = (await this.#cri.imageStatus(ref)) ?? (await this.#cri.imageStatus(full));
      pulled = { id: now?.id ?? ref, used };
      const size = now === undefined ? '' : ` Image size: ${now.sizeBytes} bytes.`;
      this.#events.container(
        pod,
        container.name,
        'Normal',
        'Pulled',
        `Successfully pulled image "${image}" in ${took} (${total} including waiting).${size}`,
      );
      this.#failedAt.value.delete(key);
      this.#onPulled();
      return now === undefined ? { ref, uid: undefined, username: '' } : pullable(now);
    } catch (err) {
      if (pulled === undefined && credentials.length > 0) await this.#restrictLeftover(full, what.formerId);
      signal.throwIfAborted();
      const nowMs = this.#clock.nowMs();
      const cause = (err instanceof CriError ? err.message : errorMessage(err)).replace(unknownStatus, '');
      if (what.substitute !== undefined) return pullable(what.substitute);
      const advice = await this.#hostImages?.pullAdvice(full, cause);
      const text = advice === undefined ? cause : `${cause}; ${advice}`;
      const [reason, message] = pullFailure(image, text);
      this.#backoff.value.next(key, nowMs, nowMs);
      this.#failedAt.value.set(key, { atMs: nowMs, message: `${reason}: ${message}` });
      this.#events.container(pod, container.name, 'Warning', 'Failed', `Failed to pull image "${image}": ${text}`);
      throw new ImageError(reason, message, { cause: err });
    } finally {
      this.#pullingMs.set(podUid(pod), this.pullingMs(podUid(pod)) + this.#clock.monotonicMs() - startedMs);
      await this.#records?.ended(image, pulled);
    }
  }

  /** A pull that was cancelled or failed late may still have stored a private image. */
  async #restrictLeftover(full: string, formerId: string | undefined): Promise<void> {
    const left = await this.#cri.imageStatus(full).catch(() => undefined);
    if (left !== undefined && left.id !== formerId) await this.#records?.restrict(left.id);
  }

  /** Records progress events for a long pull. Returns a function that stops them. */
  #reportProgress(pod: Pod, container: Container, image: string, full: string): () => void {
    let timer: Timer;
    let ended = false;
    const next = (): void => {
      timer = this.#clock.after(progressMs, () => {
        void this.#progress(full).then((bytes) => {
          if (ended) return;
          if (bytes !== undefined && bytes.total > 0) {
            const [current, total] = [bytes.current, bytes.total].map((count) => (count / megabyte).toFixed(1));
            const message = `Pulling image "${image}": ${current} of ${total} MB`;
            this.#events.container(pod, container.name, 'Normal', 'Pulling', message);
          }
          next();
        });
      });
    };
    next();
    return () => {
      ended = true;
      timer.cancel();
    };
  }

  /** Concurrent pulls of one image with the same credentials share one request. */
  async #shared(full: string, credentials: Attempts, sandbox: SandboxConfig, signal: AbortSignal): Promise<Pulled> {
    const key = `${full} ${JSON.stringify(credentials)}`;
    const pulling = this.#pulling.get(key) ?? this.#begin(full, credentials, sandbox);
    this.#pulling.set(key, pulling);
    pulling.pods++;
    try {
      return await untilAborted(pulling.result, signal);
    } finally {
      pulling.pods--;
      if (pulling.pods === 0) {
        // The next pod starts a new pull.
        if (this.#pulling.get(key) === pulling) this.#pulling.delete(key);
        pulling.cancel.abort(new Error('no pod is waiting for the image'));
      }
    }
  }

  #begin(full: string, credentials: Attempts, sandbox: SandboxConfig): Pulling {
    const cancel = new AbortController();
    const result = this.#limited(async () => this.#tryEach(full, credentials, sandbox, cancel.signal));
    return { result, cancel, pods: 0 };
  }

  async #tryEach(full: string, credentials: Attempts, sandbox: SandboxConfig, signal: AbortSignal): Promise<Pulled> {
    const [failures, startedMs] = [[] as unknown[], this.#clock.monotonicMs()];
    for (const used of credentials.length === 0 ? [undefined] : credentials) {
      signal.throwIfAborted();
      try {
        const ref = await this.#cri.pullImage({ image: full }, used?.auth, sandbox, { signal });
        return { ref, used, tookMs: this.#clock.monotonicMs() - startedMs };
      } catch (err) {
        failures.push(err);
      }
    }
    const messages = new Set(failures.map((err) => errorMessage(err).replace(unknownStatus, '')));
    throw messages.size === 1 ? failures[0] : new AggregateError(failures, `[${[...messages].join(', ')}]`);
  }

  async #limited<T>(work: () => Promise<T>): Promise<T> {
    while (this.#active >= this.#parallelMax)
      await new Promise<void>((resolve) => {
        this.#waiting.push(resolve);
      });
    this.#active++;
    try {
      return await work();
    } finally {
      this.#active--;
      this.#waiting.shift()?.();
    }
  }

  /** Returns how long the pod has waited for pulls. */
  pullingMs(uid: string): number {
    return this.#pullingMs.get(uid) ?? 0;
  }

  forgetPod(uid: string): void {
    this.#pullingMs.delete(uid);
    this.#backoff.value.forget(`${uid}/`);
    for (const key of this.#failedAt.value.keys()) if (key.startsWith(`${uid}/`)) this.#failedAt.value.delete(key);
  }
}

function pullFailure(image: string, text: string): readonly [ImageFailureReason, string] {
  const named = namedFailures.find(([name]) => text.startsWith(name));
  if (named === undefined) return ['ErrImagePull', text];
  return [named[0], `image pull failed for ${image} because ${named[1]}${text.slice(named[0].length)}`];
}

function pullable(image: Image): PullableImage {
  return { ref: image.id, uid: image.uid, username: image.username };
}
