import {
  defaultKubernetesVersion,
  findKubernetesVersion,
  majorMinorOf,
  nearestKubernetesVersion,
  newestKubernetesVersion,
  versionRangeText,
  type KubernetesVersion,
} from './kubernetes-version.ts';
import { OptionError } from './option-error.ts';

/** The supported versions, for help text and errors. */
export const supportedVersionsText: string = `${versionRangeText} (default ${defaultKubernetesVersion})`;

/**
 * Parses a minor version, any of its patch releases, or "latest". YAML reads the first form as a number. Throws
 * OptionError for any other version.
 */
export function requireKubernetesVersion(value: unknown, prefix = ''): KubernetesVersion {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  const version = text === 'latest' ? newestKubernetesVersion : findKubernetesVersion(text);
  if (version !== undefined) return version;
  const majorMinor = majorMinorOf(text);
  const fix =
    majorMinor === undefined
      ? `use a version from ${versionRangeText}, or "latest"`
      : `use ${nearestKubernetesVersion(majorMinor)}, the nearest of the supported versions ${versionRangeText}`;
  throw new OptionError(`${prefix}unsupported Kubernetes version "${text}"; ${fix}`);
}

/** Parses the version that a user has selected with the flag or field `source`, if any. */
export function parseKubernetesVersion(source: string, value: unknown): KubernetesVersion | undefined {
  return value === undefined ? undefined : requireKubernetesVersion(value, `${source}: `);
}
