import { matchesLabels, requirementsOfMap } from '../../api/selectors/label-selector.ts';
import { partsOf, type Change, type ObjectId } from '../../recording/history/change.ts';
import type { LogLine } from './log-buffer.ts';
import type { Workload } from './workloads.ts';

export interface LogFilter {
  /** Part of a line, in any case. */
  readonly text: string;
  /** Undefined: all. */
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
  /** The latest before the cursor. */
  readonly lines: readonly LogLine[];
  /** How many there are before it. */
  readonly count: number;
}

/** The last `linesMax` lines until a moment. They are in the order of their times, so that most need not be looked at. */
export function linesUntil(lines: readonly LogLine[], until: number, linesMax: number): ShownLines {
  let [low, high] = [0, lines.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((lines[middle] as LogLine).at > until) high = middle;
    else low = middle + 1;
  }
  return { lines: lines.slice(Math.max(0, low - linesMax), low), count: low };
}

/** A text in pieces, every second one of them what was looked for. */
export function splitAtMatches(text: string, wanted: string): readonly string[] {
  if (wanted === '') return [text];
  const pieces: string[] = [];
  const [lower, part] = [text.toLowerCase(), wanted.toLowerCase()];
  // A few letters change their length in lower case: then nothing is marked, rather than the wrong place.
  if (lower.length !== text.length) return [text];
  let from = 0;
  for (let at = lower.indexOf(part); at >= 0; at = lower.indexOf(part, from)) {
    pieces.push(text.slice(from, at), text.slice(at, at + part.length));
    from = at + part.length;
  }
  return [...pieces, text.slice(from)];
}

/** Colours and the like, as programs write them for terminals. */
// eslint-disable-next-line no-control-regex -- they begin with the control character ESC
const terminalCodes = /\u001b(?:\[[0-9;?]*[ -/]*[@-~]|\][^\u0007\u001b]*(?:\u0007|\u001b\\))/g;

export const stripAnsi = (text: string): string => text.replace(terminalCodes, '');

/** Changes by which pods of a workload were deleted, as far as the history goes back. */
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
