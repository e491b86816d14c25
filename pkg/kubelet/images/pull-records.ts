import { createHash } from 'node:crypto';
import { mkdir, readdir, rm } from 'node:fs/promises';
import path from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { errorMessage, ifMissing } from '../../base/errors.ts';
import { isJsonObject } from '../../base/json.ts';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { formatTime } from '../../api/meta/time.ts';
import { normalizeImage, withoutTag } from '../../cri/client/image-name.ts';
import type { Image } from '../../cri/client/messages.ts';
import type { AuthConfig } from '../../generated/grpc/cri.ts';
import { readStateFile, writeStateFile } from '../contracts/state-file.ts';
import { KeyedMutex } from '../contracts/keyed-mutex.ts';
import type { CredentialSource, PullCredential } from './pull-secrets.ts';

export interface VerificationRules {
  readonly policy: string;
  /** For NeverVerifyAllowlistedImages: image names without tags. A trailing /* matches any path below it. */
  readonly allowed: readonly string[];
}

interface SecretRecord extends CredentialSource {
  readonly credentialHash: string;
}
interface Access {
  readonly nodePodsAccessible?: boolean;
  readonly kubernetesSecrets?: readonly SecretRecord[];
  readonly kubernetesServiceAccounts?: readonly CredentialSource[];
}
interface PulledRecord {
  readonly lastUpdatedTime: string;
  readonly imageRef: string;
  /** By the name of the image without its tag. */
  readonly credentialMapping?: Readonly<Record<string, Access>>;
}

const apiVersion = 'kubelet.config.k8s.io/v1beta1';
/** Further Secrets with the same credentials are accepted but not recorded. */
const secretsMax = 100;

/**
 * Records the credentials with which images were pulled, so that a cached private image is available only to pods that
 * could pull it themselves. The files have the upstream format, so either kubelet can read the other's:
 *
 *   pulling/sha256-HASH   written before a pull, so that an interrupted pull does not count as preloaded
 *   pulled/sha256-HASH    who may use an image, by image ID
 */
