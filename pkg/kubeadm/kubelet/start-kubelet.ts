import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { RunContext } from '../node/run-context.ts';
import { runKubelet } from '../node/service-manager.ts';

export interface KubeletFiles {
  readonly configuration: JsonObject;
  /** Content of the flags file. */
  readonly flags: string;
  /** Gets the present configuration before another one takes its place: somebody may have changed it. */
  readonly backup?: string;
}

/** Writes the kubelet's settings and has it run by them. A kubelet that does already is left alone. */
export async function startKubelet(context: RunContext, { configuration, flags, backup }: KubeletFiles): Promise<void> {
  const { files, patches, say, dryRun } = context;
  const text = yamlText(patches.apply('kubeletconfiguration', configuration, say));
  const before = [
    await files.readIfThere(kubeadmPaths.kubeletConfig),
    await files.readIfThere(kubeadmPaths.kubeletFlags),
  ];
  if (backup !== undefined && before[0] !== undefined && before[0] !== text) {
    say(`[kubelet-start] Backing up kubelet config file to ${backup}`);
    await files.write(backup, before[0], 0o644);
  }
  say(`[kubelet-start] Writing kubelet environment file with flags to file "${kubeadmPaths.kubeletFlags}"`);
  await files.write(kubeadmPaths.kubeletFlags, flags, 0o644);
  // Last: a kubelet that is started over and over stays as soon as it finds this file.
  say(`[kubelet-start] Writing kubelet configuration to file "${kubeadmPaths.kubeletConfig}"`);
  await files.write(kubeadmPaths.kubeletConfig, text, 0o644);
  if (dryRun) {
    say('[dryrun] Would start the kubelet');
    return;
  }
  say('[kubelet-start] Starting the kubelet');
  await runKubelet(context, flagWords(flags), {
    changed: before[0] !== undefined && (before[0] !== text || before[1] !== flags),
  });
}

/** KUBELET_KUBEADM_ARGS="--a=b --c=d" */
export function flagWords(flags: string): readonly string[] {
  return (/"(.*)"/.exec(flags)?.[1] ?? '').split(' ').filter((word) => word !== '');
}
