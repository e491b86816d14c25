/** Adapts a Dockerfile to the frontend that is built into Debian's BuildKit. */
import { withoutParentsFlag } from './copy-parents.ts';
import { readInstructions } from './instructions.ts';

/** In UTF-8, and as the bytes of that encoding. */
const byteOrderMark = /^(\uFEFF|\xEF\xBB\xBF)/;
const directivePattern = /^[ \t]*#[ \t]*(syntax|escape|check)[ \t]*=[ \t]*(\S+)/i;
/** Docker's own frontend, from any mirror. */
const standardFrontend = /(^|\/)docker\/dockerfile(-upstream)?([:@]|$)/;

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

/** A Dockerfile for a frontend other than Docker's stays as it is, unless the cluster cannot pull that frontend. */
export function adaptDockerfile(text: string, { isOffline }: { readonly isOffline: boolean }): string {
  const lines = text.replace(byteOrderMark, '').split('\n');
  const directives = readDirectives(lines);
  const syntax = directives.get('syntax');
  if (syntax !== undefined) {
    if (!isOffline && !standardFrontend.test(syntax.value)) {
      return text;
    }
    // An empty line in its place would turn the following directives into comments.
    const lastDirective = Math.max(...[...directives.values()].map(({ index }) => index));
    lines.splice(syntax.index, 1);
    lines.splice(lastDirective, 0, '');
  }

  const escape = directives.get('escape')?.value ?? '\\';
  for (const instruction of readInstructions(lines, escape)) {
    const replacement = withoutParentsFlag(instruction.text, escape);
    if (replacement !== undefined) {
      lines.fill('', instruction.start, instruction.end);
      lines[instruction.start] = replacement.join('\n');
    }
  }
  return lines.join('\n');
}
