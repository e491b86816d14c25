import { renameSandbox } from './0001-rename-sandbox.ts';
import { rejectInheritedMounts } from './0002-inherited-mounts.ts';
import { separateCache } from './0003-separate-cache.ts';
import { discardBuildEngine } from './0004-build-engine.ts';
import { markLoadedImages } from './0005-loaded-images.ts';
import { convertLinkedLayers } from './0006-linked-layers.ts';
import { keepCniPlugins } from './0007-cni-plugins.ts';
import { mergeOverlays } from './0008-merge-overlays.ts';
import { disableDiskEviction } from './0009-disk-eviction.ts';
import { replaceFixedToken } from './0010-fixed-token.ts';
import { moveVagrantData } from './0011-vagrant-data.ts';
import { removeUnusedFiles } from './0012-unused-files.ts';
import { routePods } from './0013-routed-pods.ts';
import { splitControlPlane } from './0014-all-in-one.ts';
import { convertNodeContainers } from './0015-node-containers.ts';
import { rewriteLenientValues } from './0016-lenient-values.ts';
import { takeTreesOutOfCache } from './0017-trees-out-of-cache.ts';
import type { Migration } from './migration.ts';

/** A record has the number of the last one that has finished, counted from 1. Add new ones only at the end. */
export const migrations: readonly Migration[] = [
  renameSandbox,
  rejectInheritedMounts,
  separateCache,
  discardBuildEngine,
  markLoadedImages,
  convertLinkedLayers,
  keepCniPlugins,
  mergeOverlays,
  disableDiskEviction,
  replaceFixedToken,
  moveVagrantData,
  removeUnusedFiles,
  routePods,
  splitControlPlane,
  convertNodeContainers,
  rewriteLenientValues,
  takeTreesOutOfCache,
];
