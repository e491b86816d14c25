/** Changes what some image names mean, in the cluster's registry and on all of its nodes, or in none of them. */
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile, syncDirectory } from '../../../base/files/replace-file.ts';
import { withoutTag } from '../../../cri/client/image-name.ts';
import type { BlobStores } from '../oci/blob-stores.ts';
import {
  allImages,
  clusterBlobStores,
  droppedNames,
  droppedNamesFile,
  loadedImages,
  savedImages,
  userImages,
  type ImagePlaces,
} from '../store/cluster-images.ts';
import type { NameRestoration } from '../retention/checkpoint-images.ts';
import type { ImageUser } from '../retention/image-users.ts';
import { digestName, digestOfName, imageName, topDigest, type LayoutImage } from '../oci/layout-index.ts';
import type { NodeImage } from '../node-images/node-runtime.ts';
import { discardNodeTemplate } from '../node-images/node-template.ts';
import { OciLayout } from '../oci/oci-layout.ts';
import {
  collectBuilds,
  keepReplacedBuild,
  readReplacedBuilds,
  type ReplacedBuild,
} from '../retention/replaced-builds.ts';
import type { NodeName, NodeSet } from './node-set.ts';
import { removeUnusedFiles, setLoadedImages } from './set-loaded-images.ts';
import { holdBlobs, journalName } from './work-directory.ts';

/** What a cluster has under some names. */
interface NamesState {
  /** The loaded images among them. */
  readonly loaded: readonly LayoutImage[];
  /** All names of the saved cluster that no longer count. */
  readonly dropped: readonly string[];
  /** What the nodes had before a change or at a checkpoint. Only a reversal or a rollback has it as its goal. */
  readonly onNodes?: readonly NodeName[];
}

/** A change that can be repeated after an interruption. The blobs of both states are in its work directory. */
interface Journal {
  readonly names: readonly string[];
  readonly before: NamesState;
  readonly after: NamesState;
  /** The builds that may have lost their last name afterwards. */
  readonly replaced: readonly ReplacedBuild[];
}

/** What one command works with. */
export interface ChangeContext {
  /** The change's work directory. */
  readonly directory: string;
  readonly places: ImagePlaces;
  readonly nodes: NodeSet;
  /** Rejects if the API server does not respond. */
  readonly listUsers: () => Promise<readonly ImageUser[]>;
  readonly progress: (detail: string) => void;
}

/** The cluster's own blobs come first, so that all nodes get links to the same files. */
export function storesWithWork({ places, directory }: ChangeContext): BlobStores {
  return clusterBlobStores(places, new OciLayout(directory).blobs);
}

/** A saved cluster also has each image under its digest. That name goes with the last tag of its repository. */
function savedNamesToDrop(saved: string, names: readonly string[]): readonly string[] {
  const images = savedImages(saved);
  const digestNamesOf = (rows: readonly LayoutImage[]): readonly string[] =>
    rows.filter((row) => !imageName(row).includes('@')).map((row) => digestName(imageName(row), row.digest));
  const changed = images.filter((row) => names.includes(imageName(row)));
  const stillTagged = new Set(digestNamesOf(images.filter((row) => !changed.includes(row))));
  return [...changed.map(imageName), ...digestNamesOf(changed).filter((name) => !stillTagged.has(name))];
}

/**
 * Returns the images that have one of the names, and those of the same repositories that have lost their tags before.
 */
function buildsUnderNames(images: readonly NodeImage[], names: readonly string[]): readonly ReplacedBuild[] {
  const repositories = new Set(names.map(withoutTag));
  // Docker puts the address of the cluster's registry before the repository.
  const isOfRepository = (name: string): boolean =>
    [...repositories].some((repository) => `/${withoutTag(name)}`.endsWith(`/${repository}`));
  const builds = new Map<string, ReplacedBuild>();
  for (const { id, tags, digestNames: allDigestNames } of images) {
    const digestNames = allDigestNames.filter(isOfRepository).sort();
    const isNamed = [id, ...tags, ...digestNames].some((name) => names.includes(name));
    const isLeftover = tags.length === 0 && digestNames.length > 0;
    if (isNamed || isLeftover) builds.set([id, ...digestNames].join(' '), { id, digestNames });
  }
  return [...builds.values()];
}

/** Removes the builds that no pod needs. The cluster's build collector takes over the others. */
export async function collectReplacedBuilds(
  { places, nodes, listUsers }: ChangeContext,
  newBuilds: readonly ReplacedBuild[] = [],
  stores = clusterBlobStores(places),
): Promise<void> {
  const builds = [...readReplacedBuilds(places.replaced), ...newBuilds];
  if (builds.length === 0 || nodes.runtimes.length === 0) return;
  const needed = await listUsers()
    .then((users) => collectBuilds(places, builds, nodes.runtimes, users))
    .catch(() => builds);
  for (const build of newBuilds) {
    if (needed.includes(build)) await keepReplacedBuild(places.replaced, build, stores);
  }
}

