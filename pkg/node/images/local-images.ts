/** Connects the image commands to the containerd of the node that this process runs on. */
import { mkdir, readFile, symlink } from 'node:fs/promises';
import path from 'node:path';
import { Readable } from 'node:stream';
import { ignoreErrno } from '../../base/errors.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Alias } from '../../cluster/saved-files/image-aliases.ts';
import { mustRun, runCommand } from '../../cluster/host/run-command.ts';
import { ImageManager } from '../../cluster/images/image-manager.ts';
import { NodeRuntime, type RuntimeAddress } from '../../cluster/images/node-images/node-runtime.ts';
import { namedRow, ociArchive } from '../../cluster/images/oci/image-archives.ts';
import {
  digestName,
  digestOfName,
  imageName,
  layoutImages,
  type LayoutImage,
} from '../../cluster/images/oci/layout-index.ts';
import { OciLayout } from '../../cluster/images/oci/oci-layout.ts';
import { digestAtLoad } from '../../cluster/images/outbound/registry-digest.ts';
import { BuildCollector } from '../../cluster/images/retention/build-collector.ts';
import { CheckpointImages } from '../../cluster/images/retention/checkpoint-images.ts';
import type { ImageUser } from '../../cluster/images/retention/image-users.ts';
import { clusterBlobStores, imagesIfPresent, type ImagePlaces } from '../../cluster/images/store/cluster-images.ts';
import { type SavedImageNames, saveImages } from '../../cluster/images/store/images-to-save.ts';
import { pathExists } from '../../cluster/model/state/stored-file.ts';
import { pathOnDisk } from '../../cluster/model/state/node-disk.ts';
import { nodeRegistryAccess } from './node-registry.ts';

/** In a container, containerd's root is a volume. Hard links to its blobs must be on that volume too. */
export const imagesDirectory = '/var/lib/containerd/coxswain';
const builtInFile = '/var/lib/coxswain/layout/built-in.json';

const places: ImagePlaces = {
  layout: `${imagesDirectory}/layout`,
  saved: `${imagesDirectory}/saved/images`,
  replaced: `${imagesDirectory}/replaced`,
  checkpoints: `${imagesDirectory}/checkpoints`,
  pushed: `${imagesDirectory}/pushed`,
  nodes: '/run/coxswain-images/nodes',
};
const { layout } = places;

/** Returns a row for each name of these kinds. */
async function listRows(runtime: NodeRuntime, kinds: readonly ('tags' | 'digestNames')[]): Promise<LayoutImage[]> {
  const names = (await runtime.images()).flatMap((image) => kinds.flatMap((kind) => image[kind]));
  const rows = names.sort().map(async (name) => {
    const target = await runtime.containerd?.imageTarget(name);
    return target === undefined ? [] : [namedRow(name, { ...target, size: Number(target.size) })];
  });
  return (await Promise.all(rows)).flat();
}

/** A load gives each tag its digest name. As an image of its own, that name would keep a replaced build forever. */
function withoutImpliedNames(rows: readonly LayoutImage[]): readonly LayoutImage[] {
  const tagged = rows.filter((row) => digestOfName(imageName(row)) === undefined);
  const impliedNames = new Set(tagged.map((row) => digestName(imageName(row), row.digest)));
  return rows.filter((row) => !impliedNames.has(imageName(row)));
}

/**
 * The images of a node that loads them by itself. Its layout is created on first use, because the host keeps the images
 * of nodes in namespaces.
 */
export class LocalImages {
  readonly places = places;
  readonly checkpoints = new CheckpointImages(places, async (names) => (await this.manager()).restoreNames(names));
  readonly #address: RuntimeAddress;
  readonly listUsers: () => Promise<readonly ImageUser[]>;
  readonly #manager: ImageManager;
  #builtIn: readonly LayoutImage[] = [];
  #starting: Promise<void> | undefined;
  #opening: Promise<void> | undefined;

