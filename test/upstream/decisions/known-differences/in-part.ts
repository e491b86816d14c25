import type { Recording } from '../comparison.ts';

/** One part of a function's result that is not the recorded one. The answers are JSON. */
export interface DifferingPart {
  readonly recording: Recording;
  readonly part: string;
  readonly upstream: string;
  readonly ours: string;
}

/** Returns a predicate for one part of a function's result. `explains` gets both answers, decoded. */
export function inPart(
  fn: string,
  part: string,
  explains: (upstream: unknown, ours: unknown, recording: Recording) => boolean,
): (differing: DifferingPart) => boolean {
  return (differing) =>
    differing.recording.fn === fn &&
    differing.part === part &&
    explains(JSON.parse(differing.upstream), JSON.parse(differing.ours), differing.recording);
}

/** Decodes a result of `sorted`. Returns undefined for anything else. */
export function sortedItems<Item>(answer: unknown): readonly Item[] | undefined {
  if (answer === null) return [];
  return Array.isArray(answer) ? answer.map((text: string) => JSON.parse(text) as Item) : undefined;
}
