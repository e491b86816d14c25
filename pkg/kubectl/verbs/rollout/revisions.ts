import { applyStrategicMergePatch } from '../../../api/patch/strategic-merge.ts';
import { typeNameOf } from '../../../api/codec/find-type.ts';
import { formatLabelSelector } from '../../../api/selectors/label-selector.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { ControllerRevision, ReplicaSet } from '../../../generated/types/apps-v1.ts';
import type { PodTemplateSpec } from '../../../generated/types/core-v1.ts';
import type { LabelSelector } from '../../../generated/types/meta-v1.ts';
import { changeCause } from '../../changes/change-cause.ts';
import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import type { FoundObject } from '../../objects/read-objects.ts';
import { asTyped, asJson, type KubeObject } from '../../server/object.ts';
import { revisionAnnotation } from './status.ts';

/** A current or previous pod template of a workload. */
export interface Revision {
  readonly number: number;
  readonly cause: string | undefined;
  readonly template: PodTemplateSpec;
  /** The ReplicaSet or ControllerRevision that stores it. */
  readonly source: KubeObject;
}

/** Returns the revisions, oldest first. Throws Failure for kinds without a history. */
export async function revisionsOf(call: Call, { kind, object, namespace }: FoundObject): Promise<readonly Revision[]> {
  const name = kind.group === '' ? kind.kind : `${kind.kind}.${kind.group}`;
  const isDeployment = kind.kind === 'Deployment';
  if (!isDeployment && kind.kind !== 'DaemonSet' && kind.kind !== 'StatefulSet')
    throw new Failure(
      ['Job', 'CronJob', 'Pod', 'ReplicaSet', 'ReplicationController'].includes(kind.kind)
        ? `error: no history viewer has been implemented for "${name}"`
        : `error: error retrieving history for "${name}", no visitor method exists for {${kind.group} ${kind.kind}}`,
    );
  const { selector } = object['spec'] as { readonly selector?: LabelSelector };
  const sources = await call.server.list(
    { kind: await call.server.kind(isDeployment ? 'replicasets.apps' : 'controllerrevisions.apps'), namespace },
    { labelSelector: formatLabelSelector(selector) },
  );
  return (sources.items ?? [])
    .filter(({ metadata }) =>
      metadata.ownerReferences?.some(({ uid, controller }) => controller === true && uid === object.metadata.uid),
    )
    .map((source) => (isDeployment ? ofReplicaSet(source) : ofControllerRevision(source, object)))
    .sort((a, b) => a.number - b.number);
}

function ofReplicaSet(source: KubeObject): Revision {
  const { metadata, spec } = asTyped<ReplicaSet>(source);
  return {
    number: Number(metadata.annotations?.[revisionAnnotation] ?? 0),
    cause: metadata.annotations?.[changeCause],
    template: spec.template ?? { spec: { containers: [] } },
    source,
  };
}

function ofControllerRevision(source: KubeObject, owner: KubeObject): Revision {
  const { metadata, revision, data } = asTyped<ControllerRevision>(source);
  const typeName = typeNameOf('apps', 'v1', owner.kind) ?? '';
  const before = asTyped<{
    readonly spec: { readonly template: PodTemplateSpec };
  }>(applyStrategicMergePatch(asJson(owner), (data ?? {}) as JsonObject, typeName));
  return {
    number: revision,
    cause: metadata.annotations?.[changeCause],
    template: before.spec.template,
    source,
  };
}
