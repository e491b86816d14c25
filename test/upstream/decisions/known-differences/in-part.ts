import type { Recording } from '../comparison.ts';

/** One part of a function's result that is not the recorded one. */
export interface DifferingPart {
  readonly recording: Recording;
  readonly part: string;
}

/** Returns a predicate for one part of a function's result, in the recordings that `when` selects. */
export function inPart(
  fn: string,
  part: string,
  when: (recording: Recording) => boolean,
): (differing: DifferingPart) => boolean {
  return (differing) => differing.recording.fn === fn && differing.part === part && when(differing.recording);
}
