import { untranslated } from '../../diagnosis/model/language.ts';
import { LessonError } from './lesson-error.ts';

export interface Answer {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Runs kubectl with the rights of whoever learns. `input` is what `-f -` reads. */
export type Kubectl = (words: readonly string[], input?: string) => Promise<Answer>;

/** The output of a command that has to work. Throws LessonError with the server's own words. */
export async function ask(kubectl: Kubectl, words: readonly string[], input?: string): Promise<string> {
  const { code, out, err } = await kubectl(words, input);
  if (code !== 0) throw new LessonError('refused', untranslated(err.trim()));
  return out;
}
