import { parseDurationMs } from '../../../base/duration.ts';
import { zonesOf } from '../names.ts';
import type { Line } from './blocks.ts';
import { CorefileError, type FilePosition } from './corefile-error.ts';

/**
 * Functions that read the arguments of a plugin or an option. Each throws a CorefileError that shows the expected form.
 */

export function noArguments(line: Line): void {
  if (line.args.length > 0)
    throw new CorefileError(line, `${line.name} takes no arguments; remove "${line.args.join(' ')}"`);
}

export function noLines(line: Line): void {
  const [first] = line.lines;
  if (first !== undefined) throw unknownOption(first, line.name, []);
}

/**
 * Returns the arguments. Throws unless there are between `min` and `max` of them; `form` shows the expected line in the
 * message.
 */
export function argumentsOf(line: Line, min: number, max: number, form: string): readonly string[] {
  if (line.args.length < min || line.args.length > max)
    throw new CorefileError(line, `"${[line.name, ...line.args].join(' ')}" should read "${form}"`);
  return line.args;
}

export function durationArgument(place: FilePosition, text: string): number {
  try {
    const ms = parseDurationMs(text);
    if (ms >= 0) return ms;
  } catch {
    /* reported below, with the position */
  }
  throw new CorefileError(place, `"${text}" is not a duration; use a value such as 5s or 1m30s`);
}

export function numberArgument(place: FilePosition, text: string, min: number, max: number): number {
  const value = /^\d{1,15}$/.test(text) ? Number(text) : NaN;
  if (value >= min && value <= max) return value;
  throw new CorefileError(place, `"${text}" is not an integer from ${min} to ${max}`);
}

/**
 * Returns the zones named by the arguments, which may be domain names or address ranges; `otherwise` when there are
 * none.
 */
export function zoneList(
  place: FilePosition,
  words: readonly string[],
  otherwise: readonly string[],
): readonly string[] {
  if (words.length === 0) return otherwise;
  return words.flatMap((word) => {
    const zones = zonesOf(word);
    if (zones === undefined)
      throw new CorefileError(place, `"${word}" is not a domain name or a CIDR such as 10.0.0.0/16`);
    return zones;
  });
}

export function unknownOption(line: Line, plugin: string, known: readonly string[]): CorefileError {
  const rest = known.length === 0 ? 'it has no options' : `supported options: ${known.join(', ')}`;
  return new CorefileError(line, `unsupported option "${line.name}" of the plugin ${plugin}: ${rest}; remove the line`);
}

/** Reads each option in a plugin's braces with the function registered for its name. */
export function readBlockOptions(line: Line, readers: Readonly<Record<string, (option: Line) => void>>): void {
  for (const option of line.lines) {
    const read = Object.hasOwn(readers, option.name) ? readers[option.name] : undefined;
    if (read === undefined) throw unknownOption(option, line.name, Object.keys(readers));
    if (option.lines.length > 0)
      throw new CorefileError(
        option,
        `the option ${option.name} of ${line.name} does not take a block; remove the braces`,
      );
    read(option);
  }
}
