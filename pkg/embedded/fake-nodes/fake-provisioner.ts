import { folderProvisioner } from '../../api/claim-folders.ts';
import { classOf } from '../../api/volumes.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { hasCode } from '../../client/client-error.ts';
import { Informer } from '../../client/informer.ts';
import { persistentVolumeClaims, persistentVolumes } from '../../client/resources.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../generated/types/core-v1.ts';

/** By this the binder asks the provisioner of the class for a volume. */
const asked = 'volume.kubernetes.io/storage-provisioner';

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
 * Makes the volumes that drivers outside of the control plane would make. They can be reached from every node: which ones
 * a real volume has is known to its driver alone.
 */
export class FakeProvisioner implements Runnable {
  readonly name = 'stand-in provisioner';
  readonly #client: ApiClient;
  readonly #deps: ClientDependencies;
  constructor(client: ApiClient, deps: ClientDependencies) {
    this.#client = client;
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const claims = new Informer(this.#client, persistentVolumeClaims, {}, this.#deps);
    claims.onChange(({ kind, object }) => {
      const provisioner = object.metadata.annotations?.[asked];
      const isWanted = kind !== 'deleted' && (object.spec.volumeName ?? '') === '' && provisioner !== undefined;
      // Its controller runs here.
      if (!isWanted || provisioner === folderProvisioner) return;
      void this.#client.create(persistentVolumes, volumeFor(object, provisioner), { signal }).catch((err: unknown) => {
        if (!signal.aborted && !hasCode(err, 'alreadyExists'))
          this.#deps.logger.warn({ err, claim: object.metadata.name }, 'no volume could be made');
      });
    });
    await claims.run(signal);
  }
}
