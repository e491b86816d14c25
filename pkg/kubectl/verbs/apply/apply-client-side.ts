import { sleep } from '../../../base/clock.ts';
import type { JsonObject, JsonValue } from '../../../base/json.ts';
import { isJsonObject } from '../../../base/json.ts';
import { jsonText } from '../../../base/json-text.ts';
import { withChangeCause } from '../../changes/change-cause.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import { lastApplied, withAppliedAnnotation } from '../../changes/last-applied.ts';
import { threeWayPatch } from '../../changes/three-way-patch.ts';
import { createObject, patchObject } from '../../changes/write-requests.ts';
import type { Call } from '../../command.ts';
import { Failure, plainMessage, StatusError, withOperation } from '../../failure.ts';
import type { FoundObject } from '../../objects/read-objects.ts';
import { asJson, fromJson, type KubeObject, objectName } from '../../server/object.ts';
import { type ObjectLocation, pathOf } from '../../server/server.ts';
import { deleteOptionsOf } from '../delete/delete.ts';
import { overwriteConflict } from './overwrite-conflict.ts';
import { withSortedKeys } from '../../../base/sort-keys.ts';

export interface AppliedObject {
  readonly object: KubeObject;
  readonly done: string;
}

const manager = 'kubectl-client-side-apply';
/** The maximum number of attempts after update conflicts. */
const attemptsMax = 5;
const pauseMs = 1000;

/** Computes the patch on the client and sends it. */
export async function applyClientSide(call: Call, manifest: FoundObject): Promise<AppliedObject> {
  const { kind, namespace, file = '' } = manifest;
  const name = objectName(manifest.object);
  const { generateName = '' } = manifest.object.metadata;
  if (name === '' && generateName !== '')
    throw new Failure(`error: from ${generateName}: cannot use generate name with apply`);
  const object = withAppliedAnnotation(withChangeCause(call, manifest.object));
  const location: ObjectLocation = { kind, namespace, name };
  const live = await readLive(call, location, file);
  if (live === undefined) {
    const wanted = fromJson(withoutNulls(asJson(object)) as JsonObject);
    if (dryRunOf(call) === 'client') return { object: wanted, done: 'created' };
    return {
      object: await createObject(call, location, wanted, manager).catch(withOperation('creating', file)),
      done: 'created',
    };
  }
  if (live.metadata.annotations?.[lastApplied] === undefined)
    call.terminal.err(
      `Warning: resource ${kind.plural}/${name} is missing the ${lastApplied} annotation which is required by kubectl apply. kubectl apply should only be used on resources created declaratively by either kubectl create --save-config or kubectl apply. The missing annotation will be patched automatically.\n`,
    );
  return patchLive(call, location, { live, object, file });
}

async function readLive(call: Call, location: ObjectLocation, file: string): Promise<KubeObject | undefined> {
  return call.server.get(location).catch((err: unknown) => {
    if (err instanceof StatusError && err.is('NotFound')) return undefined;
    return withOperation(`retrieving current configuration of:\n${described(location)}\nfrom server for:`, file)(err);
  });
}

interface Change {
  readonly live: KubeObject;
  readonly object: KubeObject;
  readonly file: string;
}

async function patchLive(call: Call, location: ObjectLocation, { live, object, file }: Change): Promise<AppliedObject> {
  let present = live;
  for (let attempt = 1; ; attempt++) {
    const { type, body, result } = threeWayPatch(present, object, location.kind);
    if (Object.keys(body).length === 0) return { object: present, done: 'unchanged' };
    if (!call.flags.on('overwrite', true)) rejectConflict(call, location, { live: present, object, file }, body);
    if (dryRunOf(call) === 'client') return { object: result(), done: 'configured' };
    try {
      return {
        object: await patchObject(call, location, { type, body, manager, validated: true }),
        done: 'configured',
      };
    } catch (err) {
      if (!(err instanceof StatusError)) throw err;
      if (err.is('Conflict') && attempt <= attemptsMax) {
        if (attempt > 1) await sleep(call.terminal.clock, pauseMs, { signal: call.signal });
        present = await call.server.json<KubeObject>('GET', pathOf(location));
        continue;
      }
      if (call.flags.on('force') && (err.is('Conflict') || err.is('Invalid')))
        return recreate(call, location, object, present).catch(
          withOperation(
            `applying patch:\n${jsonText(withSortedKeys(asJson(object)))}\n\nto:\n${described(location)}\nfor:`,
            file,
          ),
        );
      const operationName = `applying patch:\n${jsonText(withSortedKeys(body))}\nto:\n${described(location)}\nfor:`;
      return withOperation(
        operationName,
        file,
      )(new StatusError({ ...err.status, message: patching(err.message, file) }));
    }
  }
}

