import type { Text } from '../../diagnosis/model/language.ts';

/** A failure to start or clean up a lesson, with a message for the user. */
export class LessonError extends Error {
  /** `refused`: a request failed. `taken`: the namespace belongs to something else. `noNode`: too few nodes. */
  readonly code: 'refused' | 'taken' | 'noNode';
  readonly text: Text;

  constructor(code: LessonError['code'], text: Text) {
    super(text.en);
    this.name = 'LessonError';
    this.code = code;
    this.text = text;
  }
}
