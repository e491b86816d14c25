/**
 * Releases up to 3.0.0 started with some values that this one rejects. They are rewritten before a node boots, and
 * `kubeadm upgrade` does the same for the cluster's objects.
 */
import { lstatSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { unrecordedVersion } from '../../base/kubernetes-version.ts';
import type { ComponentArg, KubeadmPatch } from '../model/config/component-settings.ts';
import type { ClusterSpec } from '../model/settings/cluster-spec.ts';
import {
  rewriteLenientFiles,
  withStrictFields,
  withStrictRuntimeConfig,
} from '../../kubeadm/upgrade/migrations/lenient-values.ts';
import { kubeadmConfigFile } from '../modes/kubeadm/join-token.ts';
import { editOnDisk, plainPathOnDisk } from './edit-on-disk.ts';
import type { Migration } from './migration.ts';

/** Takes the settings of a record or of a saved cluster. */
export function withStrictSettings(spec: ClusterSpec): ClusterSpec {
  const { quick, extraArgs, kubeadmPatches, kubernetesVersion = unrecordedVersion } = spec;
  const strictArgs = (arg: ComponentArg): readonly ComponentArg[] => {
    // A quick cluster has no peers, so this flag has never had an effect there.
    if (quick === true && arg.name.endsWith('peer-skip-client-san-verification')) return [];
    return [arg.name === 'runtime-config' ? { ...arg, value: withStrictRuntimeConfig(arg.value) } : arg];
  };
  const strictPatch = (patch: KubeadmPatch): KubeadmPatch =>
    patch.kind === 'KubeletConfiguration' || patch.kind === 'KubeProxyConfiguration'
      ? { ...patch, fields: withStrictFields(patch.fields, kubernetesVersion, patch.kind) }
      : patch;
  return {
    ...spec,
    ...(extraArgs !== undefined && { extraArgs: extraArgs.flatMap(strictArgs) }),
    ...(kubeadmPatches !== undefined && { kubeadmPatches: kubeadmPatches.map(strictPatch) }),
  };
}

export const rewriteLenientValues: Migration = {
  async migrateDisk(disk) {
    await rewriteLenientFiles({
      async read(file) {
        const onHost = plainPathOnDisk(disk, file);
        return onHost !== undefined && lstatSync(onHost).isFile() ? readFile(onHost, 'utf8') : undefined;
      },
      edit: (file, change) => editOnDisk(disk, file, change),
    });
    await editOnDisk(disk, kubeadmConfigFile, withStrictRuntimeConfig);
  },
  changedSettings: ({ spec }) => withStrictSettings(spec ?? {}),
};
