import { jsonText } from '../../../base/json-text.ts';
import { withChangeCause } from '../../changes/change-cause.ts';
import { patchObject } from '../../changes/write-requests.ts';
import type { Call } from '../../command.ts';
import { Failure, StatusError } from '../../failure.ts';
import type { FoundObject } from '../../objects/read-objects.ts';
import { type KubeObject, objectName } from '../../server/object.ts';
import type { AppliedObject } from './apply-client-side.ts';
import { migrateFields } from './migrate-fields.ts';

const manager = 'kubectl';

const whatToDo = `Please review the fields above--they currently have other managers. Here
are the ways you can resolve this warning:
* If you intend to manage all of these fields, please re-run the apply
  command with the \`--force-conflicts\` flag.
* If you do not intend to manage all of the fields, please edit your
  manifest to remove references to the fields that should keep their
  current managers.
* You may co-own fields by updating your manifest to match the existing
  value; in this case, you'll become the manager if the other manager(s)
  stop managing the field (remove it from their configuration).
See https://kubernetes.io/docs/reference/using-api/server-side-apply/#conflicts`;

/** Sends the manifest unchanged. The server merges it and tracks field ownership. */
export async function applyServerSide(call: Call, manifest: FoundObject): Promise<AppliedObject> {
  const { kind, namespace } = manifest;
  const object = withChangeCause(call, manifest.object);
  const patch = {
    type: 'apply',
    body: jsonText(object),
    manager,
    force: call.flags.on('force-conflicts'),
    subresource: call.flags.text('subresource'),
    validated: true,
  } as const;
  const location = { kind, namespace, name: objectName(object) };
  const send = (): Promise<KubeObject> => patchObject(call, location, patch);
  const reply = await send().catch((err: unknown) => {
    if (err instanceof StatusError && err.is('Conflict')) throw new Failure(`error: ${err.message}\n${whatToDo}`);
    throw err;
  });
  return { object: await migrateFields(call, location, reply, send), done: 'serverside-applied' };
}
