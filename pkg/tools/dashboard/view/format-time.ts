import type { Text } from '../../diagnosis/model/language.ts';

/** Formats a time as `13:52:06.51` in the browser's time zone. */
export function formatTime(time: number, digits = 0): string {
  const date = new Date(time);
  const two = (value: number): string => String(value).padStart(2, '0');
  const part = digits === 0 ? '' : `.${String(date.getMilliseconds()).padStart(3, '0').slice(0, digits)}`;
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}${part}`;
}

/** Formats a duration as `0.24 ms`, `35 ms`, `1.8 s`, `5 min`, `3 h` or `2 d`. */
export function formatDuration(ms: number): Text {
  const hours = ms / 3_600_000;
  if (hours >= 48) return { en: `${Math.round(hours / 24)} d`, ko: `${Math.round(hours / 24)}일` };
  if (hours >= 2) return { en: `${Math.round(hours)} h`, ko: `${Math.round(hours)}시간` };
  if (ms >= 120_000) return { en: `${Math.round(ms / 60_000)} min`, ko: `${Math.round(ms / 60_000)}분` };
  if (ms >= 1000) {
    const seconds = (ms / 1000).toFixed(ms >= 10_000 ? 0 : 1);
    return { en: `${seconds} s`, ko: `${seconds}초` };
  }
  const text = `${ms.toFixed(ms >= 10 ? 0 : ms >= 1 ? 1 : 2)} ms`;
  return { en: text, ko: text };
}
