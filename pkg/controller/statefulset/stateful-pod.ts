import type { NewObject } from '../../client/resource.ts';
import type { ControllerRevision, StatefulSet } from '../../generated/types/apps-v1.ts';
import type { PersistentVolumeClaim, Pod, PodTemplateSpec, Volume } from '../../generated/types/core-v1.ts';
import { revisionHashLabel } from '../history/revisions.ts';
import { podFromTemplate } from '../pod-control.ts';
import { claimOwner } from './claim-retention.ts';
import { podIndexLabel, statefulPodNameLabel } from './plan.ts';

/** Returns the pod template that a revision stores. */
export function templateOf(revision: ControllerRevision): PodTemplateSpec {
  const { $patch: _, ...template } = (
    revision.data as { readonly spec: { readonly template: Record<string, unknown> } }
  ).spec.template;
  return template as PodTemplateSpec;
}

export function claimName(template: PersistentVolumeClaim, set: StatefulSet, ordinal: number): string {
  return `${template.metadata.name ?? ''}-${set.metadata.name ?? ''}-${ordinal}`;
}

/** Returns whether the claim's name is that of a claim of this StatefulSet, for any ordinal. */
export function isClaimOf(set: StatefulSet, claim: PersistentVolumeClaim): boolean {
  const { name = '' } = claim.metadata;
  const end = name.lastIndexOf('-') + 1;
  return (
    /^\d+$/.test(name.slice(end)) &&
    (set.spec.volumeClaimTemplates ?? []).some((template) => claimName(template, set, Number(name.slice(end))) === name)
  );
}

/** Returns the claims of one ordinal. They are kept when the pod is deleted and used by its replacement. */
export function volumeClaimsOf(set: StatefulSet, ordinal: number): readonly NewObject<PersistentVolumeClaim>[] {
  const owner = claimOwner(set, ordinal, undefined);
  return (set.spec.volumeClaimTemplates ?? []).map((template) => {
    // The API server sets the remaining fields.
    const { generateName, labels, annotations, finalizers, ownerReferences = [] } = template.metadata;
    const hasController = ownerReferences.some(({ controller }) => controller === true);
    const owners = owner === undefined || hasController ? ownerReferences : [...ownerReferences, owner];
    return {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: {
        namespace: set.metadata.namespace,
        name: claimName(template, set, ordinal),
        labels: { ...labels, ...set.spec.selector.matchLabels },
        ...(generateName !== undefined && { generateName }),
        ...(annotations !== undefined && { annotations }),
        ...(finalizers !== undefined && { finalizers }),
        ...(owners.length > 0 && { ownerReferences: owners }),
      },
      spec: template.spec,
    };
  });
}

/** Builds the pod of one ordinal, with its name, host name, labels and volumes. */
export function statefulPod(
  set: StatefulSet,
  template: PodTemplateSpec,
  ordinal: number,
  revision: string,
): NewObject<Pod> {
  const name = `${set.metadata.name ?? ''}-${ordinal}`;
  const pod = podFromTemplate(template, set, name);
  const labels = {
    ...pod.metadata.labels,
    [statefulPodNameLabel]: name,
    [podIndexLabel]: String(ordinal),
    [revisionHashLabel]: revision,
  };
  const claimed = (set.spec.volumeClaimTemplates ?? []).map(
    (claim): Volume => ({
      name: claim.metadata.name ?? '',
      persistentVolumeClaim: { claimName: claimName(claim, set, ordinal) },
    }),
  );
  const own = (pod.spec.volumes ?? []).filter((volume) => !claimed.some((claim) => claim.name === volume.name));
  const volumes = [...claimed, ...own];
  return {
    ...pod,
    metadata: { ...pod.metadata, labels },
    spec: {
      ...pod.spec,
      hostname: name,
      ...((set.spec.serviceName ?? '') === '' ? {} : { subdomain: set.spec.serviceName }),
      ...(volumes.length === 0 ? {} : { volumes }),
    },
  };
}
