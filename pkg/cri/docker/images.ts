import type Docker from 'dockerode';
import type { ImageInspectInfo } from 'dockerode';
import { normalizeImage } from '../client/image-name.ts';
import type {
  AuthConfig,
  FilesystemUsage,
  Image,
  ImageFsInfoResponse,
  ImageStatusResponse,
  PullImageRequest,
} from '../../generated/grpc/cri.ts';
import type { Clock } from '../../base/clock.ts';
import { statfs } from 'node:fs/promises';
import { PullProgress, type LayerLine } from './pull-progress.ts';
import { recordLabel } from './record.ts';
import { ifFound, isRuntimeError, RuntimeError, runtimeError } from './runtime-error.ts';

/** Measuring is slow, because it walks all layers. */
const usageAgeMsMax = 60_000;
const noTag = '<none>';

interface PullLine extends LayerLine {
  /** Newer engines omit the deprecated `error` field. */
  readonly errorDetail?: { readonly message?: string };
  readonly error?: string;
}

/** Since API version 1.53, the engine omits the second field. */
interface DiskUsage {
  readonly ImageUsage?: { readonly TotalSize?: number };
  readonly LayersSize?: number;
}

/** The engine's images, under the full names that Kubernetes uses. */
export class Images {
  readonly #docker: Docker;
  readonly #clock: Clock;
  readonly #pulls = new Map<string, PullProgress>();
  #usage: { readonly atMs: number; readonly usage: FilesystemUsage } | undefined;
  /** Used for every image. The image's registry becomes the first path component there, with __ for a colon. */
  readonly #mirror: string | undefined;
  /** Images that are missing from the mirror are pulled from their own registries. */
  readonly #isMirrorOptional: boolean;
  /** The sandbox image, which the kubelet must not garbage-collect. */
  readonly #pinned: string | undefined;
  constructor(docker: Docker, clock: Clock, mirror: string | undefined, pauseImage = '', isMirrorOptional = false) {
    this.#isMirrorOptional = isMirrorOptional;
    this.#mirror = mirror;
    this.#pinned = normalizeImage(pauseImage);
    this.#docker = docker;
    this.#clock = clock;
  }

  /** Finds an image by name, digest or id. */
  async find(reference: string): Promise<ImageInspectInfo | undefined> {
    const found = await this.#inspect(reference);
    // Docker cannot rename an image that it pulled from the mirror by digest.
    const full = found === undefined && reference.includes('@') ? normalizeImage(reference) : undefined;
    return full === undefined || this.#mirror === undefined ? found : this.#inspect(this.#atMirror(full));
  }

