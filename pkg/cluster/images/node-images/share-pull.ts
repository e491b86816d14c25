/**
 * When a node pulls an image that another node has, it gets links to that node's blobs and unpacked layers while it
 * waits for the manifest. It then finds that it has nothing to download or unpack.
 */
import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { poll } from '../../host/poll.ts';
import { blobDirectories, BlobStores, type StoredImage } from '../oci/blob-stores.ts';
import { contentStore } from '../store/cluster-images.ts';
import { installContent } from '../containerd/install-image.ts';
import type { ContainerdRoot } from '../containerd/root.ts';
import type { LayerSharing } from '../containerd/share-layers.ts';
import { NodeRuntime, type RuntimeAddress } from './node-runtime.ts';
import { chainIds } from '../oci/oci.ts';
import { containerdRootOnDisk } from '../../model/state/node-disk.ts';

export interface SharedPull extends Pick<LayerSharing, 'run'> {
  /** The manifest that the registry has allowed the node to pull. */
  readonly digest: string;
  readonly node: RuntimeAddress;
  readonly otherNodes: readonly RuntimeAddress[];
  /** The layout of the built-in and loaded images, whose layers a node does not download again. */
  readonly layout: string;
}

/** containerd gives up on a registry that sends no headers for 30 s. */
const waitMsMax = 20_000;
/** By then, the node's own pull has taken over what it was given. */
const leaseLifetimeMs = 60_000;

const storeOfNode = ({ disk }: RuntimeAddress): string => path.join(disk, containerdRootOnDisk, contentStore);

/** Returns the image once the donor has unpacked it. Returns undefined if the donor has failed, or takes too long. */
async function waitUntilUnpacked(
  { client }: ContainerdRoot,
  stores: BlobStores,
  digest: string,
): Promise<StoredImage | undefined> {
  const check = async (): Promise<{ readonly image?: StoredImage } | undefined> => {
    const isPulling = await client.isPulling();
    const image = stores.image({ digest });
    const topLayer = chainIds(image?.layers.map(({ diffId }) => diffId) ?? []).at(-1);
    if (image !== undefined && topLayer !== undefined && (await client.hasSnapshot(topLayer))) return { image };
    return isPulling ? undefined : {};
  };
  return (await poll(check, waitMsMax, 100))?.image;
}

/** Does nothing if no other node has the image. The node then pulls it as usual, as it does after an error here. */
export async function sharePull({ digest, node, otherNodes, layout, run }: SharedPull): Promise<void> {
  const donorAddress = otherNodes.find(
    (other) => new BlobStores([storeOfNode(other)]).manifest(digest)?.config !== undefined,
  );
  if (donorAddress === undefined) return;
  const lease = `shared-pull-${randomUUID()}`;
  using targetRuntime = new NodeRuntime(node, lease);
  using donorRuntime = new NodeRuntime(donorAddress, lease);
  const [target, donor] = await Promise.all([targetRuntime.waitForRoot(), donorRuntime.waitForRoot()]);
  if (target === undefined || donor === undefined) return;
  const stores = new BlobStores([storeOfNode(donorAddress), ...blobDirectories(layout)]);
  const image = await waitUntilUnpacked(donor, stores, digest);
  if (image === undefined) return;
  await Promise.all([target, donor].map(({ client }) => client.createLease(leaseLifetimeMs)));
  await installContent(image, stores, { targets: [target], donors: [donor], run }).finally(() =>
    donor.client.releaseLease(),
  );
}
