/** Separates a fork of release 2.4.0 or older from its source. Those releases linked every entry of the cache. */
import type { BuildTarget } from '../../../../builder/build-target.ts';
import { reopenDockerEndpoint } from '../../../../builder/docker-endpoint.ts';
import { isSharedLink } from '../../../../host/state-directory.ts';
import { discardLinkedEngine } from '../../../migration/linked-build-engine.ts';
import { cacheOf, sandboxFiles, sandboxOf } from '../../../../cluster-model/state/layout.ts';
import { cloneCache } from './clone-cache.ts';

/** Call this for a running cluster, before anything uses the socket of its build engine. */
export async function separateBuildEngine(target: BuildTarget): Promise<void> {
  if (!(await discardLinkedEngine(target.stateDirectory))) return;
  target.progress.note('Removed the build cache, because a fork and its source were sharing it');
  await reopenDockerEndpoint(target);
}

/** If the source's cache was a symbolic link, the fork got that link. Its nodes must be off. */
export async function separateCache(stateDirectory: string): Promise<void> {
  const cache = cacheOf(stateDirectory);
  const isCopy = sandboxFiles.saved.existsIn(sandboxOf(stateDirectory));
  if (isCopy && isSharedLink(cache)) await cloneCache(stateDirectory, cache);
}
