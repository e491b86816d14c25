import { applyMergePatch } from '../../../api/patch/merge-patch.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../../base/json.ts';
import type { KubeadmPatch } from './component-settings.ts';

/** The optional documents of kubeadm's configuration. A patch for a missing one adds it. */
const componentVersions: Readonly<Record<string, string>> = {
  KubeletConfiguration: 'kubelet.config.k8s.io/v1beta1',
  KubeProxyConfiguration: 'kubeproxy.config.k8s.io/v1alpha1',
};

function sansOf({ apiServer }: JsonObject): readonly JsonValue[] {
  const sans = isJsonObject(apiServer) ? apiServer['certSANs'] : undefined;
  return Array.isArray(sans) ? (sans as readonly JsonValue[]) : [];
}

/** A merge patch replaces lists, but the kubeconfig needs the names that the certificate already has. */
function applyPatch(document: JsonObject, { fields }: KubeadmPatch): JsonObject {
  const patched = applyMergePatch(document, fields);
  const certSANs = [...new Set([...sansOf(document), ...sansOf(patched)])];
  return certSANs.length === 0 ? patched : applyMergePatch(patched, { apiServer: { certSANs } });
}

/** Applies the patches for one node to its documents, in order. */
export function withKubeadmPatches(
  documents: readonly JsonObject[],
  node: string,
  patches: readonly KubeadmPatch[] = [],
): readonly JsonObject[] {
  const own = patches.filter((patch) => patch.node === node);
  const added = Object.entries(componentVersions)
    .filter(([kind]) => own.some((patch) => patch.kind === kind))
    .filter(([kind]) => !documents.some((document) => document['kind'] === kind))
    .map(([kind, apiVersion]) => ({ apiVersion, kind }));
  return [...documents, ...added].map((document: JsonObject) =>
    own.filter(({ kind }) => kind === document['kind']).reduce(applyPatch, document),
  );
}
