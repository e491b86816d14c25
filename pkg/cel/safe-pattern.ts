import { RE2JS } from 're2js';
import { BoundedCache } from '../base/collections/bounded-cache.ts';
import { spend } from '../base/work.ts';

/**
 * Regular expressions of users, in schemas and in CEL. They never become a JavaScript RegExp, whose matching can take
 * time exponential in the length of the text.
 */

/** The limit of a pattern's size with its repetitions written out: `[a-z]{1,253}` has about 500 instructions. */
export const patternInstructionsMax = 20_000;
/** The limit of the compiled patterns that are kept. The oldest are evicted. */
export const patternCacheBytesMax = 32 * 1024 * 1024;
const bytesPerInstruction = 200;
const bytesPerPattern = 4096;

const compiled = new BoundedCache<string, RE2JS | Error>(2000, patternCacheBytesMax);

/** Returns an upper bound of the instructions that the pattern compiles to, without compiling it. */
function instructionsOf(pattern: string): number {
  const outer: number[] = [];
  let [sum, last] = [0, 0];
  const token =
    /\\Q.*?(?:\\E|$)|\\[pPx]\{[^}]{0,40}\}|\\.|\[\^?\]?(?:\[:\^?\w{1,8}:\]|\\.|[^\]])*\]?|\{(\d{1,4})(?:,(\d{0,4}))?\}|./gsy;
  for (const [text, min, max] of pattern.matchAll(token)) {
    if (text === '(') {
      outer.push(sum);
      [sum, last] = [0, 0];
    } else if (text === ')') [sum, last] = [(outer.pop() ?? 0) + sum + 2, sum + 2];
    else if (min !== undefined) {
      const repeated = (last + 1) * Math.max(Number(min), Number(max ?? 0), 1);
      [sum, last] = [sum + repeated - last, repeated];
    } else {
      last = text.startsWith('\\Q') ? text.length : 1;
      // A Unicode class is a table of hundreds of ranges.
      sum += last + text.length / 8 + 100 * (text.split(/\\p/i).length - 1);
    }
  }
  return outer.reduce((all, part) => all + part, sum);
}

/** Returns the linear-time automaton of a pattern, or why there is none. */
export function compilePattern(pattern: string): RE2JS | Error {
  const known = compiled.get(pattern);
  if (known !== undefined) return known;
  const size = pattern.length > patternInstructionsMax ? Infinity : instructionsOf(pattern);
  // RE2 rejects repetitions that multiply to more than 1000 by itself, before it writes them out, and with its own message.
  if (size > patternInstructionsMax && !/^.{0,40}$/s.test(pattern))
    return new Error('error parsing regexp: expression too large');
  const instructions = Math.min(size, patternInstructionsMax);
  spend(500 + 30 * instructions);
  let result: RE2JS | Error;
  try {
    result = RE2JS.compile(pattern);
  } catch (err) {
    result = err instanceof Error ? err : new Error('error parsing regexp');
  }
  compiled.set(pattern, result, bytesPerPattern + bytesPerInstruction * instructions);
  return result;
}

/**
 * Counts the work of matching the text, before it is done. Match with `matcher`: `test` builds a deterministic automaton,
 * which keeps megabytes of states and can take microseconds for each character.
 */
export function spendOnMatch(program: RE2JS, text: string): void {
  spend(5 + (text.length * (4 + Math.min(program.programSize(), 2 * text.length))) / 6);
}
