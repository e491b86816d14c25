import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { nodeVersionFile } from '../../pkg/base/flags/emulated-version-flag.ts';
import {
  defaultKubernetesVersion,
  unrecordedVersion,
  type KubernetesVersion,
} from '../../pkg/base/kubernetes-version.ts';
import type { Options } from '../../pkg/base/options.ts';
import { parseKubernetesVersion } from '../../pkg/base/parse-kubernetes-version.ts';
import { openNodeFile } from '../../pkg/snapshot/node/open-node.ts';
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
  const requested = parseKubernetesVersion('--kubernetes-version', options.optional('kubernetes-version'));
  if (requested !== undefined) return requested;
  if (options.optional('join') !== undefined) return unrecordedVersion;
  const stateFile = options.optional('state');
  const hasState = stateFile !== undefined && existsSync(stateFile);
  const savedFile = hasState ? stateFile : options.optional('from');
  if (savedFile === undefined) return versionOfNewNode(options);
  const { manifest } = await openNodeFile(savedFile);
  return manifest.kubernetesVersion;
}

/** Lets `kubelet --version` and the node's other programs report this version. */
export async function recordNodeVersion(version: KubernetesVersion): Promise<void> {
  await mkdir(path.dirname(nodeVersionFile), { recursive: true });
  await writeFile(nodeVersionFile, `${version}\n`);
}
