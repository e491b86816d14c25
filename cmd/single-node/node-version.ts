import { existsSync } from 'node:fs';
import { defaultKubernetesVersion, type KubernetesVersion } from '../../pkg/base/kubernetes-version.ts';
import type { Options } from '../../pkg/base/options.ts';
import { openRestorable } from '../../pkg/node/saved/open-node.ts';
import { requestedVersion, workerVersion } from './node-settings.ts';
import { extraArgsOf } from './options.ts';

async function versionOfNewNode(options: Options): Promise<KubernetesVersion> {
  const extraArgs = extraArgsOf(options);
  if (extraArgs.length === 0) return defaultKubernetesVersion;
  // Loaded on demand: it imports the table of all kinds.
  const { rejectRemovedSettings } = await import('../../pkg/api/features/removed-settings.ts');
  const selection = (version: KubernetesVersion): string => `--kubernetes-version=${version}`;
  rejectRemovedSettings({ flags: extraArgs, selection }, defaultKubernetesVersion);
  return defaultKubernetesVersion;
}

/** Returns the requested version, or else that of the node's saved file. Only a new cluster gets the default. */
export async function nodeVersion(options: Options): Promise<KubernetesVersion> {
  if (options.optional('join') !== undefined) return workerVersion(options);
  const requested = requestedVersion(options);
  if (requested !== undefined) return requested;
  const stateFile = options.optional('state');
  const hasState = stateFile !== undefined && existsSync(stateFile);
  const savedFile = hasState ? stateFile : options.optional('from');
  if (savedFile === undefined) return versionOfNewNode(options);
  const { manifest } = await openRestorable(savedFile);
  return manifest.kubernetesVersion;
}
