import type { JsonObject } from '../../../base/json.ts';
import { nameOf } from '../../columns.ts';

const suffix = '.static.k8s.io';

/**
 * Warns about names that upstream reserves for manifests read from files. The feature is off by default, so such names
 * are still allowed.
 */
export function staticNameWarnings(object: JsonObject): readonly string[] {
  return nameOf(object).endsWith(suffix)
    ? [
        `metadata.name: names ending with "${suffix}" are reserved for static manifest-based configurations and cannot be managed via the API`,
      ]
    : [];
}
