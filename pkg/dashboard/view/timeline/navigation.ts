import { isBookkeeping } from '../../model/describe.ts';
import type { Page } from '../store.ts';

/** The part of time that the timeline shows: so long a stretch, which ends at `to`, or follows now. */
const range = { sizeMs: 120_000, to: undefined as number | undefined };

/** The shortest stretch that can be shown. */
const shortestMs = 300;

/** What stands left of the first change, or of a cursor that the stretch had to follow. */
const margin = 0.05;

/**
 * While the stretch follows now, its end moves so many times over its length, and not with each picture: all that stands in
 * it would have to be drawn again.
 */
const endsMax = 500;

/** The stretch of time that is shown. It moves when the cursor leaves it, and is not longer than what the page knows. */
export function shownRange(page: Page): readonly [number, number] {
  const stepMs = Math.max(1, range.sizeMs / endsMax);
  const now = Math.ceil(page.source.now() / stepMs) * stepMs;
  const cursor = page.choice.time ?? now;
  const first = page.history.changes.find(({ at }) => at > 0)?.at ?? now - range.sizeMs;
  const size = Math.min(range.sizeMs, (now - first) * (1 + margin) + shortestMs);
  const end = Math.min(now, range.to ?? now);
  if (cursor > end) range.to = cursor >= now ? undefined : cursor + size * margin;
  else if (cursor < end - size) range.to = cursor + size * (1 - margin);
  const to = Math.min(now, range.to ?? now);
  return [to - size, to];
}

/** Shows less or more time around a moment, by default the cursor's. */
export function zoom(page: Page, factor: number, around = page.moment().time): void {
  const [from, to] = shownRange(page);
  const size = Math.max(shortestMs, (to - from) * factor);
  const share = (around - from) / (to - from);
  const end = around + (1 - share) * size;
  range.sizeMs = size;
  range.to = end >= page.source.now() - 1000 ? undefined : end;
  page.changed();
}

export function seek(page: Page, time: number): void {
  const near = page.source.now() - time < 250;
  page.choose({ time: near ? undefined : time });
}

/** To the next or previous change that is more than a count. */
export function stepBy(page: Page, direction: 1 | -1): void {
  const { changes } = page.history;
  let place = page.moment().count - 1 + direction;
  for (let at = changes[place]; at !== undefined && isBookkeeping(at); at = changes[place]) place += direction;
  const change = changes[place];
  page.choose({ time: change?.at ?? (direction > 0 ? undefined : changes[0]?.at), playing: false });
}

/** Where nothing changes, time passes this much faster. */
const idleSpeed = 8;

export function togglePlay(page: Page): void {
  const playing = !page.choice.playing;
  const time = page.choice.time ?? page.history.changes[0]?.at;
  page.choose({ playing, time });
  let last = performance.now();
  const frame = (at: number): void => {
    if (!page.choice.playing || page.choice.time === undefined) return;
    const next = page.history.changes[page.history.countAt(page.choice.time)];
    const idle = next === undefined || next.at - page.choice.time > 350;
    seek(page, page.choice.time + Math.min(100, at - last) * (idle ? idleSpeed : 1));
    last = at;
    if (page.choice.time === undefined) page.choose({ playing: false });
    else requestAnimationFrame(frame);
  };
  if (playing) requestAnimationFrame(frame);
}
