export interface Instruction {
  /** Its lines, joined, and without the comments between them. */
  readonly text: string;
  /** The index of its first line. */
  readonly start: number;
  /** The index after its last line. Its heredocs come after that. */
  readonly end: number;
}

/** In UTF-8, and as the bytes of that encoding. */
const byteOrderMark = /^(\uFEFF|\xEF\xBB\xBF)/;
const directivePattern = /^[ \t]*#[ \t]*(syntax|escape|check)[ \t]*=[ \t]*(\S+)/i;

interface Directive {
  readonly index: number;
  readonly value: string;
}

/** Directives end at the first line that is anything else. */
function readDirectives(lines: readonly string[]): ReadonlyMap<string, Directive> {
  const directives = new Map<string, Directive>();
  for (const [index, line] of lines.entries()) {
    const [, name, value] = directivePattern.exec(line) ?? [];
    if (name !== undefined && value !== undefined) {
      directives.set(name.toLowerCase(), { index, value });
    } else if (index > 0 || !line.startsWith('#!')) {
      break;
    }
  }
  return directives;
}

const isBlankOrComment = (line: string): boolean => /^[ \t\r]*(#|$)/.test(line);

/** Splits at the spaces that are outside of quotes. The words keep their quotes. */
export function quotedWords(text: string): readonly string[] {
  return text.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^ \t])+/g) ?? [];
}

/** Returns for each heredoc of an instruction whether a line ends it. */
function heredocEnds(text: string): readonly ((line: string) => boolean)[] {
  if (!/^[ \t]*(ONBUILD[ \t]+)?(RUN|COPY|ADD)[ \t]/i.test(text)) {
    return [];
  }
  return quotedWords(text.replace(/(<<-?)[ \t]+/g, '$1')).flatMap((word) => {
    const [, dash, quotedName] = /^\d*<<(-?)([^<]+)$/.exec(word) ?? [];
    const name = quotedName?.replace(/["'\\]/g, '');
    const padding = dash === '-' ? /^\t+|\r$/g : /\r$/;
    return name === undefined ? [] : [(line: string): boolean => line.replace(padding, '') === name];
  });
}

/** Finds the instructions of a Dockerfile. `escape` is the character that continues a line. */
function readInstructions(lines: readonly string[], escape: string): readonly Instruction[] {
  const instructions: Instruction[] = [];
  let openHeredocs: ReturnType<typeof heredocEnds> = [];
  let start: number | undefined;
  let text = '';
  for (const [index, line] of lines.entries()) {
    const [endsHeredoc, ...laterHeredocs] = openHeredocs;
    if (endsHeredoc !== undefined) {
      openHeredocs = endsHeredoc(line) ? laterHeredocs : openHeredocs;
      continue;
    }
    if (isBlankOrComment(line)) {
      continue;
    }
    start ??= index;
    const trimmed = line.replace(/[ \t\r]+$/, '');
    if (trimmed.endsWith(escape) && !trimmed.endsWith(escape + escape)) {
      text += trimmed.slice(0, -1);
      continue;
    }
    text += trimmed;
    instructions.push({ text, start, end: index + 1 });
    // Without an end, it is the shift operator of a shell.
    openHeredocs = heredocEnds(text).filter((isEnd) => lines.slice(index + 1).some(isEnd));
    start = undefined;
    text = '';
  }
  return instructions;
}

interface Dockerfile {
  /** They lack the byte-order mark. */
  readonly lines: string[];
  readonly directives: ReadonlyMap<string, Directive>;
  readonly escape: string;
  readonly instructions: readonly Instruction[];
}

export function parseDockerfile(text: string): Dockerfile {
  const lines = text.replace(byteOrderMark, '').split('\n');
  const directives = readDirectives(lines);
  const escape = directives.get('escape')?.value ?? '\\';
  return { lines, directives, escape, instructions: readInstructions(lines, escape) };
}
