import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { declaredFeatures } from '../../api/features/kubelet-features.ts';
import { adoptStoredObjects, type ServerVersion } from '../../apiserver/downgrade/stored-version.ts';
import { storedAt } from '../../apiserver/contracts/stored-resources.ts';
import { versionOfSnapshot } from '../../apiserver/storage/data-version.ts';
import { MemoryStorage } from '../../apiserver/storage/memory-storage.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../base/json.ts';
import { gitVersionOf, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Snapshot } from './core-types.ts';
import { fakeReadyMessage } from './fake-nodes/fake-node.ts';
import { simulatorOsImage } from '../simulator/node-status.ts';

const fieldsOf = (value: JsonValue | undefined): JsonObject => (isJsonObject(value) ? value : {});

/** Fake and simulated nodes follow the control plane. Other nodes keep the version of their kubelet. */
function withKubeletVersion(node: JsonObject, version: KubernetesVersion): JsonObject {
  const status = fieldsOf(node['status']);
  const nodeInfo = fieldsOf(status['nodeInfo']);
  const isFake = jsonObjects(status['conditions']).some(({ message }) => message === fakeReadyMessage);
  if (!isFake && nodeInfo['osImage'] !== simulatorOsImage) return node;
  const declared = isFake ? declaredFeatures(featuresOfVersion(version)) : undefined;
  return {
    ...node,
    status: {
      ...status,
      ...(declared && { declaredFeatures: declared }),
      nodeInfo: { ...nodeInfo, kubeletVersion: gitVersionOf(version) },
    },
  };
}

/** Upgrades or downgrades a snapshot to the target's Kubernetes version. Throws DowngradeError if it would lose data. */
export async function convertSnapshot(snapshot: Snapshot, target: ServerVersion): Promise<Snapshot> {
  const { version } = target.features;
  if (versionOfSnapshot(snapshot) === version) return snapshot;
  const [storage, nodes] = [new MemoryStorage(), storedAt('', 'nodes')];
  storage.restore(snapshot);
  await adoptStoredObjects(storage, target);
  for (const { key, object } of (await storage.list(nodes, { match: 'latest' })).items)
    await storage.update(nodes, key, () => withKubeletVersion(object, version));
  return storage.snapshot();
}
