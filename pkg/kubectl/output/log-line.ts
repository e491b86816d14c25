import { formatMicroTime } from '../../api/meta/time.ts';
import type { Terminal } from '../terminal.ts';

/** Formats a line as klog does. In the browser, returns only the message. */
export function logLine(
  { clock, processId }: Terminal,
  level: 'I' | 'W' | 'E',
  source: string,
  message: string,
): string {
  if (processId === undefined) return `${message}\n`;
  const [, month = '', day = '', time = ''] = /^\d+-(\d+)-(\d+)T([\d:.]+)/.exec(formatMicroTime(clock.nowMs())) ?? [];
  return `${level}${month}${day} ${time} ${String(processId).padStart(7)} ${source}] ${message}\n`;
}