function rejectConflict(call: Call, location: ObjectLocation, { live, object, file }: Change, patch: JsonObject): void {
  const conflict = overwriteConflict(live, patch, location.kind);
  if (conflict === undefined) return;
  // Upstream tries each of its schema sources in turn.
  for (const source of call.flags.on('openapi-patch', true) ? ['openapi v3', 'openapi'] : [])
    call.terminal.err(`warning: error calculating patch from ${source} spec: ${conflict}\n`);
  const original = live.metadata.annotations?.[lastApplied] ?? '';
  const encoded = (each: KubeObject): string => `${jsonText(withSortedKeys(asJson(each)))}\n`;
  const reason = `creating patch with:\noriginal:\n${original}\nmodified:\n${encoded(object)}\ncurrent:\n${encoded(live)}\nfor: ${conflict}`;
  const message = dryRunOf(call) === 'client' ? reason : patching(reason, file);
  withOperation(`applying patch:\n\nto:\n${described(location)}\nfor:`, file)(new Failure(`error: ${message}`));
}

const patching = (message: string, file: string): string => `error when patching ${JSON.stringify(file)}: ${message}`;

/** Implements --force: deletes and recreates the object to change an immutable field. */
async function recreate(
  call: Call,
  location: ObjectLocation,
  object: KubeObject,
  live: KubeObject,
): Promise<AppliedObject> {
  await call.server.text('DELETE', pathOf(location), {
    body: deleteOptionsOf(call),
  });
  const endMs = call.terminal.clock.monotonicMs() + call.flags.ms('timeout', 0);
  for (;;) {
    const alreadyExists = await call.server.json('GET', pathOf(location)).then(
      () => true,
      (err: unknown) => {
        if (err instanceof StatusError && err.is('NotFound')) return false;
        throw err;
      },
    );
    if (!alreadyExists) break;
    if (call.flags.ms('timeout', 0) > 0 && call.terminal.clock.monotonicMs() > endMs)
      throw new Failure('error: timed out waiting for the condition');
    await sleep(call.terminal.clock, pauseMs, { signal: call.signal });
  }
  try {
    return { object: await createObject(call, location, object, manager), done: 'configured' };
  } catch (err) {
    // The old object is gone, so put it back.
    await createObject(call, location, live, manager).catch((second: unknown) => {
      throw new Failure(
        `error: An error occurred force-replacing the existing object with the newly provided one:\n\n${plainMessage(err)}.\n\nAdditionally, an error occurred attempting to restore the original object:\n\n${plainMessage(second)}`,
      );
    });
    throw err;
  }
}

function described({ kind, name, namespace }: ObjectLocation): string {
  const group = kind.group === '' ? '' : kind.group;
  return `Resource: ${JSON.stringify(`${group}/${kind.version}, Resource=${kind.plural}`)}, GroupVersionKind: ${JSON.stringify(`${group}/${kind.version}, Kind=${kind.kind}`)}\nName: ${JSON.stringify(name ?? '')}, Namespace: ${JSON.stringify(namespace ?? '')}`;
}

/** A null in a manifest deletes a field, which has no meaning for a new object. */
function withoutNulls(value: JsonValue | undefined): JsonValue | undefined {
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map((item) => withoutNulls(item) ?? null);
  if (!isJsonObject(value)) return value;
  const members = Object.entries(value).filter(([, member]) => member !== null);
  return Object.fromEntries(members.map(([key, member]) => [key, withoutNulls(member)]));
}
