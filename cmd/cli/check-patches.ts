import { errorMessage } from '../../pkg/base/errors.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { withKubeadmPatches } from '../../pkg/cluster/config/kubeadm-patches.ts';
import type { ClusterSpec } from '../../pkg/cluster/settings/cluster-spec.ts';
import { readDocuments } from '../../pkg/kubeadm/config/read-documents.ts';
import { fieldsWithoutEffect, unsupportedFieldError } from '../../pkg/kubelet/settings/config-fields.ts';

const kubeadmKinds = ['InitConfiguration', 'ClusterConfiguration', 'JoinConfiguration'];

/** Reads the patched configuration as kubeadm and the kubelet would. Returns warnings about fields without effect. */
export function checkKubeadmPatches({ kubeadmPatches = [], quick }: ClusterSpec): readonly string[] {
  if (quick === true && kubeadmPatches.length > 0)
    return ['a quick cluster does not use kubeadm, so only the flags of kubeadmConfigPatches apply'];
  const empty = kubeadmKinds.map((kind) => ({ apiVersion: 'kubeadm.k8s.io/v1beta4', kind }));
  return [...new Set(kubeadmPatches.map(({ node }) => node))].flatMap((node) => {
    const documents = withKubeadmPatches(empty, node, kubeadmPatches);
    try {
      readDocuments(Buffer.from(documents.map((document) => JSON.stringify(document)).join('\n---\n')), node);
    } catch (cause) {
      throw new OptionError(`kubeadmConfigPatches: ${errorMessage(cause)}`, { cause });
    }
    const kubelet = documents.find(({ kind }) => kind === 'KubeletConfiguration') ?? {};
    for (const [name, value] of Object.entries(kubelet)) {
      const problem = unsupportedFieldError(name, value);
      if (problem !== undefined) throw new OptionError(`KubeletConfiguration: ${name}: ${problem}`);
    }
    return fieldsWithoutEffect(kubelet).map(({ field, why }) => `KubeletConfiguration: ${field} has no effect: ${why}`);
  });
}
