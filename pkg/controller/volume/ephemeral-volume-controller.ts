import { ephemeralClaims } from '../../api/volumes.ts';
import { errorMessage } from '../../base/errors.ts';
import { isNamespaceTerminating } from '../../client/client-error.ts';
import { keyOf } from '../../client/resource.ts';
import { persistentVolumeClaims, pods } from '../../client/resources.ts';
import type { PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';
import { controllerReferenceTo } from '../pod-control.ts';

/**
 * Creates the claims for ephemeral volumes of pods. The pod owns them, so the garbage collector deletes them with it.
 */
export const ephemeralVolumeController: ControllerFactory = (context) => {
  const podInformer = context.informers.informer(pods);
  const claimInformer = context.informers.informer(persistentVolumeClaims);
  const events = context.recorder('ephemeral_volume');
  const loop = new ControllerLoop(context, {
    name: 'ephemeral-volume-controller',
    waitFor: [podInformer, claimInformer],
    reconcile: async (key, signal) => {
      const pod = podInformer.get(key);
      if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return;
      const { namespace = '' } = pod.metadata;
      for (const [name, { metadata, spec }] of ephemeralClaims(pod)) {
        const volume = name.slice(pod.metadata.name.length + 1);
        const refuse = (why: string): void =>
          events.record(pod, {
            type: 'Warning',
            reason: 'FailedBinding',
            message: `ephemeral volume ${volume}: ${why}`,
          });
        const existing = claimInformer.get(`${namespace}/${name}`);
        if (existing !== undefined) {
          if (isOwnedBy(existing, pod)) continue;
          const why = `PVC ${namespace}/${name} was not created for pod ${keyOf(pod)} (pod is not owner)`;
          refuse(why);
          throw new Error(why);
        }
        const { labels, annotations } = metadata ?? {};
        await context.client
          .create(
            persistentVolumeClaims,
            {
              apiVersion: 'v1',
              kind: 'PersistentVolumeClaim',
              spec,
              metadata: {
                namespace,
                name,
                ...(labels === undefined ? {} : { labels }),
                ...(annotations === undefined ? {} : { annotations }),
                ownerReferences: [controllerReferenceTo(pod)],
              },
            },
            { signal },
          )
          .catch((err: unknown) => {
            if (isNamespaceTerminating(err)) return;
            refuse(`create PVC ${name}: ${errorMessage(err)}`);
            throw err;
          });
      }
    },
  });
  podInformer.onChange(({ kind, object }) => {
    if (kind === 'added' && ephemeralClaims(object).size > 0) loop.queue.add(keyOf(object));
  });
  claimInformer.onChange(({ kind, object }) => {
    const owner = object.metadata.ownerReferences?.find(
      ({ controller, kind: of }) => controller === true && of === 'Pod',
    );
    if (kind === 'deleted' && owner !== undefined) loop.queue.add(`${object.metadata.namespace ?? ''}/${owner.name}`);
  });
  return loop;
};

function isOwnedBy(claim: PersistentVolumeClaim, pod: Pod): boolean {
  return (
    claim.metadata.ownerReferences?.some(({ uid, controller }) => controller === true && uid === pod.metadata.uid) ??
    false
  );
}
