import { withExpected } from '../objects/decode.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import type { Target } from '../objects/target.ts';
import { toStored } from '../resources/conversion.ts';
import { createObject } from '../objects/creation.ts';
import { checkNamespace, metaText } from '../contracts/object-meta.ts';
import { parseWriteOptions } from '../objects/request-options.ts';
import { badRequest } from '../contracts/api-error.ts';
import { replacePlaceholder } from './placeholders.ts';
import { writeResult } from './write-result.ts';

/** Handles POST to a collection. */
export async function create(target: Target): Promise<ApiResponse> {
  const options = parseWriteOptions(target.exchange.info.query, 'CreateOptions');
  const decoded = await withExpected(target, options.fieldValidation);
  const object = toStored(target.served, checkNamespace(decoded, target.served.namespaced, target.namespace));
  if (target.served.namespaced && target.namespace === '' && metaText(object, 'namespace') === '')
    throw badRequest('an empty namespace may not be set during creation');
  const written = await createObject(target, object, options).catch((err: unknown) =>
    replacePlaceholder(target, object, options, err),
  );
  return writeResult(target, 201, written);
}
