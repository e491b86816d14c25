/** Adapts a Dockerfile to the frontend that is built into Debian's BuildKit. */
import { markedCopy, parentsMarker, parseParentsCopy } from './copy-parents.ts';
import { parseDockerfile, type Instruction } from './instructions.ts';
import { withoutParentsFlag } from './onbuild-parents.ts';

/** The engine's service is the registry of Coxswain's frontend, which adds `COPY --parents` to the built-in one. */
export const frontendRegistry = 'coxswain.invalid';
export const frontendImage = `${frontendRegistry}/dockerfile:parents`;

/** As bytes, and as what decoding those as UTF-8 makes of them. */
const utf16Mark = /^(\xFF\xFE|\xFE\xFF|\uFFFD\uFFFD)/;
/** Docker's own frontend, from any mirror. */
const standardFrontend = /(^|\/)docker\/dockerfile(-upstream)?([:@]|$)/;

/** Returns undefined if the instruction stays as it is. */
function adaptInstruction({ text, start }: Instruction, escape: string): string | undefined {
  const copy = parseParentsCopy(text);
  if (copy?.keepsParents === true && /^ONBUILD/i.test(copy.command)) {
    return withoutParentsFlag(copy, escape)?.join('\n');
  }
  return copy && markedCopy(copy, start + 1);
}

/** Drops Buildah's options that relabel a mount for SELinux. Steps have no label, and need none. */
function withoutRelabeling({ text, start, end }: Instruction, lines: readonly string[]): readonly string[] {
  const [, flags = ''] = /^\s*(?:ONBUILD\s+)?RUN((?:\s+--\S+)+)/i.exec(text) ?? [];
  let source = lines.slice(start, end).join('\n');
  for (const mount of flags.match(/--mount=\S+/g) ?? []) {
    const options = mount.slice('--mount='.length).split(',');
    const supported = options.filter((option) => !/^(z|Z|relabel=\w+)$/.test(option));
    source = source.replace(mount, () => `--mount=${supported.join(',')}`);
  }
  return source.split('\n');
}

/** Returns the image of a frontend other than Docker's, if the Dockerfile names one. */
export function customFrontend(text: string): string | undefined {
  const syntax = parseDockerfile(text).directives.get('syntax')?.value;
  return syntax === undefined || standardFrontend.test(syntax) ? undefined : syntax;
}

/** A Dockerfile for a frontend other than Docker's stays as it is. */
export function adaptDockerfile(text: string): string {
  // BuildKit's error would quote bytes that gRPC cannot send, and the client would see only a reset. It quotes this.
  if (utf16Mark.test(text)) {
    return 'SAVE_THIS_FILE_AS_UTF-8_INSTEAD_OF_UTF-16';
  }
  if (customFrontend(text) !== undefined) {
    return text;
  }

  const { lines, directives, escape, instructions } = parseDockerfile(text);
  const syntax = directives.get('syntax');
  for (const instruction of instructions) {
    const { start, end } = instruction;
    lines.splice(start, end - start, ...withoutRelabeling(instruction, lines));
    const replacement = adaptInstruction(instruction, escape);
    if (replacement !== undefined) {
      lines.fill('', start, end);
      lines[start] = replacement;
    }
  }

  if (lines.some((line) => line.includes(parentsMarker))) {
    const top = lines[0]?.startsWith('#!') === true ? 1 : 0;
    lines.splice(syntax?.index ?? top, syntax === undefined ? 0 : 1, `# syntax=${frontendImage}`);
  } else if (syntax !== undefined) {
    // An empty line in its place would turn the following directives into comments.
    const lastDirective = Math.max(...[...directives.values()].map(({ index }) => index));
    lines.splice(syntax.index, 1);
    lines.splice(lastDirective, 0, '');
  }
  return lines.join('\n');
}
