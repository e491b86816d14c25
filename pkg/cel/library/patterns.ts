import type { RE2JS } from 're2js';
import { spend } from '../../base/work.ts';
import { compilePattern, spendOnMatch } from '../safe-pattern.ts';
import { Failure, type Outcome } from '../values.ts';

/** Compiles a pattern, and counts the work of matching `text` with it. */
export function patternProgram(pattern: string, text = ''): RE2JS | Failure {
  const program = compilePattern(pattern);
  if (program instanceof Error) return new Failure(program.message);
  spendOnMatch(program, text);
  return program;
}

export function matchesPattern(text: string, pattern: string): Outcome {
  const program = patternProgram(pattern, text);
  return program instanceof Failure ? program : program.matcher(text).find();
}

/** Returns the first match; an empty string when there is none. */
export function findPattern(text: string, pattern: string): Outcome {
  const program = patternProgram(pattern, text);
  if (program instanceof Failure) return program;
  const matcher = program.matcher(text);
  return matcher.find() ? (matcher.group() ?? '') : '';
}

/** Returns up to `limit` matches from the left; all of them when `limit` is negative. */
export function findAllPattern(text: string, pattern: string, limit: number): string[] | Failure {
  const program = patternProgram(pattern, text);
  if (program instanceof Failure) return program;
  const found: string[] = [];
  const matcher = program.matcher(text);
  let end = -1;
  while ((limit < 0 || found.length < limit) && matcher.find()) {
    // Each search can read the rest of the text.
    spend(10 + text.length / 256);
    // Go skips an empty match right after another match.
    if (matcher.end() !== end) found.push(matcher.group() ?? '');
    end = matcher.end();
  }
  return found;
}
