/** The words of a small command: its options, with their values, and the rest. */
export interface Options {
  readonly has: (...names: readonly string[]) => boolean;
  readonly value: (...names: readonly string[]) => string | undefined;
  readonly all: (name: string) => readonly string[];
  readonly rest: readonly string[];
}

/** Reads options; those in `withValue` take the rest of their word, or the next one. */
export function parseOptions(argv: readonly string[], withValue: readonly string[] = []): Options {
  const found: (readonly [string, string])[] = [];
  const rest: string[] = [];
  for (let at = 0; at < argv.length; at++) {
    const word = argv[at] as string;
    if (word === '--') {
      rest.push(...argv.slice(at + 1));
      break;
    }
    if (word.startsWith('--')) {
      const [name = '', value] = word.slice(2).split(/=(.*)/s);
      found.push([name, value ?? (withValue.includes(name) ? (argv[++at] ?? '') : '')]);
    } else if (word.startsWith('-') && word !== '-') {
      for (let letter = 1; letter < word.length; letter++) {
        const name = word[letter] as string;
        if (!withValue.includes(name)) {
          found.push([name, '']);
          continue;
        }
        found.push([name, letter + 1 < word.length ? word.slice(letter + 1) : (argv[++at] ?? '')]);
        break;
      }
    } else rest.push(word);
  }
  return {
    has: (...names) => found.some(([name]) => names.includes(name)),
    value: (...names) => found.findLast(([name]) => names.includes(name))?.[1],
    all: (name) => found.filter(([one]) => one === name).map(([, value]) => value),
    rest,
  };
}
