import type { Step } from './markdown.ts';

/** What a reader does for an exercise beyond typing its commands, and what must come of them. */
export interface Adaptation {
  /** Selects the exercises, by their title. */
  readonly title: RegExp;
  /** Commands that create what the exercise assumes to exist. */
  readonly setup?: string;
  /** Replaces placeholders, such as another cluster's pod names, in commands. */
  readonly replace?: readonly (readonly [RegExp | string, string])[];
  /** The change to make in the editor, where the exercise describes it in words. */
  readonly edit?: readonly [RegExp | string, string];
  /** The file in which to save a manifest that the exercise shows without an editor command. */
  readonly file?: string;
  /** Errors that the exercise provokes, or that a real cluster reports too. */
  readonly errors?: RegExp;
  /** Must match the exercise's output. */
  readonly output?: RegExp;
  /** Whether a command is meant to run in a second terminal, and to keep running. */
  readonly inBackground?: boolean;
}

export interface Exercise {
  readonly title: string;
  readonly steps: readonly Step[];
}

export interface Suite {
  readonly name: string;
  /** The share of exercises that must pass. */
  readonly target: number;
  /** Returns the exercises in groups. Each group runs in order on its own cluster. */
  load(directory: string): readonly (readonly Exercise[])[];
  readonly adaptations: readonly Adaptation[];
}
