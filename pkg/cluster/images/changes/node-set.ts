import { Readable } from 'node:stream';
import { errorMessage } from '../../../base/errors.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import type { ClusterNode } from '../../contracts/node.ts';
import { finishAll } from '../../host/in-parallel.ts';
import { poll } from '../../host/poll.ts';
import { isFullDisk } from '../../state/disk-full.ts';
import { targetOfImage, type BlobStores, type StoredImage } from '../oci/blob-stores.ts';
import { installContent, nameImage } from '../containerd/install-image.ts';
import type { ContainerdRoot } from '../containerd/root.ts';
import type { LayerSharing } from '../containerd/share-layers.ts';
import { UnpackError } from '../containerd/unpack-error.ts';
import { importCommand, importedNames, storedArchive } from '../oci/image-archives.ts';
import { NodeRuntime, type NodeImage, type RuntimeAddress } from '../node-images/node-runtime.ts';
import { isAbandoned } from './work-directory.ts';

/** A running node. */
export type ImageNode = RuntimeAddress & Pick<ClusterNode, 'exec'>;

export interface NodeSetOptions extends Pick<LayerSharing, 'run' | 'signal'> {
  readonly lease: string;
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
    const fix = `read the container runtime's log in /var/log ("coxswain shell ${hostname}")`;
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
    for (const { runtime } of this.#members) runtime.close();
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

  /** Gives installed images their names, removes other names, and waits until the nodes list the result. */
  publish(images: readonly StoredImage[], removedNames: readonly string[], stores: BlobStores): Promise<void> {
    return this.#onEach(async (member) => {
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
        ];
        return pending.length === 0;
      };
      if (!(await poll(isListed, listingMsMax))) throw new Error(`the runtime rejected ${pending.join(', ')}`);
    });
  }

  #addName(member: Member, image: StoredImage, stores: BlobStores): Promise<void> {
    if (member.root !== undefined) return nameImage(member.root.client, image);
    if (member.runtime.containerd === undefined) return mustExec(member, ['crictl', 'pull', image.name]);
    const rows = importedNames(image.name, targetOfImage(image));
    return mustExec(member, importCommand, storedArchive(image, rows, stores));
  }

  async #removeNames(member: Member, names: readonly string[]): Promise<void> {
    const { containerd } = member.runtime;
    if (containerd !== undefined) return containerd.removeImages(names);
    const listed = await member.runtime.images();
    const present = names.filter((name) => listedId(listed, name) !== undefined);
    if (present.length > 0) await mustExec(member, ['docker', 'rmi', '--force', ...present]);
  }
}
