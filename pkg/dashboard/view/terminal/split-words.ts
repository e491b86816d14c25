/** The words of a command line, or the reason why the terminal cannot run it. */
export type SplitLine =
  | { readonly words: readonly string[]; readonly problem?: undefined }
  | { readonly words?: undefined; readonly problem: 'open-quote' | 'operator' };

/** Splits a command line as a POSIX shell does. Pipes, redirections and command lists are not supported. */
export function splitWords(line: string): SplitLine {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (let index = 0; index < line.length; index++) {
    const character = line.charAt(index);
    // Between double quotes, a backslash stays unless it precedes one of four characters.
    if (character === '\\' && (quote === '' || (quote === '"' && /["$`\\]/.test(line.charAt(index + 1))))) {
      index += 1;
      word = (word ?? '') + line.charAt(index);
    } else if (quote !== '') {
      if (character === quote) quote = '';
      else word = (word ?? '') + character;
    } else if (character === '"' || character === "'") {
      quote = character;
      word ??= '';
    } else if (/\s/.test(character)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (character === '#' && word === undefined) break;
    else if (/[|&;<>]/.test(character)) return { problem: 'operator' };
    else word = (word ?? '') + character;
  }
  if (quote !== '') return { problem: 'open-quote' };
  return { words: word === undefined ? words : [...words, word] };
}
