import { type ImageUse, outdatedImages, removableImages } from '../../../../pkg/kubelet/images/image-gc.ts';
import { CrashBackoff } from '../../../../pkg/kubelet/pod/crash-backoff.ts';
import { comparison, type Bench } from '../comparison.ts';

interface ImageRecord {
  readonly id: string;
  readonly size?: number;
  readonly firstDetected: string;
  readonly lastUsed?: string;
  readonly pinned?: boolean;
  readonly inUse?: boolean;
}

interface Collection {
  readonly images?: readonly ImageRecord[];
  readonly now: string;
  readonly bytesToFree?: number;
  readonly minimumAgeSeconds?: number;
  readonly maximumAgeSeconds?: number;
}

function useOf({ id, size = 0, pinned = false, inUse = false, firstDetected, lastUsed }: ImageRecord): ImageUse {
  return {
    image: { id, sizeBytes: size, pinned },
    firstSeenMs: Date.parse(firstDetected),
    lastUsedMs: lastUsed === undefined ? undefined : Date.parse(lastUsed),
    inUse,
  };
}

export const comparisons: Bench['comparisons'] = {
  'restart.backoff': comparison(
    (
      {
        maxContainerRestartPeriodSeconds,
        runsForSeconds,
      }: Readonly<{
        maxContainerRestartPeriodSeconds: number;
        runsForSeconds: readonly number[];
      }>,
      out: { waitsSeconds: readonly number[] },
    ) => {
      const maxMs = maxContainerRestartPeriodSeconds * 1000;
      // The recording uses the library's default reset time. The kubelet sets its own.
      const backoff = new CrashBackoff({ maxMs, healthyMs: 2 * maxMs });
      let nowMs = 0;
      const waits = runsForSeconds.map((seconds) => {
        const endedMs = nowMs + seconds * 1000;
        const waitMs = backoff.remainingMs('c', endedMs, endedMs);
        nowMs = endedMs + waitMs;
        backoff.next('c', endedMs, nowMs);
        return waitMs / 1000;
      });
      return { waits: [waits, out.waitsSeconds] };
    },
  ),
  'image.gc': comparison((input: Collection, out: { tooOld?: readonly string[]; forSpace?: readonly string[] }) => {
    const { images = [], now, bytesToFree = 0, minimumAgeSeconds = 0, maximumAgeSeconds = 0 } = input;
    const nowMs = Date.parse(now);
    const uses = images.map(useOf);
    const maximumAgeMs = maximumAgeSeconds === 0 ? Infinity : maximumAgeSeconds * 1000;
    const old = outdatedImages(uses, nowMs, maximumAgeMs, 0).map(({ image }) => image.id);
    // Images with equal times may be removed in any order.
    const placeOf = ({ image }: ImageUse): number => (out.forSpace?.indexOf(image.id) ?? -1) >>> 0;
    const left = uses
      .filter(({ image }) => out.tooOld?.includes(image.id) !== true)
      .sort((a, b) => placeOf(a) - placeOf(b));
    const removed: string[] = [];
    let freed = 0;
    for (const { id, sizeBytes } of removableImages(left, nowMs, minimumAgeSeconds * 1000)) {
      if (freed >= bytesToFree) break;
      removed.push(id);
      freed += sizeBytes;
    }
    return { tooOld: [old.sort(), (out.tooOld ?? []).toSorted()], forSpace: [removed, out.forSpace] };
  }),
};