export class PullRecords {
  readonly #directory: string;
  readonly #rules: VerificationRules;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** The number of pulls in progress, by image. */
  readonly #pulling = new Map<string, number>();
  /** Pods that start together often pull the same image, and thus change the same files. */
  readonly #turns = new KeyedMutex();
  constructor(rootDir: string, rules: VerificationRules, { clock, logger }: ServiceDependencies) {
    this.#directory = path.join(rootDir, 'image_manager');
    this.#rules = rules;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Call this at startup. Images whose pull was interrupted by a kubelet restart are restricted. */
  async begin(images: readonly Image[]): Promise<void> {
    for (const intent of await this.#all('pulling')) {
      const { image } = intent as { readonly image?: string };
      if (image === undefined) continue;
      const found = images.find(({ tags, digests }) => [...tags, ...digests].some((name) => isSameImage(name, image)));
      if (found === undefined) continue;
      await this.restrict(found.id);
      await rm(this.#file('pulling', image), { force: true });
    }
  }

  /** Restricts an image left behind by an incomplete pull, so that it does not count as preloaded. */
  async restrict(imageId: string): Promise<void> {
    await this.#turns.take(imageId, async () => {
      if ((await this.#read(imageId)) === undefined) await this.#write(this.#stamp(imageId));
    });
  }

  /**
   * Whether the pod may use an image that is on the node; if not, it has to be pulled with the pod's credentials.
   * `fromProviders` is called only if the pod's service account can decide that.
   */
  async mayUse(
    image: string,
    imageId: string,
    credentials: readonly PullCredential[],
    fromProviders?: () => Promise<readonly PullCredential[]>,
  ): Promise<boolean> {
    const record = await this.#read(imageId);
    const isOurs = record !== undefined || (await readStateFile(this.#file('pulling', image))) !== undefined;
    if (!this.#isVerified(image, isOurs)) return true;
    const access = record === 'unreadable' ? undefined : record?.credentialMapping?.[withoutTag(image)];
    if (access === undefined) return false;
    if (access.nodePodsAccessible === true) return true;
    const known = access.kubernetesSecrets ?? [];
    for (const { auth, secret } of credentials) {
      if (secret === undefined) continue;
      const credentialHash = hashOf(auth);
      const same = known.find((row) => isSameSource(secret, row));
      if (same === undefined && !known.some((row) => row.credentialHash === credentialHash)) continue;
      if (same?.credentialHash !== credentialHash && known.length < secretsMax)
        await this.#turns.take(imageId, () => this.#grant(image, imageId, { auth, secret }));
      return true;
    }
    const accounts = access.kubernetesServiceAccounts ?? [];
    if (accounts.length === 0 || fromProviders === undefined) return false;
    const podAccounts = (await fromProviders()).flatMap(({ serviceAccount }) => serviceAccount ?? []);
    return podAccounts.some((account) => accounts.some((row) => isSameSource(account, row)));
  }

  async begun(image: string): Promise<void> {
    this.#pulling.set(image, (this.#pulling.get(image) ?? 0) + 1);
    await this.#turns.take(image, () =>
      this.#store(this.#file('pulling', image), { kind: 'ImagePullIntent', apiVersion, image }),
    );
  }

  /**
   * Call this after `begun`. `pulled` is the resulting image and the accepted credential, and is absent if the pull
   * failed. If the record cannot be written, the image stays marked as being pulled, so no pod can use it without
   * authenticating.
   */
  async ended(
    image: string,
    pulled?: { readonly id: string; readonly used: PullCredential | undefined },
  ): Promise<void> {
    if (pulled !== undefined) {
      try {
        await this.#turns.take(pulled.id, () => this.#grant(image, pulled.id, pulled.used));
      } catch (err) {
        this.#logger.error({ image, cause: errorMessage(err) }, 'failed to write image pull record');
        return;
      }
    }
    const others = (this.#pulling.get(image) ?? 1) - 1;
    if (others > 0) this.#pulling.set(image, others);
    else {
      this.#pulling.delete(image);
      await this.#turns.take(image, () => rm(this.#file('pulling', image), { force: true }));
    }
  }

  /** Grants access to the image: to the Secret or the service account of the credential, or else to all pods. */
  async #grant(image: string, imageId: string, used: PullCredential | undefined): Promise<void> {
    const known = await this.#read(imageId);
    const record = known === undefined || known === 'unreadable' ? this.#stamp(imageId) : known;
    const name = withoutTag(image);
    const before = record.credentialMapping?.[name];
    if (before?.nodePodsAccessible === true) return;
    const access = used === undefined ? { nodePodsAccessible: true } : withCredential(before, used);
    const credentialMapping = { ...record.credentialMapping, [name]: access };
    await this.#write({ ...this.#stamp(imageId), credentialMapping });
  }

  /** Removes the records of deleted images. Pass all images as of `sinceMs`. */
  async prune(imageIds: ReadonlySet<string>, sinceMs: number): Promise<void> {
    for (const row of await this.#all('pulled')) {
      const { imageRef, lastUpdatedTime } = row as Partial<PulledRecord>;
      if (imageRef === undefined || imageIds.has(imageRef) || Date.parse(lastUpdatedTime ?? '') >= sinceMs - 1000)
        continue;
      await rm(this.#file('pulled', imageRef), { force: true });
    }
  }

  #isVerified(image: string, isOurs: boolean): boolean {
    const { policy, allowed } = this.#rules;
    switch (policy) {
      case 'NeverVerify':
        return false;
      case 'AlwaysVerify':
        return true;
      case 'NeverVerifyAllowlistedImages': {
        const name = withoutTag(image);
        return !allowed.some((row) => (row.endsWith('/*') ? name.startsWith(row.slice(0, -1)) : name === row));
      }
      default:
        return isOurs;
    }
  }

  #stamp(imageRef: string): PulledRecord {
    return { lastUpdatedTime: formatTime(this.#clock.nowMs()), imageRef };
  }
  #file(kind: 'pulling' | 'pulled', name: string): string {
    return path.join(this.#directory, kind, `sha256-${sha256(name)}`);
  }
  async #write(record: PulledRecord): Promise<void> {
    await this.#store(this.#file('pulled', record.imageRef), { kind: 'ImagePulledRecord', apiVersion, ...record });
  }
  async #store(file: string, value: object): Promise<void> {
    await mkdir(path.dirname(file), { recursive: true, mode: 0o700 });
    await writeStateFile(file, value);
  }
  /** An unreadable record grants nothing, so the image is pulled again. */
  async #read(imageId: string): Promise<PulledRecord | 'unreadable' | undefined> {
    try {
      return (await readStateFile(this.#file('pulled', imageId))) as PulledRecord | undefined;
    } catch (err) {
      this.#logger.warn({ image: imageId, cause: errorMessage(err) }, 'failed to read image pull record');
      return 'unreadable';
    }
  }
  async #all(kind: 'pulling' | 'pulled'): Promise<readonly object[]> {
    const directory = path.join(this.#directory, kind);
    const names = await readdir(directory).catch(ifMissing([]));
    const rows = names.filter((name) => name.startsWith('sha256-') && !name.endsWith('.new'));
    const read = rows.map((name) => readStateFile(path.join(directory, name)).catch(() => undefined));
    return (await Promise.all(read)).filter(isJsonObject);
  }
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/**
 * Returns upstream's hash of the user name and password. The identity token is included, or all tokens would hash the
 * same.
 */
function hashOf({ username, password, identity_token: identitytoken }: AuthConfig): string {
  const fields = Object.entries({ username, password, identitytoken }).filter(([, value]) => (value ?? '') !== '');
  return sha256(JSON.stringify(Object.fromEntries(fields)));
}

const isSameSource = (a: CredentialSource, b: CredentialSource): boolean =>
  a.uid === b.uid && a.namespace === b.namespace && a.name === b.name;

function withCredential(before: Access | undefined, { auth, secret, serviceAccount }: PullCredential): Access {
  if (serviceAccount !== undefined) {
    const accounts = (before?.kubernetesServiceAccounts ?? []).filter((row) => !isSameSource(serviceAccount, row));
    return { ...before, kubernetesServiceAccounts: [...accounts, serviceAccount] };
  }
  if (secret === undefined) return { nodePodsAccessible: true };
  const others = (before?.kubernetesSecrets ?? []).filter((row) => !isSameSource(secret, row));
  return { ...before, kubernetesSecrets: [...others, { ...secret, credentialHash: hashOf(auth) }] };
}

function isSameImage(full: string, requested: string): boolean {
  return full === requested || normalizeImage(full) === normalizeImage(requested);
}