  constructor(hostname: string, listUsers: () => Promise<readonly ImageUser[]>) {
    this.#address = { hostname, rootDirectory: '', disk: path.join(places.nodes, hostname) };
    this.listUsers = listUsers;
    this.#manager = new ImageManager({
      places,
      nodes: [{ ...this.#address, exec: (command, options) => runCommand('env', command, options) }],
      run: (command) => mustRun('env', command),
      listUsers,
      registryDigest: (name) => digestAtLoad(name, nodeRegistryAccess()),
      env: process.env,
    });
  }

  async #withRuntime<T>(use: (runtime: NodeRuntime) => Promise<T>): Promise<T> {
    using runtime = new NodeRuntime(this.#address);
    await runtime.waitForRoot();
    return await use(runtime);
  }

  /** The images that the runtime has at the node's first start count as built in. */
  start(): Promise<void> {
    this.#starting ??= this.#withRuntime(async (runtime) => {
      if (!pathExists(builtInFile)) return this.#setBuiltIn(await listRows(runtime, ['tags']));
      this.#builtIn = JSON.parse(await readFile(builtInFile, 'utf8')) as readonly LayoutImage[];
    });
    return this.#starting;
  }

  async #setBuiltIn(rows: readonly LayoutImage[]): Promise<void> {
    await mkdir(path.dirname(builtInFile), { recursive: true });
    await replaceFile(builtInFile, JSON.stringify(rows));
    this.#builtIn = rows;
  }

  /** Creates the layout if it is missing. */
  openLayout(): Promise<void> {
    this.#opening ??= this.#openLayout();
    return this.#opening;
  }

  async #openLayout(): Promise<void> {
    await this.start();
    // The image commands expect each node's /var/lib on a disk in the state directory.
    await mkdir(this.#address.disk, { recursive: true });
    await symlink('/var/lib', pathOnDisk(this.#address.disk, '/var/lib')).catch(ignoreErrno('EEXIST'));
    if (pathExists(path.join(layout, 'index.json'))) return;
    const stores = clusterBlobStores(places);
    const completeRows = this.#builtIn.filter((row) => stores.isComplete(row));
    await stores.writeLayout(layout, completeRows);
  }

  builtIn(): readonly string[] {
    return this.#builtIn.map(imageName);
  }

  async manager(): Promise<ImageManager> {
    await this.openLayout();
    return this.#manager;
  }

  /** Loads the OCI layout of a saved cluster. */
  async restore(saved: string): Promise<void> {
    const rows = withoutImpliedNames(imagesIfPresent(saved));
    if (rows.length === 0) return;
    const archive = Readable.from(ociArchive(new OciLayout(saved), rows), { objectMode: false });
    await (await this.manager()).load([archive], () => undefined);
  }

  /** The new names count as built in, so a later save lists them without their content. */
  async addAliases(aliases: readonly Alias[]): Promise<void> {
    if (aliases.length === 0) return;
    await this.openLayout();
    const presentRows = layoutImages(layout);
    const findRow = (name: string): LayoutImage | undefined => presentRows.find((row) => imageName(row) === name);
    const rows = aliases.flatMap(({ from, to }) => {
      const source = findRow(from);
      return source === undefined || findRow(to) !== undefined ? [] : [namedRow(to, source)];
    });
    await this.#withRuntime(async ({ containerd }) => {
      for (const row of rows) await containerd?.setImage(imageName(row), row);
    });
    await new OciLayout(layout).writeIndex([...rows, ...presentRows]);
    await this.#setBuiltIn([...this.#builtIn, ...rows]);
  }

  /** Writes all images that are not built in to a new OCI layout. */
  async save(target: string): Promise<SavedImageNames> {
    await this.openLayout();
    const users = await this.listUsers();
    // The lock keeps a load from removing blobs.
    return new OciLayout(layout).withLock(async () => {
      const onNode = await this.#withRuntime((runtime) => listRows(runtime, ['tags', 'digestNames']));
      return saveImages(target, places, onNode, users);
    });
  }

  /** Returns the service that removes replaced builds. */
  collector(deps: ServiceDependencies): Runnable {
    const connect = (): readonly NodeRuntime[] => [new NodeRuntime(this.#address)];
    return new BuildCollector({ places, connect, listUsers: this.listUsers }, deps);
  }
}
