import type { OptionRow } from '../options.ts';

/**
 * `fallback` is the value that causes no message, as typed on a command line. It is upstream's default, unless another
 * value describes what the component does. `why` completes "--name is ignored: " or "--name is not supported: ".
 */
export type AcceptedFlag = readonly [
  name: string,
  type: OptionRow['type'],
  fallback: string,
  why: string,
  limits?: Pick<OptionRow, 'range' | 'choices'>,
];

/** Upstream flags that have no effect here. They are accepted so that upstream command lines work. */
export interface AcceptedFlags {
  /** No value can make a difference, so there is no warning. */
  readonly harmless?: readonly AcceptedFlag[];
  /** Another value causes a warning with the reason. */
  readonly warned?: readonly AcceptedFlag[];
  /** Users rely on the effect of these flags, so another value is an error. */
  readonly refused?: readonly AcceptedFlag[];
}

const openings = { harmless: 'Not needed', warned: 'Ignored', refused: 'Only the default value is supported' };

/** Returns the rows for a component's table. `checkFlags` reports those that are set. */
export function acceptedRows(flags: AcceptedFlags): readonly OptionRow[] {
  return (['harmless', 'warned', 'refused'] as const).flatMap((as) =>
    (flags[as] ?? []).map(([name, type, fallback, why, limits]) => ({
      name,
      type,
      default: fallback,
      group: 'Compatibility flags (no effect)',
      description: `${openings[as]}: ${why}.`,
      accepted: { as, why },
      ...limits,
    })),
  );
}
