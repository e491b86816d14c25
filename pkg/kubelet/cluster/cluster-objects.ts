import type { Clock } from '../../base/clock.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { hasCode, ignoreCodes } from '../../client/client-error.ts';
import type { ApiObject, ObjectKey, Resource } from '../../client/resource.ts';
import {
  configMaps,
  csiDrivers,
  persistentVolumeClaims,
  persistentVolumes,
  resourceClaims,
  runtimeClasses,
  secrets,
  serviceAccounts,
  volumeAttachments,
} from '../../client/resources.ts';
import type {
  ConfigMap,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  Secret,
  Service,
  ServiceAccount,
} from '../../generated/types/core-v1.ts';
import type { ResourceClaim } from '../../generated/types/resource-v1.ts';
import type { RuntimeClass } from '../../generated/types/node-v1.ts';
import type { CSIDriver, VolumeAttachment } from '../../generated/types/storage-v1.ts';
import type { WatchedKind, WatchedObjects } from './watched-objects.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podName, podNamespace, podUid } from '../contracts/labels.ts';

/** The maximum age of a cached object for a running pod. ConfigMaps and Secrets are watched instead, where possible. */
export const objectAgeMsMax = 10_000;
/**
 * The maximum age of a cached object for a starting pod. It is short because the pod may have been created right after
 * the object.
 */
export const objectFreshMs = 300;
const objectsMax = 5000;
/** Timeout for refreshing an object that is already cached. */
const refetchMsMax = 3_000;
const tokenRefreshShare = 0.8;
const tokenRefreshMsMax = 24 * 3600 * 1000;

interface Kept<T> {
  readonly atMs: number;
  readonly value: Promise<T | undefined>;
  /** The last object returned by the API. */
  last: T | undefined;
}

export interface ServiceAccountToken {
  readonly text: string;
  readonly madeMs: number;
  readonly expiresMs: number;
}

/**
 * Objects that pods refer to, fetched one by one as the node authorizer requires, and cached for a while. Without an
 * API every call fails.
 */
export class ClusterObjects {
  readonly #clock: Clock;
  /** Undefined until the kubelet has a certificate, and without an API server. */
  #client: ApiClient | undefined;
  #services: (() => readonly Service[]) | undefined;
  #followed: Pick<WatchedObjects, 'read'> | undefined;
  readonly #kept = new UntilRollback(() => new Map<string, Kept<unknown>>());
  readonly #tokens = new UntilRollback(() => new Map<string, ServiceAccountToken>());
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  connect(client: ApiClient, services: () => readonly Service[], followed?: Pick<WatchedObjects, 'read'>): void {
    this.#client = client;
    this.#services = services;
    this.#followed = followed;
  }

  services(): readonly Service[] {
    return this.#services?.() ?? [];
  }

