/** Finds the images that a Dockerfile refers to, and replaces them. */
import { fullImageName } from '../../images/oci/layout-index.ts';
import { parseDockerfile } from './instructions.ts';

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
  const replaceInInstruction = (text: string): string => {
    const keyword = /\S+/.exec(text)?.[0].toUpperCase();
    if (keyword === 'ARG' && stageCount === 0) {
      for (const [, name = '', fallback = ''] of text.trim().matchAll(/\s(\w+)(?:=(\S*))?/g)) {
        if (isPlatformArgument(name)) continue;
        globalArguments.set(name, buildArgs[name] ?? expandArguments(fallback, globalArguments));
      }
    }
    if (keyword === 'COPY' || keyword === 'RUN') {
      const replaceInFlags = (flags: string): string => flags.replace(/(?<=\bfrom=)[^\s,\\`]+/g, replaceWord);
      return text.replace(/^\s*\w+([\s\\`]+--\S+)+/, replaceInFlags);
    }
    if (keyword !== 'FROM') return text;
    const replaced = text.replace(/(?<=^\s*FROM(?:[\s\\`]+--\S+)*[\s\\`]+)[^\s\\`-][^\s\\`]*/i, replaceWord);
    const stage = /\sAS[\s\\`]+([\w.-]+)/i.exec(text)?.[1];
    if (stage !== undefined) stages.add(stage.toLowerCase());
    stageCount++;
    return replaced;
  };
  const { lines, instructions } = parseDockerfile(dockerfile);
  for (const { start, end } of instructions) {
    lines.splice(start, end - start, ...replaceInInstruction(lines.slice(start, end).join('\n')).split('\n'));
  }
  return lines.join('\n');
}

/** Returns the full names of the images that a Dockerfile refers to. */
export function dockerfileImages(dockerfile: string, buildArgs: Readonly<Record<string, string>>): readonly string[] {
  const names = new Set<string>();
  replaceDockerfileImages(dockerfile, buildArgs, (name) => void names.add(name));
  return [...names];
}
