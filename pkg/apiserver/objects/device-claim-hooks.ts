import { at } from '../../api/behavior.ts';
import { forbidden } from '../../api/field-errors.ts';
import { jsonObjects, type JsonObject } from '../../base/json.ts';
import { sameMeaning } from '../../api/same-meaning.ts';
import { namespaceOf } from './namespace-of.ts';
import type { Storage } from '../storage/storage.ts';
import { unreserved } from './creation.ts';
import type { KindHooks } from './kind-hooks.ts';
import { metaText } from '../contracts/object-meta.ts';
import { invalidObject } from '../contracts/api-error.ts';

const label = 'resource.kubernetes.io/admin-access';

/**
 * Rejects requests and allocations with admin access to devices, unless the namespace has the admin access label.
 * `authorize` checks a change of the status first.
 */
export function deviceClaimHooks(storage: Storage, kind: string, authorize?: KindHooks['checkStatus']): KindHooks {
  const check = async (object: JsonObject, field: string, index: number): Promise<void> => {
    if (index < 0) return;
    const namespace = await namespaceOf({ storage }, metaText(object, 'namespace'));
    if (at(namespace, 'metadata', 'labels', label) === 'true') return;
    const detail = `admin access to devices requires the \`${label}: true\` label on the containing namespace`;
    const error = forbidden(`${field}[${String(index)}].adminAccess`, detail);
    throw invalidObject('resource.k8s.io', kind, metaText(object, 'name'), [error]);
  };
  const resultsOf = (claim: JsonObject): readonly JsonObject[] =>
    jsonObjects(at(claim, 'status', 'allocation', 'devices', 'results'));
  return {
    beforeCreate: async (object) => {
      const requests = jsonObjects(at(at(object, 'spec', 'spec') ?? object['spec'], 'devices', 'requests'));
      const index = requests.findIndex((request) => at(request, 'exactly', 'adminAccess') === true);
      await check(object, 'spec.devices.requests', index);
      return unreserved(object);
    },
    checkStatus: async (object, old, request) => {
      await authorize?.(object, old, request);
      const index = resultsOf(object).findIndex(({ adminAccess }) => adminAccess === true);
      if (!sameMeaning(resultsOf(object), resultsOf(old)))
        await check(object, 'status.allocation.devices.results', index);
    },
  };
}
