import { readDuration } from '../duration.ts';
import { OptionError, parseBoolean, type OptionRow, type Options } from '../options.ts';

/** Returns why a value is outside the limits of its flag, or undefined. */
export function limitProblem(
  { type, range, choices }: Pick<OptionRow, 'type' | 'range' | 'choices'>,
  value: string | number | boolean,
): string | undefined {
  if (choices !== undefined && !choices.includes(String(value))) return `must be one of ${choices.join(', ')}`;
  if (range === undefined || typeof value !== 'number') return undefined;
  const [min, max] = range;
  if (value >= min && value <= max) return undefined;
  const unit = type === 'duration' ? 'ms' : '';
  return max === Infinity ? `must be at least ${min}${unit}` : `must be between ${min}${unit} and ${max}${unit}`;
}

/** Throws OptionError for a value of the wrong type. Each reader of a map checks its own syntax. */
function typedValue(options: Options, { name, type }: OptionRow): string | number | boolean {
  if (type === 'duration') return options.durationMs(name);
  return type === 'list' || type === 'map' ? options.string(name) : options[type](name);
}

/** 1m is the same as 1m0s, and True as true. */
function isDefault({ name, type, default: fallback = '' }: OptionRow, text: string): boolean {
  if (type === 'duration') return readDuration(text) === readDuration(fallback);
  if (type === 'bool') return String(parseBoolean(text, name)) === fallback;
  return type === 'int' || type === 'float' ? Number(text) === Number(fallback) : text === fallback || text === '';
}

/**
 * Checks the flags of a component, and returns warnings about those that have no effect. Throws OptionError for an
 * invalid value, and for an unsupported flag that users rely on.
 */
export function checkFlags(options: Options): readonly string[] {
  return options.given().flatMap((row) => {
    const { name, accepted } = row;
    const text = options.string(name);
    const problem = limitProblem(row, typedValue(options, row));
    if (problem !== undefined) throw new OptionError(`--${name}: "${text}" ${problem}`);
    if (accepted === undefined || accepted.as === 'harmless' || isDefault(row, text)) return [];
    if (accepted.as === 'refused') throw new OptionError(`--${name}=${text} is not supported: ${accepted.why}`);
    return [`--${name} is ignored: ${accepted.why}`];
  });
}
