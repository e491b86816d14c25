import { matchesLabels, requirementsOfMap } from '../../../api/selectors/label-selector.ts';
import { partsOf, type Change, type ObjectId } from '../../history/change.ts';
import type { LogLine } from './log-buffer.ts';
import type { Workload } from '../../diagnosis/model/workloads.ts';

export interface LogFilter {
  /** A case-insensitive substring. */
  readonly text: string;
  /** Undefined matches every pod. */
  readonly pod: ObjectId | undefined;
  readonly container: string | undefined;
}

export function filterLines(lines: readonly LogLine[], { text, pod, container }: LogFilter): readonly LogLine[] {
  const wanted = text.toLowerCase();
  return lines.filter(
    ({ source, text: own }) =>
      (pod === undefined || source.pod === pod) &&
      (container === undefined || source.container === container) &&
      (wanted === '' || own.toLowerCase().includes(wanted)),
  );
}

export interface ShownLines {
  /** The last lines before the cursor. */
  readonly lines: readonly LogLine[];
  /** The total number of lines before the cursor. */
  readonly count: number;
}

/** Returns the last `linesMax` lines at or before `until`. The lines must be sorted by time. */
export function linesUntil(lines: readonly LogLine[], until: number, linesMax: number): ShownLines {
  let [low, high] = [0, lines.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((lines[middle] as LogLine).at > until) high = middle;
    else low = middle + 1;
  }
  return { lines: lines.slice(Math.max(0, low - linesMax), low), count: low };
}

/** Splits a text so that the parts at odd indexes are the matches. */
export function splitAtMatches(text: string, wanted: string): readonly string[] {
  if (wanted === '') return [text];
  const pieces: string[] = [];
  const [lower, part] = [text.toLowerCase(), wanted.toLowerCase()];
  // Lowercasing changes the length of a few characters. Highlight nothing rather than the wrong range.
  if (lower.length !== text.length) return [text];
  let from = 0;
  for (let at = lower.indexOf(part); at >= 0; at = lower.indexOf(part, from)) {
    pieces.push(text.slice(from, at), text.slice(at, at + part.length));
    from = at + part.length;
  }
  return [...pieces, text.slice(from)];
}

/** ANSI escape sequences, such as colors. */
// eslint-disable-next-line no-control-regex -- they begin with the control character ESC
const terminalCodes = /\u001b(?:\[[0-9;?]*[ -/]*[@-~]|\][^\u0007\u001b]*(?:\u0007|\u001b\\))/g;

export const stripAnsi = (text: string): string => text.replace(terminalCodes, '');

/** Returns the deletions of a workload's pods that are in the history. */
export function deletedPods({ labels, namespace }: Workload, changes: readonly Change[]): readonly Change[] {
  const { 'pod-template-hash': _, ...own } = labels;
  if (Object.keys(own).length === 0) return [];
  const wanted = requirementsOfMap(own);
  return changes.filter(
    ({ id, verb, before }) =>
      verb === 'delete' &&
      id.startsWith('pods/') &&
      partsOf(id).namespace === namespace &&
      matchesLabels(wanted, before?.metadata.labels ?? {}),
  );
}

/** Returns the lines with which a container starts again. `kubectl logs` shows only the last run. */
export function firstLinesOfRestarts(lines: readonly LogLine[]): ReadonlySet<LogLine> {
  const containers = new Set<string>();
  const runs = new Set<string>();
  const firstLines = new Set<LogLine>();
  for (const line of lines) {
    const { id, pod, container } = line.source;
    if (runs.has(id)) continue;
    runs.add(id);
    if (containers.has(`${pod} ${container}`)) firstLines.add(line);
    containers.add(`${pod} ${container}`);
  }
  return firstLines;
}
