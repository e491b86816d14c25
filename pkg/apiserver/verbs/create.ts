import { withExpected } from '../objects/decode.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import type { Target } from '../objects/target.ts';
import { toStored } from '../resources/conversion.ts';
import { createObject } from '../objects/creation.ts';
import { checkNamespace, metaText } from '../contracts/object-meta.ts';
import { parseWriteOptions } from '../objects/request-options.ts';
import { required } from '../../api/field-errors.ts';
import { invalidObject } from '../contracts/api-error.ts';
import { replacePlaceholder } from './placeholders.ts';
import { writeResult } from './write-result.ts';

/** Handles POST to a collection. */
export async function create(target: Target): Promise<ApiResponse> {
  const options = parseWriteOptions(target.exchange.info.query, 'CreateOptions');
  const decoded = await withExpected(target, options.fieldValidation);
  const { served, namespace } = target;
  if (served.namespaced && namespace === '') {
    throw invalidObject(served.group, served.kind, metaText(decoded, 'name'), [required('metadata.namespace')]);
  }
  const object = toStored(served, checkNamespace(decoded, served.namespaced, namespace));
  const written = await createObject(target, object, options).catch((err: unknown) =>
    replacePlaceholder(target, object, options, err),
  );
  return writeResult(target, 201, written);
}
