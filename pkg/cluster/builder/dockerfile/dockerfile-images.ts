/** Finds the images that a Dockerfile refers to, and replaces them. */
import { fullImageName } from '../../images/oci/layout-index.ts';

/** Splits a Dockerfile into instructions, comments and the bodies of here-documents. Joining them gives the text back. */
function* splitDockerfile(dockerfile: string): Generator<{ readonly keyword?: string; readonly text: string }> {
  const lines = dockerfile.split(/(?<=\n)/);
  const isIgnored = (line: string): boolean => /^\s*(#|$)/.test(line);
  const takeThrough = (isLast: (line: string) => boolean): string => {
    const last = lines.findIndex(isLast);
    return lines.splice(0, last < 0 ? lines.length : last + 1).join('');
  };
  while (lines[0] !== undefined) {
    if (isIgnored(lines[0])) {
      yield { text: takeThrough(isIgnored) };
      continue;
    }
    const text = takeThrough((line) => !isIgnored(line) && !/\\\s*$/.test(line));
    yield {
      keyword: text
        .trim()
        .replace(/\s[^]*/, '')
        .toUpperCase(),
      text,
    };
    for (const [, delimiter] of text.matchAll(/\s\d?<<-?["']?([A-Za-z_][\w.-]*)/g)) {
      const isDelimiter = (line: string): boolean => line.trim() === delimiter;
      if (lines.some(isDelimiter)) yield { text: takeThrough(isDelimiter) };
    }
  }
}

/** Expands $NAME, ${NAME} and ${NAME:-DEFAULT}. Other forms and unknown variables stay, for the builder to expand. */
function expandArguments(word: string, values: ReadonlyMap<string, string>): string {
  const expand = (text: string, plain: string | undefined, braced: string, fallback: string | undefined): string => {
    const value = values.get(plain ?? braced);
    if (value === undefined) return text;
    return value === '' && fallback !== undefined ? fallback : value;
  };
  return word.replace(/["']/g, '').replace(/\$(?:(\w+)|\{(\w+)(?::-([^}$]*))?\})/g, expand);
}

/** The builder sets these by itself. */
const isPlatformArgument = (name: string): boolean => /^(BUILD|TARGET)(PLATFORM|OS|ARCH|VARIANT)$/.test(name);

/**
 * Calls `replace` with the full name of each image in FROM, COPY --from and RUN --mount, and returns the Dockerfile with
 * the results. An image stays if the result is undefined.
 */
export function replaceDockerfileImages(
  dockerfile: string,
  buildArgs: Readonly<Record<string, string>>,
  replace: (name: string) => string | undefined,
): string {
  const globalArguments = new Map<string, string>();
  const stages = new Set(['scratch']);
  let stageCount = 0;
  const replaceWord = (word: string): string => {
    const reference = expandArguments(word, globalArguments);
    const isStage = stages.has(reference.toLowerCase()) || /^\d+$/.test(reference);
    const name = isStage ? undefined : fullImageName(reference);
    return (name && replace(name)) ?? word;
  };
  const parts = [...splitDockerfile(dockerfile)].map(({ keyword, text }) => {
    if (keyword === 'ARG' && stageCount === 0) {
      for (const [, name = '', fallback = ''] of text.trim().matchAll(/\s(\w+)(?:=(\S*))?/g)) {
        if (isPlatformArgument(name)) continue;
        globalArguments.set(name, buildArgs[name] ?? expandArguments(fallback, globalArguments));
      }
    }
    if (keyword === 'COPY' || keyword === 'RUN') {
      const replaceInFlags = (flags: string): string => flags.replace(/(?<=\bfrom=)[^\s,\\]+/g, replaceWord);
      return text.replace(/^\s*\w+([\s\\]+--\S+)+/, replaceInFlags);
    }
    if (keyword !== 'FROM') return text;
    const replaced = text.replace(/(?<=^\s*FROM(?:[\s\\]+--\S+)*[\s\\]+)[^\s\\-][^\s\\]*/i, replaceWord);
    const stage = /\sAS[\s\\]+([\w.-]+)/i.exec(text)?.[1];
    if (stage !== undefined) stages.add(stage.toLowerCase());
    stageCount++;
    return replaced;
  });
  return parts.join('');
}

/** Returns the full names of the images that a Dockerfile refers to. */
export function dockerfileImages(dockerfile: string, buildArgs: Readonly<Record<string, string>>): readonly string[] {
  const names = new Set<string>();
  replaceDockerfileImages(dockerfile, buildArgs, (name) => void names.add(name));
  return [...names];
}
