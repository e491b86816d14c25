import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { replaceFile } from '../../base/files/replace-file.ts';
import { runCommand } from '../host/run-command.ts';
import { listedImages, partialImages } from './ctr-tables.ts';
import {
  encodeIndex,
  imageName,
  layoutImages,
  loadedAnnotation,
  markLoaded,
  type LayoutImage,
} from './oci/layout-index.ts';

const blobs = '/var/lib/containerd/io.containerd.content.v1.content/blobs';

const containerdStartMs = 30_000;
const pollMs = 50;

interface Outcome {
  readonly ok: boolean;
  readonly text: string;
}

/**
 * An OCI layout of the built-in and loaded images in containerd. A registry on this node serves it, so that pods with
 * pull policy Always can use them. Pulled images are excluded: their tags can move, and they may require credentials.
 */
export class ImageIndex {
  #builtIn: readonly LayoutImage[] = [];
  /** Keyed by name and digest. */
  readonly #loaded = new Set<string>();
  readonly layout: string;
  constructor(layout: string) {
    this.layout = layout;
  }

  /** Waits for containerd and lists its images. On the first start, they are recorded as built in. */
  async start(): Promise<void> {
    const link = path.join(this.layout, 'blobs');
    const noted = path.join(this.layout, 'built-in.json');
    await mkdir(this.layout, { recursive: true });
    // The link exists if this container has run before.
    await rm(link, { force: true });
    await symlink(blobs, link);
    // Keep the images that were loaded in an earlier run of this container.
    if (existsSync(path.join(this.layout, 'index.json')))
      for (const row of layoutImages(this.layout))
        if (row.annotations?.[loadedAnnotation]) this.#loaded.add(keyOf(row));
    const deadline = Date.now() + containerdStartMs;
    let found: readonly LayoutImage[] = [];
    while (found.length === 0)
      found = await list().catch(async (err: unknown) => {
        if (Date.now() > deadline) throw err;
        await delay(pollMs);
        return [];
      });
    if (!existsSync(noted)) await writeFile(noted, JSON.stringify(found));
    this.#builtIn = JSON.parse(await readFile(noted, 'utf8')) as readonly LayoutImage[];
    await this.#publish(found);
  }

  /** Returns the names of the images that come with the node image. */
  builtIn(): readonly string[] {
    return this.#builtIn.map(imageName);
  }

  /** Returns the names of all other images, which were loaded or pulled. */
  async own(): Promise<readonly string[]> {
    const builtIn = new Set(this.#builtIn.flatMap((row) => [keyOf(row), row.digest]));
    // The runtime adds a digest reference for each image that a pod uses.
    const isBuiltIn = (row: LayoutImage): boolean =>
      builtIn.has(keyOf(row)) || (imageName(row).includes('@') && builtIn.has(row.digest));
    return (await list()).filter((row) => !isBuiltIn(row)).map(imageName);
  }

  /** Imports an archive from `docker save` or `export`. `text` lists the images, or describes the error. */
  async add(archive: Readable): Promise<Outcome> {
    // Without --local, containerd 2 prints a progress display, which shortens the images' names.
    const outcome = await ctr(['import', '--local', '-'], archive);
    const args = outcome.text.split(/\s+/);
    if (outcome.ok) await this.#load((name) => args.includes(name));
    return outcome;
  }

  /** Adds tags to images. */
  async name(aliases: readonly { readonly from: string; readonly to: string }[]): Promise<void> {
    for (const { from, to } of aliases) await mustCtr(['tag', from, to]);
    if (aliases.length > 0) await this.#load((name) => aliases.some(({ to }) => to === name));
  }

  /**
   * Exports images to an archive for `add`, and returns those that are incomplete and were skipped. The runtime does
   * not download layers that it has already unpacked for another image.
   */
  async export(file: string, names: readonly string[]): Promise<readonly string[]> {
    const partial = partialImages(await mustCtr(['check']));
    const whole = names.filter((name) => !partial.includes(name));
    // With --local, only the node's platform is exported. A pulled image lacks the others.
    if (whole.length > 0) await mustCtr(['export', '--local', file, ...whole]);
    return names.filter((name) => partial.includes(name));
  }

  async #load(isLoaded: (name: string) => boolean): Promise<void> {
    const found = await list();
    for (const row of found) if (isLoaded(imageName(row))) this.#loaded.add(keyOf(row));
    await this.#publish(found);
  }

  async #publish(found: readonly LayoutImage[]): Promise<void> {
    const builtIn = new Set(this.#builtIn.map(keyOf));
    const manifests = found.flatMap((row) =>
      this.#loaded.has(keyOf(row)) ? [markLoaded(row)] : builtIn.has(keyOf(row)) ? [row] : [],
    );
    await replaceFile(path.join(this.layout, 'index.json'), encodeIndex(manifests));
  }
}

const keyOf = (row: LayoutImage): string => `${imageName(row)} ${row.digest}`;

async function list(): Promise<readonly LayoutImage[]> {
  return listedImages(await mustCtr(['ls']));
}

/** Runs `ctr images` and returns its output. Throws with the output if it fails. */
async function mustCtr(args: readonly string[]): Promise<string> {
  const { ok, text } = await ctr(args);
  if (!ok) throw new Error(`containerd: "ctr images ${args[0] ?? ''}" failed: ${text}`);
  return text;
}

async function ctr(args: readonly string[], archive?: Readable): Promise<Outcome> {
  const input = archive?.pipe(new PassThrough()) ?? '';
  const { code, stdout, stderr } = await runCommand('ctr', ['--namespace', 'k8s.io', 'images', ...args], { input });
  // ctr exits early with an error message if the input is not an archive.
  archive?.unpipe().resume();
  return { ok: code === 0, text: (stdout + stderr).trim() };
}
