/**
 * Debian compiles BuildKit's frontend without `COPY --parents`. So the flag becomes a pattern that excludes nothing, by
 * which ../frontend finds the copy after BuildKit has expanded its variables.
 */
import { attempt } from '../../../base/errors.ts';
import { quotedWords } from './instructions.ts';

export interface ParentsCopy {
  /** COPY, or ONBUILD COPY. */
  readonly command: string;
  readonly otherFlags: readonly string[];
  /** False for `--parents=false`. */
  readonly keepsParents: boolean;
  /** The sources and the destination, as they are written. */
  readonly paths: readonly string[];
  readonly isJson: boolean;
}

export const parentsMarker = 'coxswain:parents';
/** The directories of a source that come before this are not kept. */
export const pivot = '/./';

const markerFlag = new RegExp(`--exclude=${parentsMarker}:\\d+\t`);
const parentsFlag = /^--parents(=true|=false)?$/i;

/** Returns undefined for any instruction other than a COPY with that flag. */
export function parseParentsCopy(instruction: string): ParentsCopy | undefined {
  const [, command, rest = ''] = /^[ \t]*((?:ONBUILD[ \t]+)?COPY)[ \t]+(.*)$/is.exec(instruction) ?? [];
  const words = quotedWords(rest);
  const flagCount = words.findIndex((word) => !word.startsWith('--'));
  const flags = words.slice(0, flagCount);
  const parents = flags.find((flag) => parentsFlag.test(flag));
  if (command === undefined || parents === undefined) {
    return undefined;
  }
  const pathsText = words.slice(flagCount).join(' ');
  const parsed: unknown = attempt(() => JSON.parse(pathsText) as unknown);
  const isJson = Array.isArray(parsed) && parsed.every((each) => typeof each === 'string');
  return {
    command,
    otherFlags: flags.filter((flag) => flag !== parents),
    keepsParents: !/false$/i.test(parents),
    paths: isJson ? (pathsText.match(/"(?:\\.|[^"\\])*"/g) ?? []) : pathsText.split(/[ \t]+/),
    isJson,
  };
}

/**
 * The name of the step is this text with its variables expanded. Tabs keep paths with spaces apart there. The number of
 * the line keeps BuildKit from merging two copies that differ only in their pivots.
 */
export function markedCopy({ command, otherFlags, keepsParents, paths, isJson }: ParentsCopy, line: number): string {
  const pathsText = isJson ? `[\t${paths.join('\t,\t')}\t]` : paths.join('\t');
  const flag = `--exclude=${parentsMarker}:${line}\t`;
  return [command, ...otherFlags, keepsParents ? flag + pathsText : pathsText].join(' ');
}

function markedPaths(stepName: string): readonly string[] | undefined {
  const words = stepName.split(markerFlag)[1]?.split('\t');
  return words?.[0] === '[' ? words.filter((_, index) => index % 2 === 1) : words;
}

/** Returns the sources in the name of a step, other than heredocs. Returns undefined unless it is a marked copy. */
export function markedSources(stepName: string): readonly string[] | undefined {
  const sources = markedPaths(stepName)?.slice(0, -1);
  return sources?.filter((source) => !source.startsWith('<<'));
}

/** Returns the name of a step with the flag that the user has written. */
export function withoutMarker(stepName: string): string {
  const paths = markedPaths(stepName);
  return paths === undefined ? stepName : `${stepName.split(markerFlag)[0]}--parents ${paths.join(' ')}`;
}
