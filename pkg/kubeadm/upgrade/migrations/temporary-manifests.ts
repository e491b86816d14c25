import { components, manifestFile } from '../../control-plane/static-pods.ts';
import type { Migration } from './migration.ts';

/** If release 1.36.0 was killed while it wrote a manifest, it left NAME.new. The kubelet reads that file too. */
export const temporaryManifests: Migration = {
  async run({ files }) {
    for (const file of components.map((component) => `${manifestFile(component)}.new`)) {
      if (files.exists(file)) await files.remove(file);
    }
  },
};
