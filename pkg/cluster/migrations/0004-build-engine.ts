/**
 * Release 2.3.0 kept the cache of Buildah in the cluster's directory, and 2.4.0 the data of its build engine. A fork of
 * 2.4.0 also has hard links to the log and the sockets of its source's engine. The nodes keep all images.
 */
import path from 'node:path';
import { cacheFiles, cacheOf } from '../model/state/layout.ts';
import { removePath } from '../host/removal.ts';
import type { Migration } from './migration.ts';

const ofBuildah = ['storage', 'run', 'mounts'];
const ofEngine = ['engine', 'unsynced', 'sockets', 'engine.log', 'engine.log.1'];

export const discardBuildEngine: Migration = {
  async migrate({ stateDirectory }) {
    const builder = cacheFiles.builder.pathIn(cacheOf(stateDirectory));
    for (const name of [...ofBuildah, ...ofEngine]) await removePath(path.join(builder, name));
  },
};
