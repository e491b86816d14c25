import type { Change } from '../../../history/change.ts';
import { isRoutine } from '../../model/describe.ts';
import type { Store } from '../store.ts';

/** The visible time range. If `to` is undefined, it ends at the present. */
const range = { sizeMs: 120_000, to: undefined as number | undefined };

/** The range at maximum zoom. */
const shortestMs = 300;

/** The share of the range that is kept free next to the first change or the cursor. */
const margin = 0.05;

/**
 * While following the present, the range advances in this many steps per length, so that it is not redrawn on every
 * frame.
 */
const endsMax = 500;

/** Returns the visible time range. It scrolls to keep the cursor in view, and is no longer than the history. */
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

/** Scales the visible range around a time, by default the cursor's. */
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

/** Moves the cursor to the next or previous change in the selected namespace that is not routine. */
export function stepBy(store: Store, direction: 1 | -1): void {
  const { changes } = store.history;
  const isSkipped = (change: Change): boolean => isRoutine(change) || !store.concerns(change.id);
  let index = store.snapshot().count - 1 + direction;
  for (let at = changes[index]; at !== undefined && isSkipped(at); at = changes[index]) index += direction;
  const change = changes[index];
  store.update({ time: change?.at ?? (direction > 0 ? undefined : changes[0]?.at), playing: false });
}

/** The playback speed between changes. */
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
