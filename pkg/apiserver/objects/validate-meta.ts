import type { FieldError } from '../../api/behavior.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { unqualifiedFinalizerErrors, validateObjectMeta, validateObjectMetaUpdate } from '../../api/meta/validate.ts';
import { checkPathSegment } from '../../api/names.ts';
import { jsonObjects, textOrEmpty, type JsonObject } from '../../base/json.ts';
import { tooLong } from '../../api/field-errors.ts';
import { fieldManagerErrors } from './request-options.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import { sameTyped } from '../../base/same-json.ts';

export function newMetaErrors(served: ServedResource, object: JsonObject): readonly FieldError[] {
  const { group, kind, namespaced } = served;
  return [
    ...validateObjectMeta(object, { group, kind, namespaced, checkName: served.behavior.checkName }),
    ...finalizerErrors(served, object),
    ...managerErrors(object),
  ];
}

function changedMetaErrors(served: ServedResource, object: JsonObject, old: JsonObject): readonly FieldError[] {
  return [...validateObjectMetaUpdate(object, old), ...finalizerErrors(served, object), ...managerErrors(object)];
}

/** The metadata errors of any update. Upstream validates the new metadata, then the change. */
function commonMetaErrors(
  { group, kind, namespaced }: ServedResource,
  object: JsonObject,
  old: JsonObject,
): readonly FieldError[] {
  const managers = managerErrors(object);
  return [
    ...validateObjectMeta(object, { group, kind, namespaced, checkName: checkPathSegment }),
    ...managers,
    ...validateObjectMetaUpdate(object, old),
    ...managers,
  ];
}

/** Groups and resources whose finalizers need no domain prefix; neither do those of custom kinds. */
const unprefixedFinalizers: ReadonlySet<string> = new Set([
  'admissionregistration.k8s.io',
  'apiextensions.k8s.io',
  'apiregistration.k8s.io',
  'coordination.k8s.io',
  'events',
  'runtimeclasses.node.k8s.io',
  'poddisruptionbudgets.policy',
]);

function finalizerErrors(served: ServedResource, object: JsonObject): readonly FieldError[] {
  return served.custom !== undefined ||
    unprefixedFinalizers.has(served.group) ||
    unprefixedFinalizers.has(served.qualified)
    ? []
    : unqualifiedFinalizerErrors(object);
}

/**
 * How many more times upstream's validation of a kind checks the metadata of an update: as a change (`changed`) and as
 * that of a new object (`fresh`).
 */
interface Rounds {
  readonly changed: number;
  readonly fresh: number;
}

const subresourceBytesMax = 256;

const changedOnly: Rounds = { changed: 1, fresh: 0 };
const changedAndFresh: Rounds = { changed: 1, fresh: 1 };
const freshOnly: Rounds = { changed: 0, fresh: 1 };
const never: Rounds = { changed: 0, fresh: 0 };

const roundsOf: ReadonlyMap<string, Rounds> = new Map([
  ...[
    'configmaps',
    'secrets',
    'serviceaccounts',
    'pods',
    'nodes',
    'namespaces',
    'persistentvolumeclaims',
    'endpoints',
    'replicationcontrollers',
    'jobs.batch',
    'controllerrevisions.apps',
    'roles.rbac.authorization.k8s.io',
    'clusterroles.rbac.authorization.k8s.io',
    'rolebindings.rbac.authorization.k8s.io',
    'clusterrolebindings.rbac.authorization.k8s.io',
    'storageclasses.storage.k8s.io',
    'csistoragecapacities.storage.k8s.io',
    'volumeattributesclasses.storage.k8s.io',
    'deviceclasses.resource.k8s.io',
    'resourceclaims.resource.k8s.io',
    'resourceclaimtemplates.resource.k8s.io',
    'endpointslices.discovery.k8s.io',
    'runtimeclasses.node.k8s.io',
    'ingresses.networking.k8s.io',
    'ingressclasses.networking.k8s.io',
    'certificatesigningrequests.certificates.k8s.io',
    'apiservices.apiregistration.k8s.io',
  ].map((name) => [name, changedAndFresh] as const),
  ...[
    'limitranges',
    'flowschemas.flowcontrol.apiserver.k8s.io',
    'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io',
    'csinodes.storage.k8s.io',
    'volumeattachments.storage.k8s.io',
    'validatingadmissionpolicies.admissionregistration.k8s.io',
    'validatingadmissionpolicybindings.admissionregistration.k8s.io',
    'mutatingadmissionpolicies.admissionregistration.k8s.io',
    'mutatingadmissionpolicybindings.admissionregistration.k8s.io',
  ].map((name) => [name, freshOnly] as const),
  ['persistentvolumes', { changed: 0, fresh: 2 }],
  ...['events', 'poddisruptionbudgets.policy'].map((name) => [name, never] as const),
]);

/** Whether upstream's rules of the kind include its metadata. */
export function checksMetadata({ qualified }: ServedResource): boolean {
  return roundsOf.get(qualified) !== never;
}

/**
 * Returns each metadata error as often as upstream reports it: once for the checks of all kinds, then for each check of
 * this kind.
 */
export function repeatedMetaErrors(served: ServedResource, object: JsonObject, old: JsonObject): readonly FieldError[] {
  return metaErrorsIn(roundsOf.get(served.qualified) ?? changedOnly, served, object, old);
}

const statusRoundsOf: ReadonlyMap<string, Rounds> = new Map([
  ['cronjobs.batch', never],
  ['volumeattachments.storage.k8s.io', freshOnly],
]);

/** Returns the metadata errors of an update through a subresource. */
export function partMetaErrors(served: ServedResource, object: JsonObject, old: JsonObject): readonly FieldError[] {
  return metaErrorsIn(statusRoundsOf.get(served.qualified) ?? changedOnly, served, object, old);
}

function metaErrorsIn(
  { changed, fresh }: Rounds,
  served: ServedResource,
  object: JsonObject,
  old: JsonObject,
): readonly FieldError[] {
  const asChanged = changedMetaErrors(served, object, old);
  const [metadata, before] = [metadataOf(object), metadataOf(old)];
  // A new object is checked for these fields, a change is not. If they are unchanged they are still valid.
  if (
    asChanged.length === 0 &&
    metadata['generateName'] === before['generateName'] &&
    sameTyped(metadata['finalizers'], before['finalizers'])
  )
    return asChanged;
  const asNew = fresh === 0 ? [] : newMetaErrors(served, object);
  return [
    commonMetaErrors(served, object, old),
    ...Array.from({ length: changed }, () => asChanged),
    ...Array.from({ length: fresh }, () => asNew),
  ].flat();
}

/** Validates the manager names in managedFields. Entries that could not be decoded have been dropped before. */
function managerErrors(object: JsonObject): readonly FieldError[] {
  const entries = metadataOf(object)['managedFields'];
  return jsonObjects(entries).flatMap(({ manager, subresource }, index) => [
    ...fieldManagerErrors(textOrEmpty(manager), `metadata.managedFields[${String(index)}].manager`),
    ...(Buffer.byteLength(textOrEmpty(subresource)) > subresourceBytesMax
      ? [tooLong(`metadata.managedFields[${String(index)}].subresource`, subresourceBytesMax)]
      : []),
  ]);
}
