import { at } from '../../api/behavior.ts';
import { forbidden } from '../../api/field-errors.ts';
import type { JsonObject } from '../../base/json.ts';
import { namespaceOf } from './namespace-of.ts';
import type { Storage } from '../storage/storage.ts';
import { unreserved } from './creation.ts';
import type { KindHooks } from './kind-hooks.ts';
import { metaText } from '../contracts/object-meta.ts';
import { invalidObject } from '../contracts/api-error.ts';

const label = 'resource.kubernetes.io/admin-access';

/**
 * Rejects claims that request admin access to devices, unless the namespace has the admin access label. `requests` is
 * the path to the device requests in an object of this kind.
 */
export function deviceClaimHooks(storage: Storage, kind: string, ...requests: readonly string[]): KindHooks {
  return {
    beforeCreate: async (object) => {
      const list = (at(object, ...requests) ?? []) as readonly JsonObject[];
      const index = list.findIndex((request) => at(request, 'exactly', 'adminAccess') === true);
      if (index < 0) return unreserved(object);
      const namespace = await namespaceOf({ storage }, metaText(object, 'namespace'));
      if (at(namespace, 'metadata', 'labels', label) === 'true') return unreserved(object);
      const field = `spec.devices.requests[${String(index)}].adminAccess`;
      throw invalidObject('resource.k8s.io', kind, metaText(object, 'name'), [
        forbidden(field, `admin access to devices requires the \`${label}: true\` label on the containing namespace`),
      ]);
    },
  };
}
