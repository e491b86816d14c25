import { readRequestBody } from '../objects/read-body.ts';
import { checkRepeatedKeys, parseAppliedConfig } from '../objects/applied-config.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import type { Target } from '../objects/target.ts';
import { changeObject, type ChangeRules } from '../objects/change.ts';
import { applyConfig } from '../objects/managed-fields.ts';
import { checkName, checkNamespace, metaText } from '../contracts/object-meta.ts';
import { conflict } from '../contracts/api-error.ts';
import type { WriteOptions } from '../objects/request-options.ts';
import type { JsonObject } from '../../base/json.ts';
import { writeResult } from './write-result.ts';
import { inSlices } from '../responses/slices.ts';

/** Handles PATCH as a server-side apply. Creates a missing object; through a subresource only if a PUT would. */
export async function apply(target: Target, options: WriteOptions, rules?: ChangeRules): Promise<ApiResponse> {
  const { served, exchange, name, namespace } = target;
  const body = await readRequestBody(exchange);
  exchange.audit?.patch(body.toString());
  const { object: config, strict } = await parseAppliedConfig(body, exchange, target.server.table.features);
  const placed = (object: JsonObject): JsonObject => {
    checkRepeatedKeys(exchange, strict, options.fieldValidation, target.server.table.features);
    const inPlace = checkNamespace(object, served.namespaced, namespace);
    checkName(inPlace, name);
    return inPlace;
  };
  // Unlike other subresources, the status of a policy lets an apply create the object.
  const isPolicy = served.custom === undefined && served.kind === 'ValidatingAdmissionPolicy';
  const { written, created } = await changeObject(target, {
    options,
    hasManagedFields: true,
    compute: async ({ object }) => placed(await inSlices(exchange, applyConfig(target, config, object, options))),
    ...(rules && { rules }),
    ...(rules === undefined || isPolicy || served.behavior.allowCreateOnUpdate === true
      ? {
          createAbsent: async () => {
            const object = await inSlices(exchange, applyConfig(target, config, undefined, options));
            const uid = metaText(object, 'uid');
            if (uid !== '')
              throw conflict(
                served,
                name,
                `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`,
              );
            return placed(object);
          },
        }
      : {}),
  });
  return writeResult(target, created ? 201 : 200, written);
}
