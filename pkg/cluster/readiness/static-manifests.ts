/** Reads a node's static pod manifests as its kubelet does, which reports their errors only in its log. */
import path from 'node:path';
import { apiReference } from '../../api/api-references.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';
import { parseManifest } from '../../kubelet/sources/static-pods.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import { hostnameOfNode } from '../model/contracts/topology.ts';

const directory = '/etc/kubernetes/manifests';
/** Prints the name and the content of each file, with a null byte after each. */
const printFiles = `for file in ${directory}/*; do
  [ ! -f "$file" ] || { printf '%s\\0' "$file"; head -c 10485760 "$file" | tr -d '\\0'; printf '\\0'; }
done`;

export interface StaticManifest {
  readonly file: string;
  readonly pods: readonly JsonObject[];
  /** Says why the kubelet rejects the file. */
  readonly error?: string;
}

function parsed(node: ClusterNode, file: string, text: string): StaticManifest {
  const rejected = (reason: string): StaticManifest => {
    const error = `the static pod manifest ${file} on ${hostnameOfNode(node)} is invalid: ${reason.split('\n')[0]}`;
    return { file, pods: [], error };
  };
  try {
    const pods = parseManifest(text);
    const reference = pods.map((pod) => apiReference(pod)).find((name) => name !== undefined);
    return reference === undefined ? { file, pods } : rejected(`static pods may not reference ${reference}`);
  } catch (err) {
    return rejected(errorMessage(err));
  }
}

export async function readStaticManifests(node: ClusterNode): Promise<readonly StaticManifest[]> {
  const fields = (await node.exec(['sh', '-c', printFiles])).stdout.split('\0');
  const manifests: StaticManifest[] = [];
  for (let at = 0; at + 2 < fields.length; at += 2) {
    manifests.push(parsed(node, fields[at] ?? '', fields[at + 1] ?? ''));
  }
  return manifests;
}

/** Returns the component for which kubeadm writes this file, such as kube-apiserver. */
export function componentOfManifest({ file }: StaticManifest): string {
  return path.posix.basename(file, '.yaml');
}
