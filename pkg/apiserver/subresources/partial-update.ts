import { withExpected } from '../objects/decode.ts';
import { changeObject, type ChangeRules } from '../objects/change.ts';
import { toStored } from '../resources/conversion.ts';
import { checkName, checkNamespace } from '../contracts/object-meta.ts';
import { parseWriteOptions } from '../objects/request-options.ts';
import { get } from '../verbs/get.ts';
import { patch } from '../verbs/patch.ts';
import { writeResult } from '../verbs/write-result.ts';
import type { Subresource } from './subresource.ts';

/** Returns a subresource that reads and writes the whole object, of which `rules` allows only a part to change. */
export function partOfObject(rules: ChangeRules): Required<Pick<Subresource, 'get' | 'update' | 'patch'>> {
  return {
    get,
    patch: (target) => patch(target, rules),
    update: async (target) => {
      const { served, exchange, name, namespace } = target;
      const options = parseWriteOptions(exchange.info.query, 'UpdateOptions');
      const decoded = await withExpected(target, options.fieldValidation);
      checkName(decoded, name);
      const object = toStored(served, checkNamespace(decoded, served.namespaced, namespace));
      const creation = served.behavior.allowCreateOnUpdate === true && { createAbsent: () => object };
      const { written, created } = await changeObject(target, { options, compute: () => object, rules, ...creation });
      return writeResult(target, created ? 201 : 200, written);
    },
  };
}
