import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { nodeVersionFile } from '../../pkg/base/flags/emulated-version-flag.ts';
import { unrecordedVersion, type KubernetesVersion } from '../../pkg/base/kubernetes-version.ts';
import type { Options } from '../../pkg/base/options.ts';
import { parseKubernetesVersion } from '../../pkg/base/parse-kubernetes-version.ts';
import type { NodeSettings } from '../../pkg/node/quick/node-components.ts';
import { extraArgsOf, rangesOfOptions } from './options.ts';

export function requestedVersion(options: Options): KubernetesVersion | undefined {
  return parseKubernetesVersion('--kubernetes-version', options.optional('kubernetes-version'));
}

export function workerVersion(options: Options): KubernetesVersion {
  return requestedVersion(options) ?? unrecordedVersion;
}

export function nodeSettingsOf(options: Options, kubernetesVersion: KubernetesVersion): NodeSettings {
  return {
    kubernetesVersion,
    nodeName: options.string('node-name'),
    ranges: rangesOfOptions(options),
    extraArgs: extraArgsOf(options),
  };
}

/** Lets `kubelet --version` and the node's other programs report this version. */
export async function recordNodeVersion(version: KubernetesVersion): Promise<void> {
  await mkdir(path.dirname(nodeVersionFile), { recursive: true });
  await writeFile(nodeVersionFile, `${version}\n`);
}
