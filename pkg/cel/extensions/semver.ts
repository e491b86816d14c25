import { type Library, declare, memberOverload, overload } from '../functions.ts';
import { boolType, intType, opaqueType, stringType } from '../types.ts';
import {
  compareSemanticVersions,
  mustParseSemanticVersion,
  type SemanticVersion,
  VersionError,
  versionLengthMax,
} from '../../base/semantic-version.ts';
import { CelOpaque, type CelValue, Failure, type Outcome } from '../values.ts';

export const semverType = opaqueType('kubernetes.Semver');

class Version implements SemanticVersion {
  readonly numbers: SemanticVersion['numbers'];
  readonly prerelease: SemanticVersion['prerelease'];

  constructor({ numbers, prerelease }: SemanticVersion) {
    this.numbers = numbers;
    this.prerelease = prerelease;
  }

  equals(other: unknown): boolean {
    return other instanceof Version && compareVersions(this, other) === 0n;
  }
}

function parseVersion(text: string): Version | Failure {
  try {
    return new Version(mustParseSemanticVersion(text));
  } catch (err) {
    if (err instanceof VersionError) return new Failure(err.message);
    throw err;
  }
}

/** Removes a leading v and leading zeros and appends missing parts of major.minor.patch. */
function normalize(text: string): string | Failure {
  const [major = '', minor, ...others] = text.replace(/^v/, '').split('.');
  const parts = [
    major,
    ...(minor === undefined ? [] : [minor]),
    ...(others.length === 0 ? [] : [others.join('.')]),
  ].map((part) => {
    const stripped = part.length > 1 ? part.replace(/^0+/, '') : part;
    return part.length > 1 && !/^\d/.test(stripped) ? `0${stripped}` : stripped;
  });
  if (parts.length < 3 && /[+-]/.test(parts.at(-1) ?? ''))
    return new Failure('short version cannot contain PreRelease/Build meta data');
  while (parts.length < 3) parts.push('0');
  return parts.join('.');
}

function parse(text: string, loose: boolean): Version | Failure {
  if (!loose || text.length > versionLengthMax) return parseVersion(text);
  const normalized = normalize(text);
  return normalized instanceof Failure ? normalized : parseVersion(normalized);
}

function compareVersions(left: Version, right: Version): bigint {
  return BigInt(compareSemanticVersions(left, right));
}

/** Returns the value of `semver(text, loose)`. */
export function semver(text: CelValue | undefined, loose: CelValue | undefined): Outcome {
  const version = parse(text as string, loose === true);
  return version instanceof Failure ? version : new CelOpaque(semverType.name, version);
}

function isSemver(text: CelValue | undefined, loose: CelValue | undefined): boolean {
  return !(parse(text as string, loose === true) instanceof Failure);
}

function versionOf(value: CelValue | undefined): Version {
  return (value as CelOpaque).content as Version;
}

const v = semverType;

/** Semantic versions. */
export const semverLibrary: Library = [
  declare(
    'semver',
    overload('string_to_semver', [stringType], v, (text) => semver(text, false)),
    overload('string_bool_to_semver', [stringType, boolType], v, (text, loose) => semver(text, loose)),
  ),
  declare(
    'isSemver',
    overload('is_semver_string', [stringType], boolType, (text) => isSemver(text, false)),
    overload('is_semver_string_bool', [stringType, boolType], boolType, (text, loose) => isSemver(text, loose)),
  ),
  declare(
    'isGreaterThan',
    memberOverload(
      'semver_is_greater_than',
      [v, v],
      boolType,
      (left, right) => compareVersions(versionOf(left), versionOf(right)) > 0n,
    ),
  ),
  declare(
    'isLessThan',
    memberOverload(
      'semver_is_less_than',
      [v, v],
      boolType,
      (left, right) => compareVersions(versionOf(left), versionOf(right)) < 0n,
    ),
  ),
  declare(
    'compareTo',
    memberOverload('semver_compare_to', [v, v], intType, (left, right) =>
      compareVersions(versionOf(left), versionOf(right)),
    ),
  ),
  declare(
    'major',
    memberOverload('semver_major', [v], intType, (value) => BigInt.asIntN(64, versionOf(value).numbers[0])),
  ),
  declare(
    'minor',
    memberOverload('semver_minor', [v], intType, (value) => BigInt.asIntN(64, versionOf(value).numbers[1])),
  ),
  declare(
    'patch',
    memberOverload('semver_patch', [v], intType, (value) => BigInt.asIntN(64, versionOf(value).numbers[2])),
  ),
];
