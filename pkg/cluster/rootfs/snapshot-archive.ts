import { ClusterError } from '../model/contracts/cluster-error.ts';
import { download } from './download.ts';
import { securitySuite, type DebianFile, type PinnedGroup } from './package-list.ts';
import type { PackageSources } from './package-sources.ts';

/**
 * For a time, the archive serves its last copy of Debian before that time. A file that was new in an index appears there
 * some hours after the index's date, and one that was about to be replaced may be gone a day later.
 */
const offsetsMs = [24 * 3_600_000, 0];

/** Returns a time in the form 20260131T120000Z. */
function timestamp(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(/[-:]|\.\d+/g, '');
}

/**
 * Debian's snapshot archive, which keeps the files that mirrors have removed. Files are requested by their dates and
 * paths, and accepted only with their pinned checksums.
 */
export class SnapshotArchive {
  readonly #group: PinnedGroup;
  readonly #sources: PackageSources;
  #failure: ClusterError | undefined;
  constructor(group: PinnedGroup, sources: PackageSources) {
    this.#group = group;
    this.#sources = sources;
  }

  /** The archive limits its request rate, and many networks block it. After a failure, it is not asked again. */
  get failure(): ClusterError | undefined {
    return this.#failure;
  }

  /** Returns false if the archive lacks the file or is unavailable. */
  async download(file: DebianFile, directory: string): Promise<boolean> {
    const { snapshot, retry } = this.#sources;
    const suite = file.suite ?? this.#group.suite;
    const publishedMs = this.#group.publishedMs[suite];
    if (snapshot === undefined || publishedMs === undefined || this.#failure !== undefined) return false;
    const archive = `${snapshot}/archive/${suite === securitySuite ? 'debian-security' : 'debian'}`;
    // The caller has another source, so a network that drops the packets should not hold it up for minutes.
    const options = { ...this.#sources, retry: { ...retry, attempts: Math.min(retry.attempts, 3) } };
    try {
      for (const offsetMs of offsetsMs) {
        if (await download(`${archive}/${timestamp(publishedMs + offsetMs)}`, file, directory, options)) return true;
      }
    } catch (err) {
      if (!(err instanceof ClusterError) || err.code === 'disk-full') throw err;
      this.#failure = err;
    }
    return false;
  }
}
