import { jsonObjects, type JsonObject } from '../../../base/json.ts';
import type { KindBehavior } from '../../behavior.ts';
import { metadataOf } from '../../meta/accessors.ts';
import { tableOf } from '../../columns.ts';
import { mapItems, withMembers } from '../../strategy.ts';
import { perFeatures } from '../../features/features.ts';

const mountable = 'kubernetes.io/enforce-mountable-secrets';

const enforces = (object: JsonObject | undefined): boolean =>
  object !== undefined && ((metadataOf(object)['annotations'] ?? {}) as JsonObject)[mountable] !== undefined;

/** Keeps only the names of secrets, which are always secrets in the account's namespace. */
const namedSecrets = (object: JsonObject): JsonObject =>
  mapItems(object, 'secrets', ({ name }) => withMembers({}, { name }));

/** Service accounts have no defaults and no validation of their own. */
export const serviceAccount = perFeatures(
  (features): KindBehavior => ({
    prepareForCreate: namedSecrets,
    prepareForUpdate: namedSecrets,
    allowUnconditionalUpdate: true,
    warnings: (object, old) =>
      enforces(object) && !enforces(old)
        ? [
            `metadata.annotations[${mountable}]: deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets`,
          ]
        : [],
    ...(features.atLeast('1.35')
      ? tableOf([], () => [])
      : tableOf(['Secrets'], ({ secrets }) => [jsonObjects(secrets).length])),
  }),
);
