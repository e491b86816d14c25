import { dryRunOf } from '../../changes/dry-run.ts';
import { lastApplied } from '../../changes/last-applied.ts';
import type { ResultPrinter } from '../../changes/result-printer.ts';
import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { logLine } from '../../output/log-line.ts';
import type { Kind } from '../../server/kind.ts';
import { objectName } from '../../server/object.ts';
import { pathOf } from '../../server/server.ts';
import { deleteOptionsOf } from '../delete/delete.ts';
import type { AppliedObject } from './apply-client-side.ts';

/** The kinds that are pruned unless --prune-allowlist is set. */
const defaultKinds = [
  ...['ConfigMap', 'Endpoints', 'PersistentVolumeClaim', 'Pod', 'ReplicationController', 'Secret', 'Service'].map(
    (kind) => `core/v1/${kind}`,
  ),
  ...['batch/v1/Job', 'batch/v1/CronJob', 'networking.k8s.io/v1/Ingress'],
  ...['DaemonSet', 'Deployment', 'ReplicaSet', 'StatefulSet'].map((kind) => `apps/v1/${kind}`),
  ...['core/v1/Namespace', 'core/v1/PersistentVolume'],
];

async function kindNamed(call: Call, name: string): Promise<Kind> {
  const [group = '', version = '', kind = '', ...more] = name.split('/');
  if (kind === '' || more.length > 0)
    throw new Failure(`error: invalid GroupVersionKind format: ${name}, please follow <group/version/kind>`);
  const apiVersion = group === 'core' || group === '' ? version : `${group}/${version}`;
  const found = await call.server.kindOf({ apiVersion, kind });
  if (found === undefined)
    throw new Failure(`error: no matches for kind ${JSON.stringify(kind)} in version ${JSON.stringify(apiVersion)}`);
  return found;
}

/** Deletes previously applied objects that are no longer in the manifests. */
export async function pruneOthers(call: Call, applied: readonly AppliedObject[], print: ResultPrinter): Promise<void> {
  const { flags, server } = call;
  const uids = new Set(applied.map(({ object }) => object.metadata.uid));
  const namespaces = new Set(applied.flatMap(({ object }) => object.metadata.namespace ?? []));
  if (flags.isSet('namespace')) namespaces.add(call.namespace);
  if (!flags.has('prune-allowlist'))
    call.terminal.err(
      logLine(
        call.terminal,
        'W',
        'prune.go:71',
        'Deprecated: kubectl apply will no longer prune non-namespaced resources by default when used with the --namespace flag in a future release. To preserve the current behaviour, list the resources you want to target explicitly in the --prune-allowlist flag.',
      ),
    );
  const query = { labelSelector: flags.text('selector', '') };
  for (const name of flags.has('prune-allowlist') ? flags.all('prune-allowlist') : defaultKinds) {
    const kind = await kindNamed(call, name);
    for (const namespace of kind.namespaced ? namespaces : [undefined])
      for (const object of (await server.list({ kind, namespace }, query)).items ?? []) {
        if (object.metadata.annotations?.[lastApplied] === undefined || uids.has(object.metadata.uid)) continue;
        if (dryRunOf(call) !== 'client')
          await server.text('DELETE', pathOf({ kind, namespace, name: objectName(object) }), {
            body: { ...deleteOptionsOf(call), ...(dryRunOf(call) === 'server' && { dryRun: ['All'] }) },
          });
        print(object, 'pruned');
      }
  }
}
