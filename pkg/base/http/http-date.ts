import { SystemClock } from '../clock.ts';

/** The Date header uses real time even under a VirtualClock, because clients compare it with their own clock. */
const clock = new SystemClock();
let second = 0;
let text = '';

/**
 * Returns the current time for the Date header. If Node adds the header itself, it caches the value with a timer that
 * wakes an idle server.
 */
export function httpDate(): string {
  const now = Math.floor(clock.nowMs() / 1000);
  if (now !== second) {
    second = now;
    text = new Date(now * 1000).toUTCString();
  }
  return text;
}

/** Returns a future time, for the Expires header. */
export function httpDateAfter(ms: number): string {
  return new Date(clock.nowMs() + ms).toUTCString();
}
