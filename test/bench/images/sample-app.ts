import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { dockerArchive, ociArchive } from '../../../pkg/cluster/images/oci/image-archives.ts';
import { writeBlob } from '../../../pkg/cluster/images/oci/blob-writer.ts';
import { layoutImages } from '../../../pkg/cluster/images/oci/layout-index.ts';
import { layerType, OciLayout, type StoredLayer } from '../../../pkg/cluster/images/oci/oci-layout.ts';
import { tarStream, type TarEntry } from '../../../pkg/cluster/images/oci/tar-stream.ts';

type Entries = Iterable<readonly [name: string, entry: TarEntry]>;

export const appName = 'docker.io/library/app:dev';
const changeBytes = 1_000_000;
const fileCount = 8_000;
const filesInDirectory = 20;

const file = (content: Buffer): TarEntry => ({ type: 'file', mode: 0o644, content });

function* baseEntries(megabytes: number, busybox: string): Entries {
  yield ['bin', { type: 'directory', mode: 0o755 }];
  yield ['bin/busybox', { type: 'copy', mode: 0o755, source: busybox }];
  yield ['lib', { type: 'directory', mode: 0o755 }];
  for (let index = 0; index < fileCount; index++) {
    const directory = `lib/${Math.floor(index / filesInDirectory)}`;
    if (index % filesInDirectory === 0) yield [directory, { type: 'directory', mode: 0o755 }];
    yield [`${directory}/${index}`, file(randomBytes((megabytes * 1e6) / fileCount))];
  }
}

/** An image of random, uncompressed data: a large base layer with BusyBox, and a top layer that each build changes. */
export class SampleApp {
  readonly layout: OciLayout;
  readonly archive: string;
  readonly bytes: number;
  readonly #base: StoredLayer;

  static async create(directory: string, megabytes: number, busybox: string): Promise<SampleApp> {
    const layout = new OciLayout(path.join(directory, 'app'));
    return new SampleApp(layout, await storeLayer(layout, baseEntries(megabytes, busybox)));
  }

  constructor(layout: OciLayout, base: StoredLayer) {
    this.layout = layout;
    this.archive = `${layout.directory}.tar`;
    this.bytes = (base.descriptor.size ?? 0) + changeBytes;
    this.#base = base;
  }

  /** Puts a new build into the layout. */
  async rebuild(): Promise<void> {
    const top = await storeLayer(this.layout, [['app', file(randomBytes(changeBytes))]]);
    await this.layout.addImage([appName], { Cmd: ['/bin/busybox', 'sleep', 'inf'] }, [this.#base, top]);
    await this.layout.writeIndex();
    await this.layout.pruneBlobs();
  }

  /** Writes the current build to `archive`. */
  async writeArchive(format: 'oci' | 'docker'): Promise<void> {
    const stream = format === 'oci' ? ociArchive : dockerArchive;
    await writeFile(this.archive, stream(this.layout, layoutImages(this.layout.directory)));
  }
}

export async function storeLayer(layout: OciLayout, entries: Entries): Promise<StoredLayer> {
  const blob = await writeBlob(layout.blobs, tarStream(entries));
  return { descriptor: { mediaType: layerType, ...blob }, diffId: blob.digest };
}
