import type { Call } from '../command.ts';
import type { KubeObject } from '../server/object.ts';
import { withChangeCause } from './change-cause.ts';
import { dryRunOf } from './dry-run.ts';
import { withSavedTypedConfig } from './last-applied.ts';
import { createObject } from './write-requests.ts';

/** Creates an object that `run`, `expose` or `autoscale` has generated, unless this is a client dry run. */
export async function createGenerated(
  call: Call,
  resource: string,
  generated: KubeObject,
  manager: string,
): Promise<KubeObject> {
  const { flags, server, namespace } = call;
  const object = withChangeCause(call, generated);
  if (dryRunOf(call) === 'client')
    return flags.isSet('namespace') ? { ...object, metadata: { ...object.metadata, namespace } } : object;
  const location = { kind: await server.kind(resource), namespace };
  return createObject(call, location, withSavedTypedConfig(object, flags.on('save-config')), manager, false);
}
