import type { Call } from '../command.ts';
import { Failure } from '../failure.ts';
import { truth } from '../flags/flags.ts';
import type { KubeObject } from '../server/object.ts';
import { type ObjectPlace, pathOf, type Query } from '../server/server.ts';
import { dryRunOf } from './dry-run.ts';

export type PatchType = 'strategic' | 'merge' | 'json' | 'apply';

export const patchTypes: Readonly<Record<PatchType, string>> = {
  strategic: 'application/strategic-merge-patch+json',
  merge: 'application/merge-patch+json',
  json: 'application/json-patch+json',
  apply: 'application/apply-patch+yaml',
};

/** How the server treats fields that it does not know: from --validate, for commands that have it. */
export function validationOf({ flags }: Call): string {
  const value = flags.text('validate', 'strict');
  const meaning = truth(value);
  if (meaning !== undefined) return meaning ? 'Strict' : 'Ignore';
  const known: Readonly<Record<string, string>> = { strict: 'Strict', warn: 'Warn', ignore: 'Ignore' };
  const directive = known[value];
  if (directive === undefined)
    throw new Failure(
      `error: invalid - validate option ${JSON.stringify(value)}; must be one of: strict (or true), warn, ignore (or false)`,
    );
  return directive;
}

/** `manager` owns the written fields unless --field-manager names another. */
function writeQuery(call: Call, manager: string | undefined, validated: boolean): Query {
  return {
    dryRun: dryRunOf(call) === 'server' ? 'All' : undefined,
    fieldManager: manager === undefined ? undefined : call.flags.text('field-manager', manager),
    fieldValidation: validated ? validationOf(call) : undefined,
  };
}

export async function createObject(
  call: Call,
  { kind, namespace }: ObjectPlace,
  object: KubeObject,
  manager: string | undefined,
  validated = true,
): Promise<KubeObject> {
  const { resourceVersion: _, ...metadata } = object.metadata;
  return call.server.json('POST', pathOf({ kind, namespace }), {
    body: { ...object, metadata },
    query: writeQuery(call, manager, validated),
  });
}

export interface Patch {
  readonly type: PatchType;
  readonly body: unknown;
  /** Undefined for commands that name no field manager. */
  readonly manager: string | undefined;
  readonly subresource?: string | undefined;
  readonly force?: boolean;
  /** Whether --validate counts. */
  readonly validated?: boolean;
}

export async function patchObject(call: Call, place: ObjectPlace, patch: Patch): Promise<KubeObject> {
  return call.server.json('PATCH', pathOf(place, patch.subresource), {
    body: patch.body,
    contentType: patchTypes[patch.type],
    query: { ...writeQuery(call, patch.manager, patch.validated === true), force: patch.force },
  });
}

/** Without a resourceVersion the object replaces whatever is there now. */
export async function replaceObject(
  call: Call,
  place: ObjectPlace,
  object: KubeObject,
  { manager, subresource }: { readonly manager: string; readonly subresource?: string | undefined },
): Promise<KubeObject> {
  let { resourceVersion } = object.metadata;
  if (resourceVersion === undefined)
    resourceVersion = await call.server.get(place, subresource).then(
      ({ metadata }) => metadata.resourceVersion,
      () => undefined,
    );
  return call.server.json('PUT', pathOf(place, subresource), {
    body: { ...object, metadata: { ...object.metadata, resourceVersion } },
    query: writeQuery(call, manager, true),
  });
}
