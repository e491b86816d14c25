import type { Call } from '../command.ts';
import { Failure } from '../failure.ts';
import { goBoolean } from '../../base/flags/scan-flags.ts';
import type { KubeObject } from '../server/object.ts';
import { type ObjectLocation, pathOf, type Query } from '../server/server.ts';
import { dryRunOf } from './dry-run.ts';

export type PatchType = 'strategic' | 'merge' | 'json' | 'apply';

export const patchTypes: Readonly<Record<PatchType, string>> = {
  strategic: 'application/strategic-merge-patch+json',
  merge: 'application/merge-patch+json',
  json: 'application/json-patch+json',
  apply: 'application/apply-patch+yaml',
};

/** Converts --validate to the server's fieldValidation parameter. */
export function validationOf({ flags }: Call): string {
  const value = flags.text('validate', 'strict');
  const meaning = goBoolean(value);
  if (meaning !== undefined) return meaning ? 'Strict' : 'Ignore';
  const known: Readonly<Record<string, string>> = { strict: 'Strict', warn: 'Warn', ignore: 'Ignore' };
  const directive = known[value];
  if (directive === undefined)
    throw new Failure(
      `error: invalid - validate option ${JSON.stringify(value)}; must be one of: strict (or true), warn, ignore (or false)`,
    );
  return directive;
}

/** `manager` is the default for --field-manager. */
function writeQuery(call: Call, manager: string | undefined, validated: boolean): Query {
  return {
    dryRun: dryRunOf(call) === 'server' ? 'All' : undefined,
    fieldManager: manager === undefined ? undefined : call.flags.text('field-manager', manager),
    fieldValidation: validated ? validationOf(call) : undefined,
  };
}

export async function createObject(
  call: Call,
  { kind, namespace }: ObjectLocation,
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
  /** Undefined for commands that send no field manager. */
  readonly manager: string | undefined;
  readonly subresource?: string | undefined;
  readonly force?: boolean;
  /** Whether --validate applies. */
  readonly validated?: boolean;
}

export async function patchObject(call: Call, location: ObjectLocation, patch: Patch): Promise<KubeObject> {
  return call.server.json('PATCH', pathOf(location, patch.subresource), {
    body: patch.body,
    contentType: patchTypes[patch.type],
    query: { ...writeQuery(call, patch.manager, patch.validated === true), force: patch.force },
  });
}

/** An object without a resourceVersion replaces the current version. */
export async function replaceObject(
  call: Call,
  location: ObjectLocation,
  object: KubeObject,
  { manager, subresource }: { readonly manager: string; readonly subresource?: string | undefined },
): Promise<KubeObject> {
  let { resourceVersion } = object.metadata;
  if (resourceVersion === undefined)
    resourceVersion = await call.server.get(location, subresource).then(
      ({ metadata }) => metadata.resourceVersion,
      () => undefined,
    );
  return call.server.json('PUT', pathOf(location, subresource), {
    body: { ...object, metadata: { ...object.metadata, resourceVersion } },
    query: writeQuery(call, manager, true),
  });
}
