/** Releases up to 2.2.0 kept no copy of their manifests, and a backup of a later one has none either. */
import { objectOrEmpty, type JsonObject } from '../../../base/json.ts';
import { isComponentContainer, mapContainers, wordsOf } from '../manifest-parts.ts';
import type { Migration } from './migration.ts';

/** The flags that those releases wrote, and that an upgrade may change or remove. */
const releaseFlags = [
  /^--emulated-version=/,
  /^--initial-cluster-state=/,
  /^--restored-bump-revision=/,
  /^--election-timeout=(1500|3000)$/,
  /^--heartbeat-interval=(300|600)$/,
];

/** Releases up to 2.3.0 made the system pods of a node share one containerd shim. */
function withoutShimGroup(pod: JsonObject): JsonObject {
  const { annotations, ...metadata } = objectOrEmpty(pod['metadata']);
  const { 'io.containerd.runc.v2.group': _group, ...others } = objectOrEmpty(annotations);
  return { ...pod, metadata: Object.keys(others).length === 0 ? metadata : { ...metadata, annotations: others } };
}

function withoutReleaseFields(container: JsonObject): JsonObject {
  if (!isComponentContainer(container)) return container;
  const command = wordsOf(container);
  const words = command[0] === 'coxswain' ? command.slice(1) : command;
  const mounts = Array.isArray(container['volumeMounts']) ? container['volumeMounts'].map(objectOrEmpty) : [];
  return {
    ...container,
    command: words.filter((word) => !releaseFlags.some((flag) => flag.test(word))),
    volumeMounts: mounts.filter(({ name }) => name !== 'etcd-certs'),
  };
}

export const manifestFields: Migration = {
  manifest: (pod) => mapContainers(withoutShimGroup(pod), withoutReleaseFields),
};
