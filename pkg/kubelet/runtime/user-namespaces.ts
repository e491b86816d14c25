import { mkdir, readdir } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import type { RuntimeHandler } from '../../cri/client/messages.ts';
import type { UserNamespace } from '../../generated/grpc/cri.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podUid } from '../contracts/labels.ts';
import { writeStateFile } from '../contracts/state-file.ts';
import { type Mappings, mappingsPath, readMappings } from '../contracts/user-namespace-file.ts';
import { assertUsable, type IdRange } from './id-ranges.ts';

export interface UserNamespacesDeps {
  /** The directory that contains the pod directories. */
  readonly podsDir: string;
  readonly idsPerPod: number;
  readonly podsMax: number;
  /** The ID range for pods, if the administrator has configured one. */
  readonly ids: () => Promise<IdRange | undefined>;
  /** The number of IDs in the node's own user namespace, if it runs in one. */
  readonly mappedIds?: number | undefined;
  /** The runtime's handlers; older runtimes report nothing. */
  readonly handlers: () => readonly RuntimeHandler[];
  /** Returns the first ID that a pod had at a checkpoint. Its saved files belong to that range. */
  readonly formerFirstId?: (uid: string) => number | undefined;
}

const hostUsers: UserNamespace = { mode: 'NODE' };

/**
 * Allocates a unique range of host IDs to each pod with `hostUsers: false`, so that root in the pod is unprivileged on
 * the node. The range is stored in the pod's directory, where both this kubelet and upstream's find it after a restart.
 *
 *   idsPerPod 65536:   0 .. 65535        65536 .. 131071    131072 .. 196607
 *                      the node's own    first pod          second pod
 */
export class UserNamespaces {
  readonly #deps: UserNamespacesDeps;
  readonly #firstIds = new Map<string, number>();
  #ids: IdRange;
  constructor(deps: UserNamespacesDeps) {
    this.#deps = deps;
    this.#ids = { first: deps.idsPerPod, count: deps.idsPerPod * deps.podsMax };
  }

  /** Loads the allocated IDs. Rejects with KubeletError if the node has too few IDs for its pods. */
  async load(): Promise<void> {
    const { podsDir, idsPerPod, podsMax, ids } = this.#deps;
    this.#ids = (await ids()) ?? this.#ids;
    assertUsable(this.#ids, idsPerPod, podsMax);
    for (const entry of await readdir(podsDir, { withFileTypes: true }))
      if (entry.isDirectory()) await this.#read(entry.name);
  }

  /**
   * Returns the user namespace for the pod's sandbox and containers. Rejects if its runtime handler does not support
   * one.
   */
  async of(pod: Pod, handler: () => Promise<string>): Promise<UserNamespace> {
    if (pod.spec.hostUsers !== false) return hostUsers;
    const uid = podUid(pod);
    let first = this.#firstIds.get(uid);
    if (first === undefined) {
      this.#assertSupported(await handler());
      first = (await this.#read(uid)) ?? (await this.#take(uid));
    }
    const ids = [{ host_id: first, container_id: 0, length: this.#deps.idsPerPod }];
    return { mode: 'POD', uids: ids, gids: ids };
  }

  /** Call this when the pod's directory is gone and its containers have stopped. */
  release(uid: string): void {
    this.#firstIds.delete(uid);
  }

  #assertSupported(handler: string): void {
    const handlers = this.#deps.handlers();
    const found = handlers.find(({ name }) => name === handler);
    if (found?.userNamespaces === true) return;
    const who = handler === '' ? 'runtime' : `RuntimeClass handler ${JSON.stringify(handler)}`;
    const why =
      found === undefined && handlers.length > 0 ? `: the handler ${JSON.stringify(handler)} is not known` : '';
    throw new KubeletError(
      'unsupported',
      `can't set \`spec.hostUsers: false\`, ${who} does not support user namespaces${why}`,
    );
  }

  async #read(uid: string): Promise<number | undefined> {
    let found: Mappings | undefined;
    try {
      found = await readMappings(path.join(this.#deps.podsDir, uid));
    } catch (err) {
      throw new KubeletError('unsupported', `invalid user namespace mappings file of pod ${uid}: ${errorMessage(err)}`);
    }
    if (found === undefined) return undefined;
    const first = this.#firstIdOf(found);
    const owner = [...this.#firstIds].find(([, taken]) => taken === first)?.[0];
    if (first === undefined || (owner !== undefined && owner !== uid))
      throw new KubeletError(
        'unsupported',
        owner === undefined
          ? `invalid user namespace configuration of pod ${uid}: ${JSON.stringify(found)}`
          : `range picked for pod "${uid}" already taken`,
      );
    this.#firstIds.set(uid, first);
    return first;
  }

  /** Returns undefined if the mappings do not match this kubelet's configuration. */
  #firstIdOf({ uidMappings, gidMappings }: Mappings): number | undefined {
    const { idsPerPod } = this.#deps;
    const [mapping] = uidMappings;
    if (mapping === undefined || uidMappings.length !== 1) return undefined;
    const { hostId, containerId, length } = mapping;
    const isOurs =
      containerId === 0 &&
      length === idsPerPod &&
      hostId % idsPerPod === 0 &&
      hostId >= this.#ids.first &&
      hostId + length <= this.#ids.first + this.#ids.count;
    return isOurs && JSON.stringify(uidMappings) === JSON.stringify(gidMappings) ? hostId : undefined;
  }

  async #take(uid: string): Promise<number> {
    const { podsDir, idsPerPod, mappedIds = Infinity } = this.#deps;
    const taken = new Set(this.#firstIds.values());
    let first = this.#deps.formerFirstId?.(uid) ?? this.#ids.first;
    while (taken.has(first)) first += idsPerPod;
    if (first >= this.#ids.first + this.#ids.count)
      throw new KubeletError('unsupported', 'could not find an empty slot to allocate a user namespace');
    if (first + idsPerPod > mappedIds)
      throw new KubeletError(
        'unsupported',
        `can't set \`spec.hostUsers: false\`, the pod needs the IDs ${first} to ${first + idsPerPod - 1}, which a ` +
          'rootless node lacks; create the cluster as root, or remove the field',
      );
    this.#firstIds.set(uid, first);
    const mappings = [{ hostId: first, containerId: 0, length: idsPerPod }];
    const directory = path.join(podsDir, uid);
    try {
      await mkdir(directory, { recursive: true, mode: 0o750 });
      await writeStateFile(mappingsPath(directory), { uidMappings: mappings, gidMappings: mappings });
    } catch (err) {
      this.#firstIds.delete(uid);
      throw err;
    }
    return first;
  }
}
