import { withExpected } from '../objects/decode.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import type { Target } from '../objects/target.ts';
import { changeObject } from '../objects/change.ts';
import { toStored } from '../resources/conversion.ts';
import { checkName, checkNamespace } from '../contracts/object-meta.ts';
import { parseWriteOptions } from '../objects/request-options.ts';
import { writeResult } from './write-result.ts';

/** Handles PUT of an object. */
export async function update(target: Target): Promise<ApiResponse> {
  const { served, exchange, name, namespace } = target;
  const options = parseWriteOptions(exchange.info.query, 'UpdateOptions');
  const decoded = await withExpected(target, options.fieldValidation);
  const inPlace = checkNamespace(decoded, served.namespaced, namespace);
  checkName(inPlace, name);
  const object = toStored(served, inPlace);
  const { written, created } = await changeObject(target, {
    options,
    compute: () => object,
    ...(served.behavior.allowCreateOnUpdate === true ? { createAbsent: () => object } : {}),
  });
  return writeResult(target, created ? 201 : 200, written);
}
