import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage } from '../../../base/errors.ts';
import { replaceFile } from '../../../base/replace-file.ts';
import { listedImages, markLoaded } from '../../drivers/docker/served-images.ts';
import { imageName, layoutImages, loadedAnnotation, type LayoutImage } from '../../images/layout-index.ts';

const blobs = '/var/lib/containerd/io.containerd.content.v1.content/blobs';

const containerdStartMs = 30_000;
const askEveryMs = 50;

interface Outcome {
  readonly ok: boolean;
  readonly text: string;
}

/**
 * The built-in and loaded images that containerd holds, as an OCI layout. A registry on this node serves it, so that a
 * pod whose pull policy is Always gets them too. Pulled images are not in it: their tags move, and they may need a login.
 */
export class ImageIndex {
  #builtIn: readonly LayoutImage[] = [];
  /** Names and digests. */
  readonly #loaded = new Set<string>();
  readonly layout: string;
  constructor(layout: string) {
    this.layout = layout;
  }

  /** Lists what is there, and takes it for part of the container's own image. containerd may still be starting. */
  async start(): Promise<void> {
    const [link, noted] = [path.join(this.layout, 'blobs'), path.join(this.layout, 'built-in.json')];
    await mkdir(this.layout, { recursive: true });
    // This container may have run before, with images of others since.
    await rm(link, { force: true });
    await symlink(blobs, link);
    // Images of an earlier run of this container.
    if (existsSync(path.join(this.layout, 'index.json')))
      for (const row of layoutImages(this.layout))
        if (row.annotations?.[loadedAnnotation]) this.#loaded.add(keyOf(row));
    const deadline = Date.now() + containerdStartMs;
    let found: readonly LayoutImage[] = [];
    while (found.length === 0)
      found = await list().catch(async (err: unknown) => {
        if (Date.now() > deadline) throw err;
        await delay(askEveryMs);
        return [];
      });
    if (!existsSync(noted)) await writeFile(noted, JSON.stringify(found));
    this.#builtIn = JSON.parse(await readFile(noted, 'utf8')) as readonly LayoutImage[];
    await this.#publish(found);
  }

  /** Names of the images that are part of the container's own. */
  builtIn(): readonly string[] {
    return this.#builtIn.map(imageName);
  }

  /** Names of all others: `add` and pods have brought them. */
  async own(): Promise<readonly string[]> {
    const builtIn = new Set(this.#builtIn.flatMap((row) => [keyOf(row), row.digest]));
    // Of each image that a pod asks for, the runtime notes the digest as a further name.
    const isBuiltIn = (row: LayoutImage): boolean =>
      builtIn.has(keyOf(row)) || (imageName(row).includes('@') && builtIn.has(row.digest));
    return (await list()).filter((row) => !isBuiltIn(row)).map(imageName);
  }

  /** Takes an archive of `docker save` or of `export`, and unpacks its images. `text` names them, or says what is wrong. */
  async add(archive: Readable): Promise<Outcome> {
    const outcome = await ctr(['import', '-'], archive);
    const words = outcome.text.split(/\s+/);
    if (outcome.ok) await this.#load((name) => words.includes(name));
    return outcome;
  }

  /** Gives images further names. */
  async name(aliases: readonly { readonly from: string; readonly to: string }[]): Promise<void> {
    for (const { from, to } of aliases) await asked(['tag', from, to]);
    if (aliases.length > 0) await this.#load((name) => aliases.some(({ to }) => to === name));
  }

  /**
   * Writes images to an archive for `add`. Returns the names of those that are not in it: the runtime does not fetch layers
   * that it has unpacked with another image.
   */
  async export(file: string, names: readonly string[]): Promise<readonly string[]> {
    const partial = partialImages(await asked(['check']));
    const whole = names.filter((name) => !partial.includes(name));
    if (whole.length > 0) await asked(['export', file, ...whole]);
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
    await replaceFile(path.join(this.layout, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests }));
  }
}

const keyOf = (row: LayoutImage): string => `${imageName(row)} ${row.digest}`;

async function list(): Promise<readonly LayoutImage[]> {
  return listedImages(await asked(['ls']));
}

/** From the table of `ctr images check`: REF TYPE DIGEST STATUS ..., where the status is `complete (4/4)` or another word. */
export function partialImages(table: string): readonly string[] {
  return table
    .split('\n')
    .slice(1)
    .map((line) => line.split(/\s+/))
    .filter(([, , digest = '', status]) => digest.startsWith('sha256:') && status !== 'complete')
    .map(([name = '']) => name);
}

/** Returns what it says; throws with that when it fails. */
async function asked(words: readonly string[]): Promise<string> {
  const { ok, text } = await ctr(words);
  if (!ok) throw new Error(`containerd: "ctr images ${words[0] ?? ''}" failed: ${text}`);
  return text;
}

function ctr(words: readonly string[], input?: Readable): Promise<Outcome> {
  return new Promise((resolve) => {
    const child = spawn('ctr', ['--namespace', 'k8s.io', 'images', ...words], { stdio: ['pipe', 'pipe', 'pipe'] });
    let text = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (text += chunk.toString()));
    child.on('error', (err) => resolve({ ok: false, text: errorMessage(err) }));
    child.on('close', (code) => resolve({ ok: code === 0, text: text.trim() }));
    // It ends early when the archive is not one, and says why.
    child.stdin.on('error', () => input?.resume());
    if (input === undefined) child.stdin.end();
    else input.pipe(child.stdin);
  });
}
