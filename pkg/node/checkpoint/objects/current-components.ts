/**
 * A checkpoint from before an upgrade of Coxswain has the add-ons and roles of a former build. These would undo what the
 * upgrade has done to the nodes, so each rollback replaces them with those that the cluster has now. The user's
 * settings still come from the checkpoint: replicas, Services, classes, and the configuration of DNS and kube-proxy.
 */
import { at } from '../../../api/behavior.ts';
import { onDemandAnnotation } from '../../../api/on-demand.ts';
import { isPlaceholder } from '../../../api/placeholders.ts';
import { jsonObjects, type JsonObject, textOrEmpty } from '../../../base/json.ts';
import type { Deployment } from '../../../generated/types/apps-v1.ts';
import { metricsWorkload } from '../../../kubeadm/cluster/metrics-addon.ts';
import { isOfOtherBuild, isOfThisBuild, withThisBuild } from '../../../kubeadm/plan/image-builds.ts';
import {
  collections,
  type StoreEntries,
  type StoreEntry,
  typedObject,
} from '../../../cluster/checkpoint/stored/object-store.ts';

const addOnWorkloads = [
  ...['coredns', 'ingress', metricsWorkload].map((name) => `${collections.deployments}kube-system/${name}`),
  ...['kube-proxy', 'node-network', 'kindnet', 'address-announcer'].map(
    (name) => `${collections.daemonSets}kube-system/${name}`,
  ),
  `${collections.deployments}local-path-storage/local-path-provisioner`,
];

/** The objects that an upgrade writes, apart from the workloads and those with a mark. */
const upgradedKeys = [
  /^(cluster)?role(binding)?s\/(kube-\w+\/)?(coxswain:|kubeadm:|system:(coredns|node-network)$)/,
  /^(cluster)?role(binding)?s\/(local-path-storage\/)?local-path-provisioner-/,
  /^configmaps\/kube-system\/(kubeadm-config|kubelet-config|node-network|kindnet|address-announcer)$/,
  /^secrets\/kube-system\/ingress-ca$/,
];

function templateImage(workload: StoreEntry | undefined): string {
  return typedObject<Deployment>(workload)?.spec.template.spec?.containers[0]?.image ?? '';
}

/** Returns the ReplicaSets, revisions and pods of a workload. */
function listDependents(owner: StoreEntry, entries: StoreEntries): readonly StoreEntry[] {
  const uid = at(owner.object, 'metadata', 'uid');
  const namespace = textOrEmpty(at(owner.object, 'metadata', 'namespace'));
  const prefixes = [collections.replicaSets, 'controllerrevisions/', collections.pods];
  const dependents = [...entries.values()]
    .filter(({ key }) => prefixes.some((prefix) => key.startsWith(`${prefix}${namespace}/`)))
    .filter(({ object }) => jsonObjects(at(object, 'metadata', 'ownerReferences')).some((row) => row['uid'] === uid));
  return dependents.flatMap((dependent) => [dependent, ...listDependents(dependent, entries)]);
}

/** A rollout that is under way still has such pods, and ReplicaSets that would create them again. */
function runsFormerBuild({ object }: StoreEntry): boolean {
  const podSpec = at(object, 'spec', 'template', 'spec') ?? at(object, 'spec');
  return jsonObjects(at(podSpec, 'containers')).some(({ image }) => isOfOtherBuild(textOrEmpty(image)));
}

function withSavedReplicas(live: Deployment, saved: Deployment): Deployment {
  const { [onDemandAnnotation]: _, ...others } = live.metadata.annotations ?? {};
  const onDemand = saved.metadata.annotations?.[onDemandAnnotation];
  const annotations = onDemand === undefined ? others : { ...others, [onDemandAnnotation]: onDemand };
  const { replicas } = saved.spec;
  return {
    ...live,
    metadata: { ...live.metadata, annotations },
    spec: { ...live.spec, ...(replicas !== undefined && { replicas }) },
  };
}

/** Returns the entries that take the place of a saved workload and its dependents. */
function currentWorkload(saved: StoreEntry, liveEntries: StoreEntries): readonly StoreEntry[] {
  const savedWorkload = saved.object as Deployment;
  const live = liveEntries.get(saved.key);
  if (live === undefined || !isOfThisBuild(templateImage(live))) {
    // A test has deleted or replaced the add-on. Its controller creates the pods.
    const restored = JSON.parse(withThisBuild(JSON.stringify(savedWorkload))) as JsonObject;
    return [saved.withObject({ ...restored, status: {} })];
  }
  const workload = live.withObject(withSavedReplicas(live.object as Deployment, savedWorkload) as JsonObject);
  return [workload, ...listDependents(live, liveEntries).filter((entry) => !runsFormerBuild(entry))];
}

/** The API server updates these at its start. */
function isBootstrapObject({ key, object }: StoreEntry): boolean {
  if (!/^((cluster)?role(binding)?s|flowschemas|prioritylevelconfigurations)\//.test(key)) return false;
  const marks = ['rbac.authorization.kubernetes.io/autoupdate', 'apf.kubernetes.io/autoupdate-spec'];
  return marks.some((mark) => at(object, 'metadata', 'annotations', mark) === 'true');
}

function isBuiltInDefinition({ key, object }: StoreEntry): boolean {
  return key.startsWith(collections.definitions) && object !== undefined && isPlaceholder(object);
}

function isUpgraded(live: StoreEntry, saved: StoreEntry | undefined): boolean {
  if (upgradedKeys.some((pattern) => pattern.test(live.key))) return true;
  if (isBootstrapObject(live)) return saved === undefined || isBootstrapObject(saved);
  return saved !== undefined && isBuiltInDefinition(saved) && isBuiltInDefinition(live);
}

/** An upgrade gives a quick cluster of 2.5.0 its metrics server. */
function listMetricsServer(live: StoreEntries): readonly StoreEntry[] {
  const workload = live.get(`${collections.deployments}kube-system/${metricsWorkload}`);
  if (workload === undefined) return [];
  const references = [...live.values()].filter(({ key, object }) => {
    if (key.startsWith(collections.apiServices)) return at(object, 'spec', 'service', 'name') === metricsWorkload;
    return key.startsWith('ipaddresses/') && at(object, 'spec', 'parentRef', 'name') === metricsWorkload;
  });
  const namesakes = [collections.services, 'serviceaccounts/'].flatMap(
    (collection) => live.get(`${collection}kube-system/${metricsWorkload}`) ?? [],
  );
  return [workload, ...listDependents(workload, live), ...references, ...namesakes];
}

/** Returns the entries of a former build's checkpoint, with the components of this build. */
export function withCurrentComponents(saved: StoreEntries, live: StoreEntries): StoreEntries {
  const entries = new Map(saved);
  for (const entry of live.values()) {
    if (isUpgraded(entry, saved.get(entry.key))) entries.set(entry.key, entry);
  }
  if (!saved.has(`${collections.deployments}kube-system/${metricsWorkload}`)) {
    for (const entry of listMetricsServer(live)) entries.set(entry.key, saved.get(entry.key) ?? entry);
  }
  for (const workload of addOnWorkloads.flatMap((key) => saved.get(key) ?? [])) {
    if (!isOfOtherBuild(templateImage(workload))) continue;
    for (const { key } of listDependents(workload, saved)) entries.delete(key);
    for (const entry of currentWorkload(workload, live)) entries.set(entry.key, entry);
  }
  return entries;
}
