import { numberAt, tableOf } from '../../api/columns.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { unqualifiedFinalizerErrors, validateObjectMeta } from '../../api/meta/validate.ts';
import { invalid } from '../../api/field-errors.ts';
import { customTable } from '../../api/structural/custom-columns.ts';
import { valueAt, withValueAt, type ScalePaths } from '../../api/structural/scale.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { readRequestBody } from '../objects/read-body.ts';
import { checkRepeatedKeys, parseAppliedConfig } from '../objects/applied-config.ts';
import { Patch, patchTypeOf } from '../objects/apply-patch.ts';
import { decodeBody, type ExpectedKind } from '../objects/decode.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import { keyFor, storageOf, type Target } from '../objects/target.ts';
import { changeObject, mutateUpdate } from '../objects/change.ts';
import { checkName, checkNamespace, metaText, setMeta } from '../contracts/object-meta.ts';
import { badRequest, conflict, invalidObject, notFound } from '../contracts/api-error.ts';
import { parseWriteOptions, type WriteOptions } from '../objects/request-options.ts';
import { builtInSchema } from '../resources/kind-schema.ts';
import { qualifiedResource } from '../contracts/stored-resources.ts';
import { appliedScale, parentManagers, updatedScale, withManagers } from './scale-ownership.ts';
import type { Subresource } from './subresource.ts';
import { scaleOf, scaleTypeName } from '../objects/scale-of.ts';
import { runSliced, withinWork } from '../../base/work.ts';

function scaleKind({ server }: Target): ExpectedKind {
  const schema = builtInSchema(scaleTypeName, server.table.features);
  return { group: 'autoscaling', version: 'v1', kind: 'Scale', schema };
}

const scaleTable = tableOf(['Desired:integer', 'Available:integer'], (object) => [
  numberAt(object, 'spec', 'replicas'),
  numberAt(object, 'status', 'replicas'),
]);
const customScaleTable = customTable([
  { name: 'Desired', type: 'integer', jsonPath: '.spec.replicas' },
  { name: 'Available', type: 'integer', jsonPath: '.status.replicas' },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
]);

/** Stands for a replicas field that a custom object does not have. Upstream uses the same number. */
const unsetReplicas = -2_147_483_648;

/**
 * Returns the custom object with the Scale's replicas, which the CRD's schema validates. A resourceVersion in the Scale
 * is a precondition, as is a UID in an update.
 */
function withCustomScale(
  object: JsonObject,
  scale: JsonObject,
  { specReplicasPath }: ScalePaths,
  { kind }: WriteOptions,
): JsonObject {
  const replicas = numberAt(scale, 'spec', 'replicas');
  if (replicas === unsetReplicas) throw badRequest(`the spec replicas field "${specReplicasPath}" cannot be empty`);
  const resourceVersion = metaText(scale, 'resourceVersion') || metaText(object, 'resourceVersion');
  const uid = (kind === 'UpdateOptions' ? metaText(scale, 'uid') : '') || metaText(object, 'uid');
  return setMeta(withValueAt(object, specReplicasPath, replicas), { uid, resourceVersion });
}

/** Returns the workload with the replicas of the Scale. Preconditions of the Scale apply to the workload. */
function withScale(object: JsonObject, scale: JsonObject, name: string): JsonObject {
  const replicas = numberAt(scale, 'spec', 'replicas');
  const errors = [
    ...validateObjectMeta(scale, { group: 'autoscaling', kind: 'Scale', namespaced: true }),
    ...unqualifiedFinalizerErrors(scale),
    ...(replicas < 0 ? [invalid('spec.replicas', replicas, 'must be greater than or equal to 0')] : []),
  ];
  if (errors.length > 0) throw invalidObject('autoscaling', 'Scale', name, errors);
  const spec = isJsonObject(object['spec']) ? object['spec'] : {};
  const { uid, resourceVersion } = metadataOf(scale);
  return setMeta({ ...object, spec: { ...spec, replicas } }, { uid, resourceVersion });
}

/** A uid conflict is reported for the scale subresource, not for the workload. */
function checkUid({ served: { group, resource, custom }, name }: Target, scale: JsonObject, object: JsonObject): void {
  const [given, own] = [metaText(scale, 'uid'), metaText(object, 'uid')];
  if (custom !== undefined || given === '' || given === own) return;
  const part = `${resource}/scale`;
  throw conflict(
    { group, resource: part, qualified: qualifiedResource(group, part) },
    name,
    `Precondition failed: UID in precondition: ${given}, UID in object meta: ${own}`,
  );
}

/** A Scale has table columns of its own; those of custom kinds include the age. */
function responseOf({ served, representation }: Target, scale: JsonObject): ApiResponse {
  return {
    kind: 'object',
    status: 200,
    object: scale,
    representation,
    served: { ...served, behavior: served.custom === undefined ? scaleTable : customScaleTable },
  };
}

async function change(
  target: Target,
  options: WriteOptions,
  compute: (live: JsonObject) => JsonObject,
): Promise<ApiResponse> {
  const paths = target.served.custom?.scale;
  const { written } = await changeObject(target, {
    options,
    hasManagedFields: true,
    isMutated: true,
    compute: async ({ object }) => {
      const unset = paths !== undefined && valueAt(object, paths.specReplicasPath) === undefined;
      const shown = scaleOf(unset ? withValueAt(object, paths.specReplicasPath, unsetReplicas) : object, paths);
      const live = withManagers(target, shown, object);
      const placed = checkNamespace(compute(live), target.served.namespaced, target.namespace);
      const scale = await mutateUpdate(target, placed, live, options);
      const scaled =
        paths === undefined ? withScale(object, scale, target.name) : withCustomScale(object, scale, paths, options);
      checkUid(target, scale, object);
      return setMeta(scaled, { managedFields: parentManagers(target, scale, object) });
    },
  });
  return responseOf(target, scaleOf('stored' in written ? written.stored.object : written.object, paths));
}

export function scaleSubresource(): Subresource {
  return {
    get: async (target) => {
      const stored = await target.server.storage.get(storageOf(target), keyFor(target, target.name));
      if (stored === undefined) throw notFound(target.served, target.name);
      return responseOf(target, scaleOf(stored.object, target.served.custom?.scale));
    },
    update: async (target) => {
      const options = parseWriteOptions(target.exchange.info.query, 'UpdateOptions');
      const expected = scaleKind(target);
      const scale = await decodeBody(target.exchange, expected, options.fieldValidation);
      checkName(scale, target.name);
      return change(target, options, (live) => updatedScale(target, expected, live, scale, options));
    },
    patch: async (target) => {
      const { exchange, name, served } = target;
      const expected = scaleKind(target);
      const type = patchTypeOf(exchange.headers['content-type'], served.custom !== undefined);
      const options = parseWriteOptions(exchange.info.query, 'PatchOptions', type === 'apply');
      const body = await readRequestBody(exchange);
      if (type === 'apply') {
        const { object: config, strict } = await parseAppliedConfig(body, exchange, target.server.table.features);
        return change(target, options, (live) => {
          const scale = withinWork(() => appliedScale(target, expected, live, config, options));
          checkRepeatedKeys(exchange, strict, options.fieldValidation, target.server.table.features);
          checkName(scale, name);
          return scale;
        });
      }
      const patch = new Patch(type, body);
      return change(target, options, (live) => {
        const patched = withinWork(() => runSliced(patch.apply(exchange, live, expected, options.fieldValidation)));
        if (metaText(patched, 'name') !== name) checkName(patched, name);
        return updatedScale(target, expected, live, patched, options);
      });
    },
  };
}
