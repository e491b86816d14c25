import type { Text } from '../../diagnosis/model/language.ts';

/** Formats a time as `13:52:06.51` in the browser's time zone. */
export function formatTime(time: number, digits = 0): string {
  const date = new Date(time);
  const two = (value: number): string => String(value).padStart(2, '0');
  const part = digits === 0 ? '' : `.${String(date.getMilliseconds()).padStart(3, '0').slice(0, digits)}`;
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}${part}`;
}

/** Formats a duration as `0.24 ms`, `35 ms`, `1.8 s` or `5 min`. */
export function formatDuration(ms: number): Text {
  if (ms >= 120_000) return { en: `${Math.round(ms / 60_000)} min`, ko: `${Math.round(ms / 60_000)}분` };
  if (ms >= 1000) {
    const seconds = (ms / 1000).toFixed(ms >= 10_000 ? 0 : 1);
    return { en: `${seconds} s`, ko: `${seconds}초` };
  }
  const text = `${ms.toFixed(ms >= 10 ? 0 : ms >= 1 ? 1 : 2)} ms`;
  return { en: text, ko: text };
}
