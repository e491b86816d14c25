import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { recordGenerated } from '../node/generated-files.ts';
import type { RunContext } from '../node/run-context.ts';
import { requestKubeletRestart, runKubelet } from '../node/service-manager.ts';

export interface KubeletFiles {
  readonly configuration: JsonObject;
  /** Applies the user's edits of the current file to the patched configuration. By default, they are discarded. */
  readonly withEdits?: (configuration: JsonObject) => JsonObject;
  /** Content of the flags file. */
  readonly flags: string;
  readonly version: KubernetesVersion;
  /** Where to back up the current configuration before replacing it, since the user may have edited it. */
  readonly backup?: string;
}

/** Writes the kubelet's settings and restarts it, unless it already runs with them. */
export async function startKubelet(
  context: RunContext,
  { configuration, withEdits, flags, version, backup }: KubeletFiles,
): Promise<void> {
  const { files, patches, printLine, dryRun } = context;
  const generated = patches.apply('kubeletconfiguration', configuration, printLine);
  const text = yamlText(withEdits?.(generated) ?? generated);
  const versionText = `${version}\n`;
  const before = {
    text: await files.readIfExists(kubeadmPaths.kubeletConfig),
    flags: await files.readIfExists(kubeadmPaths.kubeletFlags),
    versionText: await files.readIfExists(kubeadmPaths.kubeletVersion),
  };
  if (backup !== undefined && before.text !== undefined && before.text !== text) {
    printLine(`[kubelet-start] Backing up kubelet config file to ${backup}`);
    await files.write(backup, before.text, 0o644);
  }
  const isSame = before.text === text && before.flags === flags && before.versionText === versionText;
  if (before.text !== undefined && !isSame && !dryRun) await requestKubeletRestart(context);
  await files.write(kubeadmPaths.kubeletVersion, versionText, 0o644);
  printLine(`[kubelet-start] Writing kubelet environment file with flags to file "${kubeadmPaths.kubeletFlags}"`);
  await files.write(kubeadmPaths.kubeletFlags, flags, 0o644);
  const instance = `containerRuntimeEndpoint: ${JSON.stringify(configuration['containerRuntimeEndpoint'])}\n`;
  await files.write(kubeadmPaths.kubeletInstanceConfig, instance, 0o644);
  // Write this file last: a kubelet in a restart loop stays up as soon as it finds it.
  printLine(`[kubelet-start] Writing kubelet configuration to file "${kubeadmPaths.kubeletConfig}"`);
  await files.write(kubeadmPaths.kubeletConfig, text, 0o644);
  await recordGenerated(files, kubeadmPaths.kubeletConfig, yamlText(generated));
  if (dryRun) {
    printLine('[dryrun] Would start the kubelet');
    return;
  }
  printLine('[kubelet-start] Starting the kubelet');
  await runKubelet(context, parseKubeletFlags(flags));
}

/** Parses KUBELET_KUBEADM_ARGS="--a=b --c=d". */
export function parseKubeletFlags(flags: string): readonly string[] {
  return (/"(.*)"/.exec(flags)?.[1] ?? '').split(' ').filter((word) => word !== '');
}
