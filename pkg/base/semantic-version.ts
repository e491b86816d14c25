/** Parses and compares semver.org 2.0.0 versions. The error messages are those of blang/semver, which upstream uses. */
import { compareUtf8 } from './bytes.ts';
import { unlessThrown } from './errors.ts';

export const versionLengthMax = 1024;
const uint64Max = 2n ** 64n - 1n;

export interface SemanticVersion {
  readonly numbers: readonly [major: bigint, minor: bigint, patch: bigint];
  /** Numeric identifiers are bigints. */
  readonly prerelease: readonly (string | bigint)[];
}

export class VersionError extends Error {
  override readonly name = 'VersionError';
}

/** Parses a version such as `1.36.0-rc.1+build`. Throws VersionError if the text is invalid. */
export function mustParseSemanticVersion(text: string): SemanticVersion {
  if (text === '') throw new VersionError('Version string empty');
  if (text.length > versionLengthMax)
    throw new VersionError(`Version string is longer than ${versionLengthMax} characters`);
  const match = /^([^.]*)\.([^.]*)\.([^+-]*)(?:-([^+]*))?(?:\+(.*))?$/s.exec(text);
  if (match === null) throw new VersionError('No Major.Minor.Patch elements found');
  const [, major = '', minor = '', patch = '', prerelease, build] = match;
  const version: SemanticVersion = {
    numbers: [parseNumber(major, 'Major'), parseNumber(minor, 'Minor'), parseNumber(patch, 'Patch')],
    prerelease: prerelease?.split('.').map(parseIdentifier) ?? [],
  };
  for (const part of build?.split('.') ?? []) {
    if (part === '') throw new VersionError('Build meta data is empty');
    if (!isAlphanumeric(part))
      throw new VersionError(`Invalid character(s) found in build meta data ${JSON.stringify(part)}`);
  }
  return version;
}

/** Returns undefined if the text is not a semantic version. */
export function parseSemanticVersion(text: string): SemanticVersion | undefined {
  return unlessThrown(VersionError, () => mustParseSemanticVersion(text));
}

const isAlphanumeric = (text: string): boolean => /^[0-9A-Za-z-]+$/.test(text);

function parseNumber(text: string, part: 'Major' | 'Minor' | 'Patch'): bigint {
  const quoted = JSON.stringify(text);
  if (!/^\d+$/.test(text))
    throw new VersionError(`Invalid character(s) found in ${part.toLowerCase()} number ${quoted}`);
  if (/^0./.test(text)) throw new VersionError(`${part} number must not contain leading zeroes ${quoted}`);
  const value = BigInt(text);
  if (value > uint64Max) throw new VersionError(`strconv.ParseUint: parsing ${quoted}: value out of range`);
  return value;
}

function parseIdentifier(text: string): string | bigint {
  const quoted = JSON.stringify(text);
  if (text === '') throw new VersionError('Prerelease is empty');
  if (!isAlphanumeric(text)) throw new VersionError(`Invalid character(s) found in prerelease ${quoted}`);
  if (!/^\d+$/.test(text)) return text;
  if (/^0./.test(text)) throw new VersionError(`Numeric PreRelease version must not contain leading zeroes ${quoted}`);
  return BigInt(text);
}

/** Returns -1, 0 or 1 if `left` is older, equal or newer. A prerelease is older than its release. */
export function compareSemanticVersions(left: SemanticVersion, right: SemanticVersion): number {
  const [a, b] = [left.prerelease, right.prerelease];
  const order = compareParts(left.numbers, right.numbers);
  if (order !== 0) return order;
  return a.length === 0 || b.length === 0 ? Math.sign(b.length - a.length) : compareParts(a, b);
}

/** Numeric identifiers sort before alphanumeric ones, and a list sorts before its extensions. */
function compareParts(left: readonly (string | bigint)[], right: readonly (string | bigint)[]): number {
  for (const [index, a] of left.entries()) {
    const b = right[index];
    if (b === undefined) return 1;
    if (a === b) continue;
    if (typeof a === 'bigint') return typeof b === 'bigint' && a > b ? 1 : -1;
    return typeof b === 'bigint' ? 1 : Math.sign(compareUtf8(a, b));
  }
  return Math.sign(left.length - right.length);
}
