import type { Text } from '../../diagnosis/model/language.ts';

/** Why a lesson could not be begun or left, for whoever learns. */
export class LessonError extends Error {
  /** `refused`: by the server. `taken`: somebody else has a namespace of this name. `noNode`: too few nodes take pods. */
  readonly code: 'refused' | 'taken' | 'noNode';
  readonly text: Text;

  constructor(code: LessonError['code'], text: Text) {
    super(text.en);
    this.name = 'LessonError';
    this.code = code;
    this.text = text;
  }
}
