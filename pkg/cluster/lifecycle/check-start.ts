import { isDeepStrictEqual } from 'node:util';
import { differingSettings, type ClusterSpec } from '../settings/cluster-spec.ts';
import { checkHostPorts } from './host-ports.ts';
import { checkFlagFiles, checkMountPoints } from '../host/host-paths.ts';
import type { ClusterBackend } from '../backends/backend.ts';
import type { Plan } from './plan.ts';
import { checkConflicts } from '../settings/setting-conflicts.ts';

/**
 * Throws if a cluster cannot start with its settings, before anything is created or stopped. Returns warnings about
 * settings that do not apply.
 */
export async function checkStart(
  { name, spec, before, existing, version }: Plan,
  requested: ClusterSpec,
  backend: ClusterBackend,
  hasNodes: boolean,
): Promise<readonly string[]> {
  if (name === 'restore') backend.require('--from');
  const hasOtherVersion = version !== undefined && version !== before?.kubernetesVersion;
  if (existing !== undefined && hasNodes && name !== 'reset' && hasOtherVersion)
    backend.require('upgrade --kubernetes-version');
  checkConflicts(spec, before);
  if (before === undefined) checkFlagFiles(spec);
  if (!isDeepStrictEqual(spec.mounts, before?.mounts)) checkMountPoints(spec.mounts);
  const warnings = await backend.check();
  await checkHostPorts(spec, existing && before, backend.publishedPorts());
  const unlikeStored = existing === undefined ? [] : differingSettings(requested, existing.spec);
  const ignored = differingSettings(requested, before)
    .filter((row) => unlikeStored.includes(row) && !row.isChangeable && row.name !== 'driver')
    .map(({ label }) => `ignoring the new ${label}, which cannot change after a cluster was created`);
  return [...warnings, ...ignored];
}
