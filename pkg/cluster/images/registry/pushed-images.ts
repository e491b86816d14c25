import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { writeBlob } from '../oci/blob-writer.ts';
import { blobFile, childrenOf, digestOf, isDigest, mediaTypeOf, parseOciManifest } from '../oci/oci.ts';
import { RegistryError, type Content, type ContentRequest } from './registry-api.ts';

const isTag = (reference: string): boolean => /^\w[\w.-]{0,127}$/.test(reference);

interface PushedContent extends Content {
  /** Differs for each push of a manifest, even of the same one. Absent if release 2.5.0 or earlier has stored it. */
  readonly pushId?: string | undefined;
}

/** Whether a registry is the local one of a cluster that serves it at `port`. */
export function isLocalRegistry(registry: string | undefined, port: number | undefined): boolean {
  return port !== undefined && (registry === `localhost:${port}` || registry === `127.0.0.1:${port}`);
}

/**
 * The storage of the local registry. It has no accounts, so all repositories share their blobs.
 *
 *   blobs/HEX                            layers, configurations and manifests
 *   repositories/REPOSITORY/REFERENCE    the digest and media type that a tag or a digest names, and the ID of its push
 */
export class PushedImages {
  readonly blobs: string;
  readonly #repositories: string;
  constructor(directory: string) {
    this.blobs = path.join(directory, 'blobs');
    this.#repositories = path.join(directory, 'repositories');
  }

  /** A repository's name has no plus sign. */
  #file(repository: string, reference = ''): string {
    return path.join(this.#repositories, repository.replaceAll('/', '+'), reference);
  }

  hasBlob(digest: string): boolean {
    return isDigest(digest) && existsSync(blobFile(this.blobs, digest));
  }

  async find({ repository, kind, reference }: Omit<ContentRequest, 'registry'>): Promise<PushedContent | undefined> {
    if (kind === 'blobs')
      return this.hasBlob(reference) ? { file: blobFile(this.blobs, reference), digest: reference } : undefined;
    if (!isDigest(reference) && !isTag(reference)) return undefined;
    const text = await readFile(this.#file(repository, reference), 'utf8').catch(() => undefined);
    if (text === undefined) return undefined;
    const stored = JSON.parse(text) as Omit<PushedContent, 'file'>;
    return { ...stored, file: blobFile(this.blobs, stored.digest) };
  }

  /** Returns a text that changes with each push of a tag, or undefined if the tag is absent. */
  async latestPush(repository: string, tag: string): Promise<string | undefined> {
    const content = await this.find({ repository, kind: 'manifests', reference: tag });
    return content?.pushId ?? content?.digest;
  }

  /** Stores a manifest whose parts have all been pushed. Returns its digest. */
  async putManifest(repository: string, reference: string, bytes: Buffer, contentType?: string): Promise<string> {
    const [manifest, digest] = [parseOciManifest(bytes.toString()), digestOf(bytes)];
    if (manifest === undefined)
      throw new RegistryError(400, 'MANIFEST_INVALID', 'the body is not a manifest or an index');
    if (!isTag(reference) && reference !== digest)
      throw new RegistryError(
        400,
        'DIGEST_INVALID',
        `the reference is neither a tag nor the manifest's digest ${digest}`,
      );
    const missing = childrenOf(manifest).find((part) => part.urls === undefined && !this.hasBlob(part.digest));
    if (missing !== undefined)
      throw new RegistryError(400, 'MANIFEST_BLOB_UNKNOWN', `${missing.digest} has not been pushed`);
    await writeBlob(this.blobs, [bytes]);
    await mkdir(this.#file(repository), { recursive: true });
    const mediaType = /^application\/vnd\.[\w.+-]+/.exec(contentType ?? '')?.[0] ?? mediaTypeOf(manifest);
    for (const name of new Set([digest, reference]))
      await replaceFile(this.#file(repository, name), JSON.stringify({ digest, mediaType, pushId: randomUUID() }));
    return digest;
  }

  /** Removes a tag, or a digest with its tags. The blobs stay. */
  async deleteManifest(repository: string, reference: string): Promise<void> {
    for (const tag of isDigest(reference) ? await this.tags(repository) : [])
      if ((await this.find({ repository, kind: 'manifests', reference: tag }))?.digest === reference)
        await rm(this.#file(repository, tag), { force: true });
    await rm(this.#file(repository, reference), { force: true });
  }

  async tags(repository: string): Promise<readonly string[]> {
    return (await readdir(this.#file(repository)).catch(() => [])).filter(isTag).sort();
  }

  /** Returns the content of each tag's file, by REPOSITORY:TAG. */
  async readTags(): Promise<Readonly<Record<string, string>>> {
    const tags: Record<string, string> = {};
    for (const repository of await this.repositories()) {
      for (const tag of await this.tags(repository)) {
        tags[`${repository}:${tag}`] = await readFile(this.#file(repository, tag), 'utf8');
      }
    }
    return tags;
  }

  /** Returns to the result of `readTags`. The blobs of those tags still exist, because none is ever removed. */
  async restoreTags(saved: Readonly<Record<string, string>>, { keepsNewTags = false } = {}): Promise<void> {
    const current = await this.readTags();
    for (const name of Object.keys(keepsNewTags ? saved : { ...current, ...saved })) {
      const [repository = '', tag] = name.split(':');
      const text = saved[name];
      if (text === undefined) await rm(this.#file(repository, tag));
      else if (text !== current[name]) await replaceFile(this.#file(repository, tag), text);
    }
  }

  async repositories(): Promise<readonly string[]> {
    return (await readdir(this.#repositories).catch(() => [])).map((name) => name.replaceAll('+', '/')).sort();
  }
}
