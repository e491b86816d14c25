/** Converts a Docker cluster of release 2.0.0 or older, which has a container for each node. See README.md. */
import { stateFiles } from '../model/state/layout.ts';
import type { Migration } from './migration.ts';
import { NodeContainersBackend } from './node-containers/node-containers-backend.ts';

export const convertNodeContainers: Migration = {
  async migrate({ stateDirectory, spec, requested, openBackend }) {
    // Release 1.36.0 wrote no record, but a kubeconfig.
    const hasRun = spec !== undefined || stateFiles.kubeconfig.existsIn(stateDirectory);
    if ((spec ?? requested).driver !== 'docker' || !hasRun) return;
    const backend = await openBackend();
    if (backend instanceof NodeContainersBackend) await backend.convert();
  },
};
