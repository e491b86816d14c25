import { directoryProvisioner } from '../../../api/claim-directories.ts';
import { classOf } from '../../../api/volumes.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { hasCode } from '../../../client/client-error.ts';
import { Informer } from '../../../client/informer.ts';
import { persistentVolumeClaims, persistentVolumes } from '../../../client/resources.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../../generated/types/core-v1.ts';

/** The PV controller sets this annotation to request a volume from an external provisioner. */
const provisionerAnnotation = 'volume.kubernetes.io/storage-provisioner';

function volumeFor(claim: PersistentVolumeClaim, provisioner: string): Omit<PersistentVolume, 'status'> {
  const { uid = '', name, namespace } = claim.metadata;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `pvc-${uid}`, annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } },
    spec: {
      capacity: { storage: claim.spec.resources?.requests?.['storage'] ?? '1Gi' },
      accessModes: claim.spec.accessModes ?? ['ReadWriteOnce'],
      ...(claim.spec.volumeMode !== undefined && { volumeMode: claim.spec.volumeMode }),
      persistentVolumeReclaimPolicy: 'Delete',
      storageClassName: classOf(claim),
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', name, namespace, uid },
      csi: { driver: provisioner, volumeHandle: uid },
    },
  };
}

/**
 * Provisions volumes in place of CSI drivers. The volumes have no node affinity, because only the real driver knows its
 * topology.
 */
export class FakeProvisioner implements Runnable {
  readonly name = 'fake provisioner';
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  constructor(client: ApiClient, deps: ClientDependencies) {
    this.#client = client;
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const claims = new Informer(this.#client, persistentVolumeClaims, {}, this.#deps);
    claims.onChange(({ kind, object }) => {
      const provisioner = object.metadata.annotations?.[provisionerAnnotation];
      const isWanted = kind !== 'deleted' && (object.spec.volumeName ?? '') === '' && provisioner !== undefined;
      // The built-in provisioner runs in this control plane.
      if (!isWanted || provisioner === directoryProvisioner) return;
      void this.#client.create(persistentVolumes, volumeFor(object, provisioner), { signal }).catch((err: unknown) => {
        if (!signal.aborted && !hasCode(err, 'alreadyExists'))
          this.#deps.logger.warn({ err, claim: object.metadata.name }, 'failed to provision a volume');
      });
    });
    await claims.run(signal);
  }
}