  async configMap(namespace: string, name: string, ageMsMax = objectAgeMsMax): Promise<ConfigMap | undefined> {
    return this.#follow('configMaps', namespace, name, ageMsMax, async () =>
      this.#get(configMaps, { namespace, name }, ageMsMax),
    );
  }
  async secret(namespace: string, name: string, ageMsMax = objectAgeMsMax): Promise<Secret | undefined> {
    return this.#follow('secrets', namespace, name, ageMsMax, async () =>
      this.#get(secrets, { namespace, name }, ageMsMax),
    );
  }

  /**
   * Reads from the watch cache, except for a starting pod, for which the object is fetched. A missing object is watched
   * too, so that a pod that waits for it starts as soon as it exists.
   */
  async #follow<T>(
    kind: WatchedKind,
    namespace: string,
    name: string,
    ageMsMax: number,
    fetch: () => Promise<T | undefined>,
  ): Promise<T | undefined> {
    if (ageMsMax < objectAgeMsMax) {
      const object = await fetch();
      if (object === undefined) void this.#followed?.read(kind, namespace, name);
      return object;
    }
    const found = await this.#followed?.read(kind, namespace, name);
    return found === undefined ? fetch() : (found.object as T | undefined);
  }
  claim(namespace: string, name: string): Promise<PersistentVolumeClaim | undefined> {
    return this.#get(persistentVolumeClaims, { namespace, name }, objectFreshMs);
  }
  serviceAccount(namespace: string, name: string): Promise<ServiceAccount | undefined> {
    return this.#get(serviceAccounts, { namespace, name }, objectFreshMs);
  }
  volume(name: string): Promise<PersistentVolume | undefined> {
    return this.#get(persistentVolumes, { name }, objectFreshMs);
  }

  csiDriver(name: string, ageMsMax = objectAgeMsMax): Promise<CSIDriver | undefined> {
    return this.#get(csiDrivers, { name }, ageMsMax);
  }
  /** Bypasses the cache, because the claim may have just been allocated. */
  async resourceClaim(namespace: string, name: string): Promise<ResourceClaim | undefined> {
    return this.#api().get(resourceClaims, { namespace, name }).catch(ignoreCodes('notFound'));
  }
  /** Bypasses the cache, because the caller is waiting for the object to change. */
  async attachment(name: string): Promise<VolumeAttachment | undefined> {
    // The node may read it only as long as its pod's volume is attached here.
    return this.#api().get(volumeAttachments, { name }).catch(ignoreCodes('notFound', 'forbidden'));
  }
  async setClaimStatus(claim: PersistentVolumeClaim): Promise<PersistentVolumeClaim> {
    return this.#api().update(persistentVolumeClaims, claim, { subresource: 'status' });
  }

  #api(): ApiClient {
    if (this.#client === undefined) throw new KubeletError('configError', 'no API server is configured');
    return this.#client;
  }

  runtimeClass(name: string): Promise<RuntimeClass | undefined> {
    return this.#get(runtimeClasses, { name }, objectFreshMs);
  }

  /**
   * Shares one fetch between all callers while it is pending or recent enough. If the API is unreachable, the last
   * known object is used, however old, like in upstream's kubelet, which watches the objects.
   */
  #get<T extends ApiObject>(resource: Resource<T>, object: ObjectKey, ageMsMax: number): Promise<T | undefined> {
    const key = `${resource.plural}/${object.namespace ?? ''}/${object.name}`;
    const client = this.#client;
    if (client === undefined) return Promise.reject(new KubeletError('configError', 'no API server is configured'));
    const nowMs = this.#clock.monotonicMs();
    const kept = this.#kept.value.get(key) as Kept<T> | undefined;
    if (kept !== undefined && nowMs - kept.atMs <= ageMsMax) return kept.value;
    const options = kept?.last === undefined ? {} : { deadlineMs: refetchMsMax };
    const value = client.get(resource, object, options).catch((err: unknown) => {
      if (!hasCode(err, 'notFound') && kept?.last !== undefined) return kept.last;
      if (this.#kept.value.get(key) === entry) this.#kept.value.delete(key);
      if (hasCode(err, 'notFound')) return undefined;
      throw err;
    });
    const entry: Kept<T> = { atMs: nowMs, value, last: kept?.last };
    void value.then(
      (found) => {
        entry.last = found;
      },
      () => undefined,
    );
    if (this.#kept.value.size >= objectsMax) this.#kept.value.delete(this.#kept.value.keys().next().value as string);
    this.#kept.value.delete(key);
    this.#kept.value.set(key, entry);
    return value;
  }

  /**
   * Returns a token of the pod's service account, bound to the pod. It is renewed after 80 % of its lifetime, or after
   * a day. With `accountUid`, the token is not that of an earlier or a later account with the same name.
   */
  async token(pod: Pod, audience: string | undefined, expirationSeconds: number, accountUid?: string): Promise<string> {
    return (await this.tokenUntil(pod, audience, expirationSeconds, accountUid)).text;
  }

  /** Returns a bound token with its expiration time. */
  async tokenUntil(
    pod: Pod,
    audience: string | undefined,
    expirationSeconds: number,
    accountUid?: string,
  ): Promise<ServiceAccountToken> {
    const client = this.#client;
    if (client === undefined) throw new KubeletError('volume', 'no API server is configured');
    const account = pod.spec.serviceAccountName ?? 'default';
    const key = `${podUid(pod)}/${accountUid ?? account}/${audience ?? ''}/${expirationSeconds}`;
    const nowMs = this.#clock.nowMs();
    const old = this.#tokens.value.get(key);
    if (
      old !== undefined &&
      nowMs < old.madeMs + Math.min(tokenRefreshMsMax, (old.expiresMs - old.madeMs) * tokenRefreshShare)
    )
      return old;
    try {
      const response = await client.createSubresource<{ status?: { token?: string; expirationTimestamp?: string } }>(
        serviceAccounts,
        { namespace: podNamespace(pod), name: account },
        'token',
        {
          apiVersion: 'authentication.k8s.io/v1',
          kind: 'TokenRequest',
          metadata: { namespace: podNamespace(pod), uid: accountUid },
          spec: {
            audiences: audience === undefined || audience === '' ? [] : [audience],
            expirationSeconds,
            boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name: podName(pod), uid: podUid(pod) },
          },
        },
        old === undefined ? {} : { deadlineMs: refetchMsMax },
      );
      const text = response.status?.token ?? '';
      if (text === '') throw new KubeletError('volume', `the API returned no token for service account "${account}"`);
      const token = {
        text,
        madeMs: nowMs,
        expiresMs: Date.parse(response.status?.expirationTimestamp ?? '') || nowMs + expirationSeconds * 1000,
      };
      this.#tokens.value.set(key, token);
      return token;
    } catch (err) {
      if (old !== undefined && nowMs < old.expiresMs && !hasCode(err, 'notFound')) return old;
      throw new KubeletError('volume', `failed to fetch token: ${err instanceof Error ? err.message : String(err)}`);
    }
  }

  forgetPod(uid: string): void {
    for (const key of this.#tokens.value.keys()) if (key.startsWith(`${uid}/`)) this.#tokens.value.delete(key);
  }
}
