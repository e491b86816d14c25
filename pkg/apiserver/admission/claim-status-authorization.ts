import { at, type FieldError } from '../../api/behavior.ts';
import { forbidden } from '../../api/field-errors.ts';
import { isJsonObject, jsonObjects, type JsonObject } from '../../base/json.ts';
import { sameJson, sameTyped } from '../../base/same-json.ts';
import { forbiddenError } from '../contracts/forbidden-error.ts';
import { invalidObject } from '../contracts/api-error.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import { metaText } from '../contracts/object-meta.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import type { User } from '../contracts/user.ts';
import type { KindHooks } from '../objects/kind-hooks.ts';

const nodeNameKey = 'authentication.kubernetes.io/node-name';
const serviceAccounts = 'system:serviceaccount:';

/**
 * Updating a ResourceClaim's status needs more than permission on the status subresource. Fields that the scheduler
 * sets require the verb on `resourceclaims/binding`; a driver's devices require it on `resourceclaims/driver` with the
 * driver's name. A driver on the claim's node needs only `associated-node:VERB`; others need `arbitrary-node:VERB`.
 */
export function claimStatusAuthorization(authorizer: Authorizer): Required<Pick<KindHooks, 'checkStatus'>> {
  /** Returns undefined if any of the requests is allowed, otherwise the reason the first one was denied. */
  const rejection = async (requests: readonly RequestAttributes[]): Promise<string | undefined> => {
    let first: string | undefined;
    for (const request of requests) {
      const { allowed, reason, error } = await authorizer.authorize(request);
      if (allowed === true) return undefined;
      const why = [error ?? '', reason].filter((part) => part !== '').join(': ');
      first ??= forbiddenError(request, why).message;
    }
    return first;
  };

  const bindingProblems = async (
    object: JsonObject,
    old: JsonObject,
    request: RequestAttributes,
  ): Promise<readonly FieldError[]> => {
    const isSame = (field: string): boolean => sameTyped(at(object, 'status', field), at(old, 'status', field));
    if (isSame('allocation') && isSame('reservedFor')) return [];
    const why = await rejection([{ ...request, subresource: 'binding', namespace: '', name: '' }]);
    const needed = `requires resource="resourceclaims/binding", verb="${request.verb}" permission`;
    return why === undefined
      ? []
      : [forbidden('status.allocation', `changing status.allocation or status.reservedFor ${needed}: ${why}`)];
  };

  const deviceProblems = async (
    object: JsonObject,
    old: JsonObject,
    request: RequestAttributes,
  ): Promise<readonly FieldError[]> => {
    const allocation = at(object, 'status', 'allocation');
    if (!isJsonObject(allocation)) return [];
    const places = [...(isOnNode(request.user, allocation) ? ['associated-node'] : []), 'arbitrary-node'];
    const verbs = places.map((place) => `${place}:${request.verb}`);
    const problems: FieldError[] = [];
    for (const name of changedDrivers(object, old)) {
      const why = await rejection(verbs.map((verb) => ({ ...request, subresource: 'driver', verb, name })));
      const needed = `requires resource="resourceclaims/driver", verb="[${verbs.join(' ')}]" permission`;
      if (why !== undefined) problems.push(forbidden('status.devices', `changing status.devices ${needed}: ${why}`));
    }
    return problems;
  };

  return {
    checkStatus: async (object, old, request) => {
      const problems = [
        ...(await bindingProblems(object, old, request)),
        ...(await deviceProblems(object, old, request)),
      ];
      if (problems.length > 0)
        throw invalidObject('resource.k8s.io', 'ResourceClaim', metaText(object, 'name'), problems);
    },
  };
}

/** Whether a pod's service account writes from the only node that has the allocated devices. */
function isOnNode({ name, extra }: User, allocation: JsonObject): boolean {
  const [term, ...terms] = jsonObjects(at(allocation, 'nodeSelector', 'nodeSelectorTerms'));
  const [field, ...fields] = jsonObjects(at(term, 'matchFields'));
  const own = extra[nodeNameKey] ?? [];
  return (
    name.startsWith(serviceAccounts) &&
    own.length === 1 &&
    terms.length + fields.length + jsonObjects(at(term, 'matchExpressions')).length === 0 &&
    sameJson(field, { key: 'metadata.name', operator: 'In', values: own })
  );
}

/** The drivers of devices whose status was added, changed or removed, sorted. */
function changedDrivers(object: JsonObject, old: JsonObject): readonly string[] {
  const devicesOf = (claim: JsonObject): ReadonlyMap<string, JsonObject> =>
    new Map(
      jsonObjects(at(claim, 'status', 'devices')).map((device) => [
        ['driver', 'pool', 'device', 'shareID'].map((part) => String(device[part] ?? '')).join('/'),
        device,
      ]),
    );
  const [now, before] = [devicesOf(object), devicesOf(old)];
  const changed = [...now, ...before].filter(([key]) => !sameTyped(now.get(key), before.get(key)));
  return [...new Set(changed.map(([, { driver }]) => String(driver)))].sort();
}
