import type { FieldError } from '../../api/behavior.ts';
import { invalid } from '../../api/field-errors.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { podSecurityChecks, type Violation } from './pod-security-checks.ts';
import { minorOf, type KubernetesVersion } from '../../base/kubernetes-version.ts';

export type PodSecurityLevel = 'privileged' | 'baseline' | 'restricted';
/**
 * How a violation is handled: `enforce` rejects the pod, `audit` annotates the audit event, `warn` sends the client a
 * warning.
 */
export type Mode = 'enforce' | 'audit' | 'warn';

export interface LevelVersion {
  readonly level: PodSecurityLevel;
  /** `latest` or v1.N. */
  readonly version: string;
}

export type LevelsByMode = Readonly<Record<Mode, LevelVersion>>;

const levels: readonly PodSecurityLevel[] = ['privileged', 'baseline', 'restricted'];
const prefix = 'pod-security.kubernetes.io/';
const open: LevelVersion = { level: 'privileged', version: 'latest' };
const noDefaults: LevelsByMode = { enforce: open, audit: open, warn: open };
/** The level for an invalid `enforce` label: a typing error must not disable the checks. */
const strictest: PodSecurityLevel = 'restricted';

type Labels = Readonly<Record<string, string>>;

/**
 * Returns the policy that the labels of a namespace define, and the invalid labels. Without a `warn` label the enforced
 * level is also the level for warnings, if it is stricter than the default.
 */
export function levelsOfLabels(
  labels: Labels,
  defaults: LevelsByMode = noDefaults,
): { readonly policy: LevelsByMode; readonly errors: readonly FieldError[] } {
  const errors: FieldError[] = [];
  const read = (mode: Mode, fallback: LevelVersion): LevelVersion => {
    const level = labels[`${prefix}${mode}`];
    const version = labels[`${prefix}${mode}-version`];
    const knownLevel = levels.find((known) => known === level);
    if (level !== undefined && knownLevel === undefined)
      errors.push(invalid(`metadata.labels[${prefix}${mode}]`, level, `must be one of ${levels.join(', ')}`));
    const knownVersion = version === undefined || version === 'latest' || /^v1\.(0|[1-9]\d*)$/.test(version);
    if (!knownVersion)
      errors.push(invalid(`metadata.labels[${prefix}${mode}-version]`, version, 'must be "latest" or "v1.x"'));
    return {
      level: level === undefined ? fallback.level : (knownLevel ?? (mode === 'enforce' ? strictest : 'privileged')),
      version: version === undefined ? fallback.version : knownVersion ? version : 'latest',
    };
  };
  const enforce = read('enforce', defaults.enforce);
  const audit = read('audit', defaults.audit);
  const said =
    labels[`${prefix}enforce`] === enforce.level && levels.indexOf(enforce.level) > levels.indexOf(defaults.warn.level);
  return {
    policy: {
      enforce,
      audit,
      warn: read('warn', said && labels[`${prefix}warn`] === undefined ? enforce : defaults.warn),
    },
    errors,
  };
}

/** Returns all violations of the pod at this level and version, in the order of the messages. */
export function evaluatePod(
  pod: Pod,
  { level, version }: LevelVersion,
  latest: KubernetesVersion,
): readonly Violation[] {
  if (level === 'privileged') return [];
  const minor = Math.min(
    minorOf(latest),
    version === 'latest' ? Number.POSITIVE_INFINITY : Number(version.slice('v1.'.length)),
  );
  const active = podSecurityChecks.filter(
    (check) => check.since <= minor && (check.level === 'baseline' || level === 'restricted'),
  );
  const replaced = new Set(level === 'restricted' ? active.flatMap((check) => check.overrides ?? []) : []);
  return active.filter((check) => !replaced.has(check.id)).flatMap((check) => check.check(pod, minor) ?? []);
}

/** Returns `reason (detail), reason (detail)`. */
export function violationsText(violations: readonly Violation[]): string {
  return violations.map(({ reason, detail }) => `${reason} (${detail})`).join(', ');
}

export function policyText({ level, version }: LevelVersion): string {
  return `${level}:${version}`;
}

export function isStricter(next: LevelVersion, before: LevelVersion): boolean {
  if (next.level === 'privileged') return false;
  return levels.indexOf(next.level) > levels.indexOf(before.level) || next.version !== before.version;
}
