import { Readable } from 'node:stream';
import { advice, coxswain } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { finishAll } from '../../host/in-parallel.ts';
import { poll } from '../../host/poll.ts';
import { isFullDisk } from '../../model/state/disk-full.ts';
import type { BlobStores, StoredImage } from '../oci/blob-stores.ts';
import { installContent, nameImage } from '../containerd/install-image.ts';
import type { ContainerdRoot } from '../containerd/root.ts';
import type { LayerSharing } from '../containerd/share-layers.ts';
import { UnpackError } from '../containerd/unpack-error.ts';
import { importCommand, storedArchive } from '../oci/image-archives.ts';
import { NodeRuntime, type NodeImage, type RuntimeAddress } from '../node-images/node-runtime.ts';
import type { Descriptor } from '../oci/oci.ts';
import type { ReplacedBuild } from '../retention/replaced-builds.ts';
import { isAbandoned } from './work-directory.ts';

/** A running node. */
export type ImageNode = RuntimeAddress & Pick<ClusterNode, 'exec'>;

export interface NodeSetOptions extends Pick<LayerSharing, 'run' | 'signal'> {
  readonly lease: string;
}

/** What a name means on one node. A node that has pulled or imported an image differs from the cluster's layout. */
export interface NodeName {
  readonly hostname: string;
  readonly name: string;
  readonly id: string;
  /** Undefined if the runtime is Docker. */
  readonly target?: Descriptor | undefined;
}

interface Member {
  readonly node: ImageNode;
  readonly runtime: NodeRuntime;
  /** Undefined if the node cannot share layers with the others. */
  root?: ContainerdRoot | undefined;
}

/** Only matters if the host loses power, and no command runs afterwards. */
const leaseLifetimeMs = 24 * 3_600_000;
/** containerd's CRI plugin learns of a change a moment later. */
const listingMsMax = 30_000;

async function mustExec({ node }: Member, command: readonly string[], input?: AsyncIterable<Buffer>): Promise<void> {
  const { code, stderr } = await node.exec(command, input && { input: Readable.from(input, { objectMode: false }) });
  if (code !== 0) throw new Error(stderr.trim() || `${command.join(' ')} exited with code ${code}`);
}

/** Returns the ID of the image that a node lists under a name. */
function listedId(listed: readonly NodeImage[], name: string): string | undefined {
  return listed.find(({ tags, digestNames }) => tags.includes(name) || digestNames.includes(name))?.id;
}

/** The container runtimes of a cluster's nodes, for one command. */
export class NodeSet {
  readonly #members: readonly Member[];
  readonly #options: NodeSetOptions;
  constructor(nodes: readonly ImageNode[], options: NodeSetOptions) {
    this.#members = nodes.map((node) => ({ node, runtime: new NodeRuntime(node, options.lease) }));
    this.#options = options;
  }

  get runtimes(): readonly NodeRuntime[] {
    return this.#members.map(({ runtime }) => runtime);
  }

  /** Calls `work` for all nodes at once. A failure names its node. */
  #onEach(work: (member: Member) => Promise<unknown>): Promise<void> {
    const named = async (member: Member): Promise<void> => {
      await work(member).catch((cause: unknown) => {
        throw this.#explained(cause, member.node.hostname, member.node.hostname);
      });
    };
    return finishAll(this.#members.map(named));
  }

  #explained(cause: unknown, subject: string, hostname = 'NODE'): unknown {
    if (cause instanceof ClusterError || isFullDisk(cause) || this.#options.signal?.aborted === true) return cause;
    const fix = advice`read the container runtime's log in /var/log (${coxswain('shell', hostname)})`;
    return new ClusterError('command-failed', `${subject}: ${errorMessage(cause)}`, fix, { cause });
  }

