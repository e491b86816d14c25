import { readYaml } from '../../api/yaml/read-yaml.ts';
import { objectOrEmpty, type JsonObject } from '../../base/json.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { defaultCriSocket } from '../config/defaults.ts';
import { instanceConfiguration, kubeletConfiguration } from '../kubelet/kubelet-files.ts';
import type { KubeletFiles } from '../kubelet/start-kubelet.ts';
import { readGenerated } from '../node/generated-files.ts';
import { mergeEdits } from './merge-edits.ts';
import type { UpgradeContext } from './upgrade-context.ts';

/** Returns this node's kubelet configuration after an upgrade, and a function that applies the user's edits to it. */
export async function upgradedKubeletConfiguration({
  files,
  node,
  kubelet,
  isControlPlane,
}: UpgradeContext): Promise<Pick<KubeletFiles, 'configuration' | 'withEdits'>> {
  const read = async (file: string): Promise<JsonObject> =>
    objectOrEmpty(readYaml((await files.readIfExists(file)) ?? '{}'));
  const edited = await read(kubeadmPaths.kubeletConfig);
  const instance = { ...edited, ...(await read(kubeadmPaths.kubeletInstanceConfig)) };
  const registration = { criSocket: String(instance['containerRuntimeEndpoint'] ?? defaultCriSocket) };
  const shared = isControlPlane ? kubeletConfiguration(node.cluster, kubelet) : kubelet;
  const recorded = await readGenerated(files, kubeadmPaths.kubeletConfig);
  const written = recorded ?? instanceConfiguration(kubeletConfiguration(node.cluster), registration, files);
  const isEstimate = recorded === undefined || Object.keys(edited).length === 0;
  return {
    configuration: instanceConfiguration(shared, registration, files),
    withEdits: (next) => objectOrEmpty(mergeEdits({ written, edited, next }, { isEstimate })),
  };
}
