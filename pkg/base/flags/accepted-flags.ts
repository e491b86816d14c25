import { OptionError, type OptionRow, type Options } from '../options.ts';

/**
 * `why` completes the message "--name is ignored: " or "--name is not supported: ". `fallback` is the upstream default,
 * as typed on a command line.
 */
export type AcceptedFlag = readonly [name: string, type: OptionRow['type'], fallback: string, why: string];

/**
 * Upstream flags that have no effect here. They are accepted so that upstream command lines work, and each one that is
 * set is reported.
 */
export interface AcceptedFlags {
  /** Setting one only logs a warning with the reason. */
  readonly warned: readonly AcceptedFlag[];
  /** Users rely on the effect of these flags, so the process fails to start when one has a non-default value. */
  readonly refused: readonly AcceptedFlag[];
}

export function acceptedRows({ warned, refused }: AcceptedFlags): readonly OptionRow[] {
  const row = ([name, type, fallback]: AcceptedFlag, description: string): OptionRow => ({
    name,
    type,
    default: fallback,
    group: 'Compatibility flags (no effect)',
    description,
  });
  return [
    ...warned.map((flag) => row(flag, `Ignored: ${flag[3]}.`)),
    ...refused.map((flag) => row(flag, `Only the default value is supported: ${flag[3]}.`)),
  ];
}

/** Returns warnings to log. Throws OptionError when an unsupported flag has a non-default value. */
export function checkAccepted({ warned, refused }: AcceptedFlags, options: Options): readonly string[] {
  const isSet = ([name, , fallback]: AcceptedFlag): boolean =>
    options.string(name) !== fallback && options.string(name) !== '';
  const bad = refused.find(isSet);
  if (bad !== undefined) throw new OptionError(`--${bad[0]}=${options.string(bad[0])} is not supported: ${bad[3]}`);
  return warned.filter(isSet).map(([name, , , why]) => `--${name} is ignored: ${why}`);
}