async function applyJournal(context: ChangeContext, journal: Journal): Promise<void> {
  const { places, nodes, progress } = context;
  const { names, before, after } = journal;
  const stores = storesWithWork(context);
  await discardNodeTemplate(places);
  await setLoadedImages(places.layout, names, after.loaded, stores);
  if (after.dropped.join() !== droppedNames(places.saved).join()) {
    await replaceFile(droppedNamesFile(places.saved), after.dropped.map((name) => `${name}\n`).join(''));
  }
  const images = stores.images(allImages(places).filter((row) => names.includes(imageName(row))));
  for (const image of images) await nodes.install(image, stores, progress);
  // Names with a digest are removed with their builds, because a pod may need them.
  const removedTags = names.filter((name) => digestOfName(name) === undefined && !name.startsWith('sha256:'));
  progress('updating the nodes');
  await nodes.publish(
    images,
    removedTags.filter((name) => !images.some((image) => image.name === name)),
    stores,
    after.onNodes,
  );
  if (after.onNodes !== undefined) await nodes.removeRejected(journal.replaced);
  progress('removing replaced builds');
  await collectReplacedBuilds(context, journal.replaced, stores);
  await removeUnusedFiles(places.layout, before.loaded);
}

async function writeJournal(work: string, journal: Journal): Promise<void> {
  await syncDirectory(new OciLayout(work).blobs);
  await syncDirectory(path.dirname(work));
  await replaceFile(path.join(work, journalName), JSON.stringify(journal));
}

/** Returns the change that takes back a journal, even if only a part of it was applied. */
function reversed({ names, before, after }: Journal, stores: BlobStores): Journal {
  const replaced = after.loaded.map((row) => ({
    id: stores.image(row)?.config.digest ?? '',
    digestNames: [digestName(imageName(row), topDigest(row))],
  }));
  return { names, before: after, after: before, replaced };
}

/**
 * Makes `rows` the loaded images under `names`, and removes whatever else the user has under those names. The work
 * directory has the rows' blobs. The caller holds the layout's lock. Returns the nodes' images as they were before.
 */
export async function changeImages(
  context: ChangeContext,
  names: readonly string[],
  rows: readonly LayoutImage[],
  checkpoint?: Omit<NamesState, 'loaded'>,
): Promise<ReadonlyMap<string, readonly NodeImage[]>> {
  const { places, nodes, directory } = context;
  const stores = storesWithWork(context);
  const onNodes = await nodes.images();
  const dropped = droppedNames(places.saved);
  const before = {
    loaded: loadedImages(places.layout).filter((row) => names.includes(imageName(row))),
    dropped,
    onNodes: await nodes.resolveNames(names, onNodes),
  };
  const formerRows = userImages(places).filter((row) => names.includes(imageName(row)));
  await holdBlobs(directory, stores.images(formerRows), stores);
  const newIds = new Set(rows.map((row) => stores.image(row)?.config.digest));
  const newDigestNames = new Set(rows.map((row) => digestName(imageName(row), topDigest(row))));
  const isCurrent = ({ id, digestNames }: ReplacedBuild): boolean =>
    newIds.has(id) && digestNames.every((name) => newDigestNames.has(name));
  const journal: Journal = {
    names,
    before,
    after: { loaded: rows, dropped: [...dropped, ...savedNamesToDrop(places.saved, names)], ...checkpoint },
    replaced: buildsUnderNames([...onNodes.values()].flat(), names).filter((build) => !isCurrent(build)),
  };
  await writeJournal(directory, journal);
  try {
    await applyJournal(context, journal);
  } catch (err) {
    // If this fails too, the journal stays, and the next command tries again.
    const reversal = reversed(journal, stores);
    await writeJournal(directory, reversal)
      .then(() => applyJournal(context, reversal))
      .then(() => rm(path.join(directory, journalName)))
      .catch(() => undefined);
    throw err;
  }
  await rm(path.join(directory, journalName));
  return onNodes;
}

/** The caller holds the layout's lock. */
export async function restoreNames(context: ChangeContext, { names, saved, blobs }: NameRestoration): Promise<void> {
  const stores = clusterBlobStores(context.places, blobs);
  const rows = saved.loaded.filter((row) => names.includes(imageName(row)));
  const images = stores.images(rows);
  await mkdir(new OciLayout(context.directory).blobs, { recursive: true });
  await holdBlobs(context.directory, images, stores);
  const tagsOnNodes = Object.entries(saved.onNodes).flatMap(([hostname, nodeImages]) =>
    nodeImages.flatMap(({ id, tags }) => tags.map((name) => ({ hostname, name, id }))),
  );
  // A row also knows the manifest, of which an ID can have several.
  const hasRow = ({ name, id }: NodeName): boolean =>
    images.some((image) => image.name === name && image.config.digest === id);
  const onNodes = tagsOnNodes.filter((tag) => names.includes(tag.name) && !hasRow(tag));
  await changeImages(context, names, rows, { dropped: saved.dropped, onNodes });
}

export function hasJournal(work: string): boolean {
  return existsSync(path.join(work, journalName));
}

/** Finishes the change of a command that was killed. The caller holds the layout's lock. */
export async function finishChange(context: ChangeContext): Promise<void> {
  const text = await readFile(path.join(context.directory, journalName), 'utf8');
  await applyJournal(context, JSON.parse(text) as Journal);
}
