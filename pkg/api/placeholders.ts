/**
 * The CRDs and APIServices of the built-in add-ons have names that other projects' installers need too. Such an object
 * is a placeholder until another field manager changes its spec.
 */
import { jsonObjects, type JsonObject } from '../base/json.ts';
import { at } from './behavior.ts';

const groups: readonly unknown[] = [
  'gateway.networking.k8s.io',
  'groupsnapshot.storage.k8s.io',
  'metrics.k8s.io',
  'snapshot.storage.k8s.io',
];

/**
 * The only field that an add-on keeps owning, so that a server-side apply of another project's manifest has no
 * conflicts. It is constant. If an object has no field manager, the first apply treats all fields as owned by
 * `before-first-apply`.
 */
export const placeholderFields: JsonObject = { 'f:spec': { 'f:group': {} } };

const entriesOf = (object: JsonObject): readonly JsonObject[] => jsonObjects(at(object, 'metadata', 'managedFields'));

export function isAddOnManager(manager: unknown): boolean {
  return manager === 'kubeadm' || manager === 'ingress-controller' || manager === 'metrics-server';
}

/** Whether a field manager other than the add-ons owns a part of the spec. */
export function isReplaced(object: JsonObject): boolean {
  return entriesOf(object).some(
    (entry) => !isAddOnManager(entry['manager']) && at(entry, 'fieldsV1', 'f:spec') !== undefined,
  );
}

/** Whether an add-on has created the object, and its spec is unchanged. */
export function isBuiltIn(object: JsonObject): boolean {
  const hasCreated = (entry: JsonObject): boolean =>
    isAddOnManager(entry['manager']) && entry['subresource'] === undefined;
  return entriesOf(object).some(hasCreated) && !isReplaced(object);
}

/** `object` is a CRD or an APIService. */
export function isPlaceholder(object: JsonObject): boolean {
  return (
    groups.includes(at(object, 'spec', 'group')) &&
    at(object, 'metadata', 'deletionTimestamp') === undefined &&
    isBuiltIn(object)
  );
}
