import { isJsonObject, type JsonObject, type JsonValue } from '../../../base/json.ts';
import { jsonText } from '../../../base/json-text.ts';
import type { ManagedFieldsEntry } from '../../../generated/types/meta-v1.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import { lastApplied } from '../../changes/last-applied.ts';
import { patchObject, patchTypes, validationOf } from '../../changes/write-requests.ts';
import type { Call } from '../../command.ts';
import { StatusError } from '../../failure.ts';
import type { KubeObject } from '../../server/object.ts';
import { type ObjectLocation, pathOf } from '../../server/server.ts';

const fieldsOf = ({ fieldsV1 }: ManagedFieldsEntry): JsonObject => (isJsonObject(fieldsV1) ? fieldsV1 : {});

/** Returns the managers that own the annotation of client-side apply. */
function annotationOwners({ metadata }: KubeObject, operation: 'Apply' | 'Update'): readonly ManagedFieldsEntry[] {
  const path = ['f:metadata', 'f:annotations', `f:${lastApplied}`];
  const owns = (entry: ManagedFieldsEntry): boolean =>
    path.reduce<JsonValue | undefined>((set, key) => (isJsonObject(set) ? set[key] : undefined), fieldsOf(entry)) !==
    undefined;
  return (metadata.managedFields ?? []).filter((entry) => entry.operation === operation && owns(entry));
}

/** In a field set, `{}` marks a member, and so does a "." key in a field with children. */
function union(left: JsonObject, right: JsonObject): JsonObject {
  const joined = Object.entries(right).map(([key, theirs]) => {
    const ours = left[key];
    if (!isJsonObject(ours) || !isJsonObject(theirs)) return [key, theirs];
    const isLeaf = [ours, theirs].map((set) => Object.keys(set).length === 0);
    return [key, { ...(isLeaf[0] !== isLeaf[1] && { '.': {} }), ...union(ours, theirs) }];
  });
  return { ...left, ...(Object.fromEntries(joined) as JsonObject) };
}

/** Returns the entries after `manager` has taken over the fields of client-side apply; undefined if there are none. */
function migratedEntries(object: KubeObject, manager: string): readonly ManagedFieldsEntry[] | undefined {
  const names = annotationOwners(object, 'Update').map((entry) => entry.manager);
  const entries = (object.metadata.managedFields ?? []).filter(() => names.length > 0);
  const isMain = ({ subresource = '' }: ManagedFieldsEntry): boolean => subresource === '';
  const old = entries.filter((entry) => isMain(entry) && entry.operation === 'Update' && names.includes(entry.manager));
  const target =
    entries.find((entry) => isMain(entry) && entry.operation === 'Apply' && entry.manager === manager) ?? old[0];
  if (target === undefined || old.length === 0) return undefined;
  const fieldsV1 = old
    .filter(({ apiVersion }) => apiVersion === target.apiVersion)
    .map(fieldsOf)
    .reduce(union, fieldsOf(target));
  return entries.flatMap((entry) =>
    entry === target ? [{ ...entry, manager, operation: 'Apply', fieldsV1 }] : old.includes(entry) ? [] : [entry],
  );
}

/** Gives the last-applied annotation its own manager, so that it is kept and client-side apply still works. */
function keepAnnotation(
  call: Call,
  location: ObjectLocation,
  { apiVersion, kind, metadata }: KubeObject,
): Promise<KubeObject> {
  const { name, namespace, annotations = {} } = metadata;
  return call.server.json('PATCH', pathOf(location), {
    body: jsonText({
      apiVersion,
      kind,
      metadata: { annotations: { [lastApplied]: annotations[lastApplied] }, name, namespace },
    }),
    contentType: patchTypes.apply,
    query: {
      dryRun: dryRunOf(call) === 'server' ? 'All' : undefined,
      fieldManager: 'kubectl-last-applied',
      fieldValidation: validationOf(call),
    },
  });
}

/**
 * Transfers the fields of client-side apply to the server-side apply manager, and applies again. Otherwise a field that
 * was removed from the manifest would never be deleted.
 */
export async function migrateFields(
  call: Call,
  location: ObjectLocation,
  applied: KubeObject,
  applyAgain: () => Promise<KubeObject>,
): Promise<KubeObject> {
  const manager = call.flags.text('field-manager', 'kubectl');
  let object = applied;
  let problem = `failed to migrate ${lastApplied} for Server-Side Apply`;
  try {
    const hasAnnotation = object.metadata.annotations?.[lastApplied] !== undefined;
    if (manager === 'kubectl' && hasAnnotation && annotationOwners(object, 'Apply').length === 0)
      object = await keepAnnotation(call, location, object);
    const entries = migratedEntries(object, manager);
    if (entries === undefined) return object;
    problem = 'server rejected managed fields migration to Server-Side Apply';
    const body = [
      { op: 'replace', path: '/metadata/managedFields', value: entries },
      { op: 'replace', path: '/metadata/resourceVersion', value: object.metadata.resourceVersion },
    ];
    object = await patchObject(call, location, { type: 'json', body, manager, validated: true });
    problem = 'failed to re-apply configuration after performing Server-Side Apply migration';
    return await applyAgain();
  } catch (err) {
    if (!(err instanceof StatusError)) throw err;
    call.terminal.err(
      `Warning: ${problem}. This is non-fatal and will be retried next time you apply. Error: ${err.message}\n`,
    );
    return object;
  }
}
