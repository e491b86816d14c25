import { advice, setting } from '../../base/advice.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';
import { OptionError } from '../../base/option-error.ts';
import { withKubeadmPatches } from '../model/config/kubeadm-patches.ts';
import type { ClusterSpec } from '../model/settings/cluster-spec.ts';
import { readDocuments } from '../../kubeadm/config/read-documents.ts';

const kubeadmKinds = ['InitConfiguration', 'ClusterConfiguration', 'JoinConfiguration'];

/** Returns the fields that the patches give a component's configuration, which all nodes share. */
export function patchedFields({ kubeadmPatches = [], quick }: ClusterSpec, kind: string): JsonObject {
  const documents = quick === true ? [] : withKubeadmPatches([], 'm-k8s', kubeadmPatches);
  return documents.find((document) => document['kind'] === kind) ?? {};
}

/** Reads the patched configuration as kubeadm would, and returns warnings. */
export function checkKubeadmPatches({ kubeadmPatches = [], quick }: ClusterSpec): readonly string[] {
  if (quick === true && kubeadmPatches.length > 0) {
    const problem = 'a quick cluster does not use kubeadm, so it supports only flags and volumes';
    throw new OptionError(
      advice`kubeadmConfigPatches: ${problem}; remove the other fields and apiServerAddress, or omit ${setting('quick')}`,
    );
  }
  const empty = kubeadmKinds.map((kind) => ({ apiVersion: 'kubeadm.k8s.io/v1beta4', kind }));
  for (const node of new Set(kubeadmPatches.map((patch) => patch.node))) {
    const documents = withKubeadmPatches(empty, node, kubeadmPatches);
    try {
      readDocuments(Buffer.from(documents.map((document) => JSON.stringify(document)).join('\n---\n')), node);
    } catch (cause) {
      throw new OptionError(`kubeadmConfigPatches: ${errorMessage(cause)}`, { cause });
    }
  }
  return [];
}
