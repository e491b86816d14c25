import type { KindRow } from '../../generated/schema-types.ts';
import { groupVersion } from '../contracts/stored-resources.ts';

/** The built-in APIs that --runtime-config has turned on and off. */
export interface ApiSelection {
  /** Versions that are off by default and have been enabled, such as "resource.k8s.io/v1beta2". */
  readonly enabledVersions: ReadonlySet<string>;
  /** Resources of default or enabled versions that are not served, such as "batch/v1/cronjobs". */
  readonly disabledResources?: ReadonlySet<string> | undefined;
}

/** Returns the name of a resource in `disabledResources`. */
export function versionedResourceName({ group, version, plural }: KindRow): string {
  return `${groupVersion(group, version)}/${plural}`;
}
