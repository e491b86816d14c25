/**
 * A build that has lost its tag stays for as long as a pod needs it. Each has a directory, which is an OCI layout with
 * the additional file build.json. A directory appears and disappears by one rename, so readers and writers need no lock.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { attempt, ignoreErrno } from '../../../base/errors.ts';
import { replaceFile, syncDirectory } from '../../../base/files/replace-file.ts';
import { withoutTag } from '../../../cri/client/image-name.ts';
import type { BlobStores } from '../oci/blob-stores.ts';
import { replacedLayouts, userImages, type ImagePlaces } from '../store/cluster-images.ts';
import { listCheckpointUsers } from './checkpoint-images.ts';
import type { ImageUser } from './image-users.ts';
import { digestOfName, imageName, isImageId, nameAnnotation, replacedAnnotation } from '../oci/layout-index.ts';
import type { NodeImage, NodeRuntime } from '../node-images/node-runtime.ts';
import { digestOf } from '../oci/oci.ts';

export interface ReplacedBuild {
  readonly id: string;
  /** The names of the form REPOSITORY@DIGEST that came with the tag. */
  readonly digestNames: readonly string[];
}

const buildFile = 'build.json';

function directoryOfBuild(replaced: string, { id, digestNames }: ReplacedBuild): string {
  return path.join(replaced, digestOf([id, ...digestNames].join(' ')).slice(-32));
}

export function readReplacedBuilds(replaced: string): readonly ReplacedBuild[] {
  const read = (directory: string): ReplacedBuild =>
    JSON.parse(readFileSync(path.join(directory, buildFile), 'utf8')) as ReplacedBuild;
  return replacedLayouts(replaced).flatMap((directory) => attempt(() => read(directory)) ?? []);
}

/** Records a build, and keeps its blobs for the cluster's registry if the stores have them all. */
export async function keepReplacedBuild(replaced: string, build: ReplacedBuild, stores: BlobStores): Promise<void> {
  const rows = build.digestNames.map((name) => ({
    digest: digestOfName(name) ?? '',
    annotations: { [nameAnnotation]: name, [replacedAnnotation]: build.id },
  }));
  const fresh = path.join(replaced, `.${randomUUID()}`);
  await mkdir(fresh, { recursive: true });
  try {
    await stores.writeLayout(
      fresh,
      rows.filter((row) => stores.isComplete(row)),
    );
    await replaceFile(path.join(fresh, buildFile), JSON.stringify(build));
    await rename(fresh, directoryOfBuild(replaced, build)).catch(ignoreErrno('ENOTEMPTY', 'EEXIST'));
    await syncDirectory(replaced);
  } finally {
    await rm(fresh, { recursive: true, force: true });
  }
}

async function forgetReplacedBuild(replaced: string, build: ReplacedBuild): Promise<void> {
  const former = path.join(replaced, `.${randomUUID()}`);
  await rename(directoryOfBuild(replaced, build), former).catch(ignoreErrno('ENOENT'));
  await rm(former, { recursive: true, force: true });
}

/** What removing a build would take from one node. */
export interface Removal {
  readonly digestNames: readonly string[];
  /** Set if the image has no other name. */
  readonly id: string | undefined;
}

/** A digest stays while its repository has another tag for the image, and if the user has loaded it under that name. */
export function plannedRemoval(build: ReplacedBuild, image: NodeImage, userNames: ReadonlySet<string>): Removal {
  const taggedRepositories = new Set(image.tags.map(withoutTag));
  const digestNames = image.digestNames.filter(
    (name) => build.digestNames.includes(name) && !taggedRepositories.has(withoutTag(name)) && !userNames.has(name),
  );
  const hasOtherName = image.tags.length > 0 || image.digestNames.length > digestNames.length;
  return { digestNames, id: hasOtherName ? undefined : image.id };
}

/** Whether an object names the build by its digest or its ID. The tag would give it the new build. */
export function isPinned({ digestNames, id }: Removal, users: readonly ImageUser[]): boolean {
  const digests = new Set(digestNames.map(digestOfName));
  return users.some(({ image }) => {
    if (isImageId(image)) return id?.startsWith(`sha256:${image.replace(/^sha256:/, '')}`) === true;
    return image.includes('@') && digests.has(digestOfName(image));
  });
}

export type BuildHolder = Pick<NodeRuntime, 'images' | 'runningImages' | 'removeBuild'>;

/** Removes from a node the builds that it does not need, and returns the others. */
async function collectOnNode(
  node: BuildHolder,
  builds: readonly ReplacedBuild[],
  userNames: ReadonlySet<string>,
  users: readonly ImageUser[],
): Promise<readonly ReplacedBuild[]> {
  const needed: ReplacedBuild[] = [];
  const running = await node.runningImages();
  for (const build of builds) {
    // An earlier removal, or a load, may have changed the image's names.
    const image = (await node.images()).find(({ id }) => id === build.id);
    if (image === undefined) continue;
    const removal = plannedRemoval(build, image, userNames);
    const isRunning = removal.id !== undefined && [image.id, ...image.digestNames].some((name) => running.has(name));
    if (isRunning || isPinned(removal, users)) needed.push(build);
    else await node.removeBuild(removal.digestNames, removal.id);
  }
  return needed;
}

/** Removes the builds that no pod or checkpoint needs from `nodes`, which must be all nodes. Returns the others. */
export async function collectBuilds(
  places: ImagePlaces,
  builds: readonly ReplacedBuild[],
  nodes: readonly BuildHolder[],
  users: readonly ImageUser[],
): Promise<readonly ReplacedBuild[]> {
  const userNames = new Set(userImages(places).map(imageName));
  const allUsers = [...users, ...listCheckpointUsers(places)];
  const neededByNode = await Promise.all(nodes.map((node) => collectOnNode(node, builds, userNames, allUsers)));
  const needed = new Set(neededByNode.flat());
  for (const build of builds) {
    if (!needed.has(build)) await forgetReplacedBuild(places.replaced, build);
  }
  return [...needed];
}
