import { untranslated } from '../../diagnosis/model/language.ts';
import { LessonError } from './lesson-error.ts';

export interface KubectlResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Runs kubectl with the user's permissions. `input` is what `-f -` reads. */
export type Kubectl = (args: readonly string[], input?: string) => Promise<KubectlResult>;

/** Returns a command's output. If the command fails, throws LessonError with its error message. */
export async function runOrThrow(kubectl: Kubectl, args: readonly string[], input?: string): Promise<string> {
  const { code, out, err } = await kubectl(args, input);
  if (code !== 0) throw new LessonError('refused', untranslated(err.trim()));
  return out;
}
