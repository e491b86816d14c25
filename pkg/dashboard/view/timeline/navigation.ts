import { isRoutine } from '../../model/describe.ts';
import type { Store } from '../store.ts';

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
export function shownRange(store: Store): readonly [number, number] {
  const stepMs = Math.max(1, range.sizeMs / endsMax);
  const now = Math.ceil(store.source.now() / stepMs) * stepMs;
  const cursor = store.state.time ?? now;
  const first = store.history.changes.find(({ at }) => at > 0)?.at ?? now - range.sizeMs;
  const size = Math.min(range.sizeMs, (now - first) * (1 + margin) + shortestMs);
  const end = Math.min(now, range.to ?? now);
  if (cursor > end) range.to = cursor >= now ? undefined : cursor + size * margin;
  else if (cursor < end - size) range.to = cursor + size * (1 - margin);
  const to = Math.min(now, range.to ?? now);
  return [to - size, to];
}

/** Shows less or more time around a moment, by default the cursor's. */
export function zoom(store: Store, factor: number, around = store.snapshot().time): void {
  const [from, to] = shownRange(store);
  const size = Math.max(shortestMs, (to - from) * factor);
  const share = (around - from) / (to - from);
  const end = around + (1 - share) * size;
  range.sizeMs = size;
  range.to = end >= store.source.now() - 1000 ? undefined : end;
  store.redraw();
}

export function seek(store: Store, time: number): void {
  const near = store.source.now() - time < 250;
  store.update({ time: near ? undefined : time });
}

/** To the next or previous change that is more than a count. */
export function stepBy(store: Store, direction: 1 | -1): void {
  const { changes } = store.history;
  let place = store.snapshot().count - 1 + direction;
  for (let at = changes[place]; at !== undefined && isRoutine(at); at = changes[place]) place += direction;
  const change = changes[place];
  store.update({ time: change?.at ?? (direction > 0 ? undefined : changes[0]?.at), playing: false });
}

/** Where nothing changes, time passes this much faster. */
const idleSpeed = 8;

export function togglePlay(store: Store): void {
  const playing = !store.state.playing;
  const time = store.state.time ?? store.history.changes[0]?.at;
  store.update({ playing, time });
  let last = performance.now();
  const frame = (at: number): void => {
    if (!store.state.playing || store.state.time === undefined) return;
    const next = store.history.changes[store.history.countAt(store.state.time)];
    const idle = next === undefined || next.at - store.state.time > 350;
    seek(store, store.state.time + Math.min(100, at - last) * (idle ? idleSpeed : 1));
    last = at;
    if (store.state.time === undefined) store.update({ playing: false });
    else requestAnimationFrame(frame);
  };
  if (playing) requestAnimationFrame(frame);
}