  #atMirror(full: string): string {
    return this.#mirror === undefined ? full : `${this.#mirror}/${full.replace(/^([^/]+):(\d+)\//, '$1__$2/')}`;
  }

  #inspect(reference: string): Promise<ImageInspectInfo | undefined> {
    if (reference === '') return Promise.resolve(undefined);
    return ifFound(this.#docker.getImage(reference).inspect()).catch((err: unknown) => {
      // No image can have a reference that Docker cannot parse.
      if (isRuntimeError(err, 'invalid')) return undefined;
      throw err;
    });
  }

  async ensure(reference: string): Promise<void> {
    if ((await this.find(reference)) === undefined) await this.pull({ image: { image: reference } }, undefined);
  }

  /** The first full name and the first digest of an image. */
  async names(id: string): Promise<{ readonly tag: string | undefined; readonly digest: string | undefined }> {
    const image = await this.find(id);
    return {
      tag: this.#fullNames(image?.RepoTags).at(0),
      digest: this.#fullNames(image?.RepoDigests).at(0),
    };
  }

  async list(reference: string): Promise<readonly Image[]> {
    if (reference !== '') {
      const found = await this.find(reference);
      return found === undefined ? [] : [this.#describe(found)];
    }
    try {
      return (await this.#docker.listImages()).map((row) =>
        this.#withPin({
          id: row.Id,
          repo_tags: this.#fullNames(row.RepoTags),
          repo_digests: this.#fullNames(row.RepoDigests),
          size: row.Size,
        }),
      );
    } catch (err) {
      throw runtimeError(err);
    }
  }

  /** Docker abbreviates Docker Hub's names, and has an image that it pulled by digest under the mirror's name. */
  #fullNames(names: readonly string[] | null | undefined): readonly string[] {
    const prefix = this.#mirror === undefined ? undefined : `${this.#mirror}/`;
    const original = (name: string): string =>
      prefix !== undefined && name.startsWith(prefix) && name.includes('@')
        ? name.slice(prefix.length).replace(/^([^/]+)__(\d+)\//, '$1:$2/')
        : name;
    return (names ?? [])
      .filter((name) => !name.includes(noTag))
      .flatMap((name) => normalizeImage(original(name)) ?? []);
  }

  #describe(image: ImageInspectInfo): Image {
    const [user = ''] = (image.Config.User ?? '').split(':');
    const byNumber = /^\d+$/.test(user);
    return this.#withPin({
      id: image.Id,
      repo_tags: this.#fullNames(image.RepoTags),
      repo_digests: this.#fullNames(image.RepoDigests),
      size: image.Size,
      ...(byNumber ? { uid: { value: Number(user) } } : { username: user }),
    });
  }

  #withPin(image: Image): Image {
    const names = [...(image.repo_tags ?? []), ...(image.repo_digests ?? [])];
    return this.#pinned !== undefined && names.includes(this.#pinned) ? { ...image, pinned: true } : image;
  }

  /** During a pull, `info.pull` reports its progress, whether or not an older image exists. */
  async status(reference: string, verbose: boolean): Promise<ImageStatusResponse> {
    const found = await this.find(reference);
    const pull = verbose ? this.#pulls.get(normalizeImage(reference) ?? reference) : undefined;
    return {
      ...(found === undefined ? {} : { image: this.#describe(found) }),
      info: {
        ...(pull === undefined ? {} : { pull: JSON.stringify(pull) }),
        ...(verbose && found !== undefined ? { info: JSON.stringify({ imageSpec: { config: found.Config } }) } : {}),
      },
    };
  }

  /** Returns the image's id. */
  async pull({ image, auth }: PullImageRequest, signal: AbortSignal | undefined): Promise<string> {
    const requested = image?.image ?? '';
    const full = normalizeImage(requested);
    if (full === undefined)
      throw new RuntimeError('invalid', `failed to parse image reference "${requested}": invalid reference format`);
    const source = this.#atMirror(full);
    const progress = new PullProgress();
    this.#pulls.set(full, progress);
    const download = async (fromImage: string): Promise<void> => {
      const stream = await this.#docker.createImage(auth === undefined ? {} : credentials(auth), {
        fromImage,
        ...(signal === undefined ? {} : { abortSignal: signal }),
      });
      let rest = '';
      for await (const chunk of stream) {
        const lines = (rest + String(chunk)).split('\n');
        rest = lines.pop() ?? '';
        for (const line of lines) if (line.trim() !== '') take(JSON.parse(line) as PullLine, progress, requested);
      }
      if (fromImage !== full) await this.#rename(fromImage, full);
    };
    try {
      if (source !== full && this.#isMirrorOptional) await mirrorThenRegistry(download, source, full);
      else await download(source);
    } catch (err) {
      const cause = runtimeError(err);
      throw new RuntimeError(cause.code, `failed to pull and unpack image "${full}": ${cause.message}`, { cause });
    } finally {
      this.#pulls.delete(full);
      this.#usage = undefined;
    }
    const found = await this.find(full);
    if (found === undefined) throw new RuntimeError('notFound', `image "${full}" is gone after it was pulled`);
    return found.Id;
  }

  /** Tags an image from a mirror with the requested name. A digest names the same image everywhere. */
  async #rename(source: string, full: string): Promise<void> {
    if (full.includes('@')) return;
    const colon = full.lastIndexOf(':');
    await this.#docker.getImage(source).tag({ repo: full.slice(0, colon), tag: full.slice(colon + 1) });
    await this.#docker.getImage(source).remove();
  }

  /**
   * Removes an image with all its names, even if containers of terminated pods use it. Throws if an unmanaged container
   * does, because this may be the user's own Docker Engine.
   */
  async remove(reference: string): Promise<void> {
    const image = await this.find(reference);
    if (image === undefined) return;
    try {
      const rows = await this.#docker.listContainers({ all: true });
      const other = rows.find(({ ImageID, Labels }) => ImageID === image.Id && !(recordLabel in Labels));
      if (other !== undefined)
        throw new RuntimeError(
          'precondition',
          `image "${reference}" is used by the container ${other.Names[0] ?? other.Id}`,
        );
      await ifFound(this.#docker.getImage(image.Id).remove({ force: true }));
    } catch (err) {
      throw runtimeError(err);
    } finally {
      this.#usage = undefined;
    }
  }

  async filesystem(): Promise<ImageFsInfoResponse> {
    const nowMs = this.#clock.monotonicMs();
    if (this.#usage === undefined || nowMs - this.#usage.atMs > usageAgeMsMax)
      this.#usage = { atMs: nowMs, usage: await this.#measure() };
    return { image_filesystems: [this.#usage.usage], container_filesystems: [this.#usage.usage] };
  }

  async #measure(): Promise<FilesystemUsage> {
    try {
      const [{ DockerRootDir: mountpoint }, { ImageUsage: images, LayersSize: layersBytes }] = await Promise.all([
        this.#docker.info() as Promise<{ readonly DockerRootDir: string }>,
        this.#docker.df() as Promise<DiskUsage>,
      ]);
      const { files, ffree } = await statfs(mountpoint);
      return {
        timestamp: `${this.#clock.nowMs()}000000`,
        fs_id: { mountpoint },
        used_bytes: { value: images?.TotalSize ?? layersBytes ?? 0 },
        inodes_used: { value: files - ffree },
      };
    } catch (err) {
      throw runtimeError(err);
    }
  }
}

function credentials(auth: AuthConfig): object {
  const decoded = Buffer.from(auth.auth ?? '', 'base64').toString();
  const colon = decoded.indexOf(':');
  return {
    username: (auth.username ?? '') || decoded.slice(0, Math.max(colon, 0)),
    password: (auth.password ?? '') || decoded.slice(colon + 1),
    serveraddress: auth.server_address ?? '',
    identitytoken: auth.identity_token ?? '',
    registrytoken: auth.registry_token ?? '',
  };
}

function take(line: PullLine, progress: PullProgress, image: string): void {
  progress.take(line);
  const fault = line.errorDetail?.message ?? line.error;
  if (fault === undefined) return;
  const missing = /manifest unknown|not found|does not exist/i.test(fault);
  throw new RuntimeError(missing ? 'notFound' : 'failed', missing ? `${image}: not found: ${fault}` : fault);
}

/** Downloads from the mirror, or from the image's own registry if the mirror does not have it. */
async function mirrorThenRegistry(
  download: (image: string) => Promise<void>,
  mirrored: string,
  original: string,
): Promise<void> {
  try {
    await download(mirrored);
  } catch (err) {
    const atMirror = runtimeError(err);
    // Docker answers 404 only if the registry explains why an image is missing, and otherwise 500.
    const isExplained = atMirror.code === 'notFound';
    if (!isExplained && !atMirror.message.includes('manifest unknown')) throw err;
    await download(original).catch((cause: unknown) => {
      const { code, message } = runtimeError(cause);
      throw isExplained ? new RuntimeError(code, `${message}; the mirror: ${atMirror.message}`, { cause }) : cause;
    });
  }
}
