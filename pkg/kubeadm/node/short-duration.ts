import { humanDuration } from '../../api/meta/time.ts';

/** Formats a duration in its largest unit only: 23h, 364d, 9y. */
export function shortDuration(ms: number): string {
  const seconds = Math.trunc(ms / 1000);
  if (seconds < 60) return humanDuration(ms);
  if (seconds < 3600) return `${Math.trunc(seconds / 60)}m`;
  if (seconds < 86_400) return `${Math.trunc(seconds / 3600)}h`;
  return seconds < 365 * 86_400 ? `${Math.trunc(seconds / 86_400)}d` : `${Math.trunc(seconds / 365 / 86_400)}y`;
}
