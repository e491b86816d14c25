const nameMax = 253;

/**
 * Returns `base` followed by `suffix`, with `base` truncated so that the result has at most `lengthMax` characters. A
 * dot at the cut is removed, because a DNS label cannot start with the dash of a suffix.
 */
export function derivedName(base: string, suffix: string, lengthMax = nameMax): string {
  return `${base.slice(0, lengthMax - suffix.length).replace(/\.$/, '')}${suffix}`;
}
