import { quantityToInteger } from '../../api/quantity.ts';
import type { NewObject } from '../../client/resource.ts';
import type { PersistentVolume, Pod, Volume } from '../../generated/types/core-v1.ts';
import type { RecyclerTemplate, Tuning } from '../tuning.ts';

export const recyclerPrefix = 'recycler-for-';
/** The UID of the claim whose data the pod deletes. A pod for an earlier claim says nothing about the present data. */
export const recycledClaimAnnotation = 'coxswain.local/recycled-claim';

const gibibyte = 2 ** 30;

const defaultTemplate: RecyclerTemplate = {
  spec: {
    restartPolicy: 'Never',
    volumes: [{ name: 'vol' }],
    containers: [
      {
        name: 'pv-recycler',
        // Offline clusters have this image, but not upstream's debian-base.
        image: 'busybox:1.35',
        command: ['/bin/sh'],
        args: ['-c', 'test -e /scrub && find /scrub -mindepth 1 -delete && test -z "$(ls -A /scrub)" || exit 1'],
        volumeMounts: [{ name: 'vol', mountPath: '/scrub' }],
      },
    ],
  },
};

interface RecyclerSettings {
  readonly source: Omit<Volume, 'name'>;
  readonly template: RecyclerTemplate | undefined;
  readonly secondsMin: number;
  readonly secondsPerGibibyte: number;
}

function recyclerSettings({ spec: { hostPath, nfs } }: PersistentVolume, tuning: Tuning): RecyclerSettings | undefined {
  if (hostPath !== undefined) {
    return {
      source: { hostPath: { path: hostPath.path } },
      template: tuning.hostPathRecyclerTemplate,
      secondsMin: tuning.hostPathRecyclerSecondsMin,
      secondsPerGibibyte: tuning.hostPathRecyclerSecondsPerGibibyte,
    };
  }
  if (nfs === undefined) return undefined;
  return {
    source: { nfs: { server: nfs.server, path: nfs.path } },
    template: tuning.nfsRecyclerTemplate,
    secondsMin: tuning.nfsRecyclerSecondsMin,
    secondsPerGibibyte: tuning.nfsRecyclerSecondsPerGibibyte,
  };
}

/** Returns the pod that empties a released volume, or undefined if its type cannot be recycled. */
export function recyclerPod(volume: PersistentVolume, tuning: Tuning): NewObject<Pod> | undefined {
  const settings = recyclerSettings(volume, tuning);
  if (settings === undefined) return undefined;
  const { metadata, spec } = settings.template ?? defaultTemplate;
  const { capacity, claimRef, nodeAffinity } = volume.spec;
  const gibibytes = Math.floor(Number(quantityToInteger(String(capacity?.['storage'] ?? 0))) / gibibyte);
  const required = nodeAffinity?.required;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      ...metadata,
      namespace: metadata?.namespace ?? 'default',
      name: `${recyclerPrefix}${volume.metadata.name}`,
      generateName: undefined,
      annotations: { ...metadata?.annotations, [recycledClaimAnnotation]: String(claimRef?.uid) },
    },
    spec: {
      // On another node, the pod would empty an unrelated directory.
      ...(required && { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } } }),
      ...spec,
      activeDeadlineSeconds: Math.max(settings.secondsMin, gibibytes * settings.secondsPerGibibyte),
      volumes: spec.volumes?.map((entry, index) => (index === 0 ? { name: entry.name, ...settings.source } : entry)),
    },
  };
}