  /** Waits for the runtimes, takes this command's lease, and releases those of killed commands. */
  connect(): Promise<void> {
    return this.#onEach(async (member) => {
      member.root = await member.runtime.waitForRoot(this.#options.signal);
      const client = member.root?.client;
      if (client === undefined) return;
      await client.createLease(leaseLifetimeMs);
      for (const { id } of await client.leases()) {
        if (isAbandoned(id)) await client.releaseLease({ id, sync: true });
      }
    });
  }

  /** With `sync`, it waits until what was installed without a name is gone. */
  async close({ sync }: { readonly sync: boolean }): Promise<void> {
    await Promise.allSettled(this.#members.map(async ({ root }) => root?.client.releaseLease({ sync })));
    for (const { runtime } of this.#members) runtime[Symbol.dispose]();
  }

  /** Returns the images of each node, by its host name. */
  async images(): Promise<ReadonlyMap<string, readonly NodeImage[]>> {
    const lists = new Map<string, readonly NodeImage[]>(this.#members.map(({ node }) => [node.hostname, []]));
    await this.#onEach(async ({ node, runtime }) => lists.set(node.hostname, await runtime.images()));
    return lists;
  }

  /** Unpacks an image on the nodes that share layers, without naming it. This is the part that can take long. */
  async install(image: StoredImage, stores: BlobStores, progress: (detail: string) => void): Promise<void> {
    const targets = this.#members.flatMap(({ root }) => root ?? []);
    await installContent(image, stores, { ...this.#options, targets, progress }).catch((cause: unknown) => {
      if (cause instanceof UnpackError) throw cause.forImage(image.name);
      throw this.#explained(cause, `cannot install ${image.name}`);
    });
  }

  /** Returns what some names mean on the nodes, given their lists. */
  async resolveNames(
    names: readonly string[],
    lists: ReadonlyMap<string, readonly NodeImage[]>,
  ): Promise<readonly NodeName[]> {
    const nodeNames: NodeName[] = [];
    await this.#onEach(async ({ node: { hostname }, runtime }) => {
      for (const name of names) {
        const id = listedId(lists.get(hostname) ?? [], name);
        if (id === undefined) continue;
        const target = await runtime.containerd?.imageTarget(name);
        nodeNames.push({ hostname, name, id, target });
      }
    });
    return nodeNames;
  }

  /** Removes what containerd has stored of some builds but does not list, because its CRI plugin has rejected it. */
  removeRejected(builds: readonly ReplacedBuild[]): Promise<void> {
    const names = builds.flatMap(({ id, digestNames }) => [...digestNames, id]);
    return this.#onEach(async ({ runtime }) => {
      const listed = await runtime.images();
      const listedNames = new Set(listed.flatMap(({ id, digestNames }) => [...digestNames, id]));
      await runtime.containerd?.removeImages(names.filter((name) => !listedNames.has(name)));
    });
  }

  /**
   * Gives installed images their names, removes other names, and waits until the nodes list the result. On its node,
   * each of `formerNames` takes precedence over both.
   */
  publish(
    clusterImages: readonly StoredImage[],
    unusedNames: readonly string[],
    stores: BlobStores,
    formerNames: readonly NodeName[] = [],
  ): Promise<void> {
    return this.#onEach(async (member) => {
      const restoredIds = await this.#restoreNames(member, formerNames);
      const images = clusterImages.filter(({ name }) => !restoredIds.has(name));
      const removedNames = unusedNames.filter((name) => !restoredIds.has(name));
      for (const image of images) await this.#addName(member, image, stores);
      await this.#removeNames(member, removedNames);
      let pending: readonly string[] = [];
      const isListed = async (): Promise<boolean> => {
        const listed = await member.runtime.images();
        // Docker lists an image that was pulled by digest under the name of the cluster's registry.
        const lacks = ({ name, config }: StoredImage): boolean =>
          name.includes('@')
            ? !listed.some(({ id }) => id === config.digest)
            : listedId(listed, name) !== config.digest;
        pending = [
          ...images.filter(lacks).map(({ name }) => name),
          ...removedNames.filter((name) => listedId(listed, name) !== undefined),
          ...[...restoredIds.keys()].filter((name) => listedId(listed, name) !== restoredIds.get(name)),
        ];
        return pending.length === 0;
      };
      if (!(await poll(isListed, listingMsMax))) throw new Error(`the runtime rejected ${pending.join(', ')}`);
    });
  }

  /** Returns the image IDs by name. An image outlives its tag under its ID, unless it has been removed since. */
  async #restoreNames(member: Member, formerNames: readonly NodeName[]): Promise<ReadonlyMap<string, string>> {
    const { node, runtime } = member;
    const { containerd } = runtime;
    const restoredIds = new Map<string, string>();
    for (const { hostname, name, id, target } of formerNames) {
      if (hostname !== node.hostname) continue;
      const listed = await runtime.images();
      if (!listed.some((image) => image.id === id)) continue;
      if (containerd !== undefined) {
        // The ID keeps only one of the manifests that have the same configuration.
        const hasTarget = target !== undefined && (await containerd.blobLabels(target.digest)) !== undefined;
        const manifest = hasTarget ? target : await containerd.imageTarget(id);
        if (manifest === undefined) continue;
        await containerd.setImage(name, manifest);
      } else if (listedId(listed, name) !== id) {
        await mustExec(member, ['docker', 'tag', id, name]);
      }
      restoredIds.set(name, id);
    }
    return restoredIds;
  }

  #addName(member: Member, image: StoredImage, stores: BlobStores): Promise<void> {
    if (member.root !== undefined) return nameImage(member.root.client, image);
    if (member.runtime.containerd === undefined) return mustExec(member, ['crictl', 'pull', image.name]);
    return mustExec(member, importCommand, storedArchive(image, stores));
  }

  async #removeNames(member: Member, names: readonly string[]): Promise<void> {
    const { containerd } = member.runtime;
    if (containerd !== undefined) return containerd.removeImages(names);
    const listed = await member.runtime.images();
    const present = names.filter((name) => listedId(listed, name) !== undefined);
    if (present.length > 0) await mustExec(member, ['docker', 'rmi', '--force', ...present]);
  }
}
