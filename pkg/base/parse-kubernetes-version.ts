import {
  defaultKubernetesVersion,
  gitVersionOf,
  kubernetesVersions,
  versionRangeText,
  type KubernetesVersion,
} from './kubernetes-version.ts';
import { OptionError } from './option-error.ts';

/** The supported versions, for help text and errors. */
export const supportedVersionsText: string = `${versionRangeText} (default ${defaultKubernetesVersion})`;

/**
 * Parses MAJOR.MINOR or the reported patch release, with an optional "v". YAML reads the first form as a number. Throws
 * OptionError for any other version.
 */
export function requireKubernetesVersion(value: unknown, prefix = ''): KubernetesVersion {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  const tag = text.replace(/^v?/, 'v');
  const found = kubernetesVersions.find((version) => tag === `v${version}` || tag === gitVersionOf(version));
  if (found !== undefined) return found;
  const supported = kubernetesVersions.map((version) => `${version} (${gitVersionOf(version)})`);
  throw new OptionError(
    `${prefix}unsupported Kubernetes version "${text}"; use ${supported.slice(0, -1).join(', ')} or ${supported.at(-1)}`,
  );
}

/** Parses the version that a user has selected with the flag or field `source`, if any. */
export function parseKubernetesVersion(source: string, value: unknown): KubernetesVersion | undefined {
  return value === undefined ? undefined : requireKubernetesVersion(value, `${source}: `);
}
