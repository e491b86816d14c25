import { directoryProvisioner, provisionedBy } from '../../api/claim-directories.ts';
import { compareQuantities } from '../../api/quantity.ts';
import { keyOf } from '../../client/resource.ts';
import { persistentVolumeClaims, persistentVolumes } from '../../client/resources.ts';
import type { PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';

const sizeOf = ({ spec }: PersistentVolumeClaim): string => String(spec.resources?.requests?.['storage'] ?? '0');

/** Annotates a resized claim with the external-resizer that must expand its volume. */
export const expanderController: ControllerFactory = (context) => {
  const claims = context.informers.informer(persistentVolumeClaims);
  const volumes = context.informers.informer(persistentVolumes);
  const events = context.recorder('volume_expand');
  const loop = new ControllerLoop(context, {
    name: 'persistentvolume-expander-controller',
    waitFor: [claims, volumes],
    reconcile: (key) => {
      const claim = claims.get(key);
      const volume = volumes.get(claim?.spec.volumeName ?? '');
      if (
        claim !== undefined &&
        volume !== undefined &&
        volume.metadata.annotations?.[provisionedBy] !== directoryProvisioner &&
        compareQuantities(sizeOf(claim), String(claim.status.capacity?.['storage'] ?? '0')) > 0
      )
        events.record(claim, {
          type: 'Normal',
          reason: 'ExternalExpanding',
          message: 'waiting for an external controller to expand this PVC',
        });
      return Promise.resolve();
    },
  });
  claims.onChange(({ object, previous }) => {
    if (
      object.status.phase === 'Bound' &&
      previous !== undefined &&
      compareQuantities(sizeOf(object), sizeOf(previous)) > 0
    )
      loop.queue.add(keyOf(object));
  });
  return loop;
};
