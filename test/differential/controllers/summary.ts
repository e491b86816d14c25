import { at } from '../../../pkg/api/behavior.ts';
import { metadataOf } from '../../../pkg/api/meta/accessors.ts';
import { jsonObjects, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';

/** Fields of a status that hold times, hashes or addresses. */
const varying = /Time$|Revision$|IPs?$|^(conditions|containerStatuses|disruptedPods|observedGeneration)$/;

export function sorted(values: readonly JsonValue[]): readonly JsonValue[] {
  const texts = values.map((value) => JSON.stringify(value));
  return texts.sort().map((text) => JSON.parse(text) as JsonValue);
}

const keysOf = (value: JsonValue | undefined): string =>
  Object.keys(value ?? {})
    .filter((key) => !key.includes('trigger-time'))
    .sort()
    .join();

/** Returns what does not depend on generated names, hashes, times, or the scheduler's choice among equal nodes. */
export function summaryOf(resource: string, object: JsonObject): JsonObject {
  const { name, generateName, labels, annotations, ownerReferences, deletionTimestamp, finalizers } =
    metadataOf(object);
  const status = (object['status'] ?? {}) as JsonObject;
  const hasFixedName =
    (generateName === undefined && !/replicasets|revisions/.test(resource)) || /^w-\d$/.test(String(name));
  const node = at(object, 'spec', 'nodeName');
  const count = (list: JsonValue | undefined): number => jsonObjects(list).length;
  return {
    name: hasFixedName ? name : undefined,
    image: at(at(object, 'spec', 'template') ?? object, 'spec', 'containers', 0, 'image'),
    revision: object['revision'] ?? at(annotations, 'deployment.kubernetes.io/revision'),
    replicas: at(object, 'spec', 'replicas'),
    index: at(labels, 'batch.kubernetes.io/job-completion-index'),
    node: node !== undefined,
    owners: jsonObjects(ownerReferences).map((owner) => owner['kind'] ?? null),
    isDeleted: deletionTimestamp !== undefined,
    finalizers,
    labels: keysOf(labels),
    annotations: keysOf(annotations),
    status: Object.fromEntries(Object.entries(status).filter(([key]) => !varying.test(key))),
    conditions: sorted(
      jsonObjects(status['conditions']).map((each) => [each['type'], each['status'], each['reason']].join()),
    ),
    isUpdated: status['currentRevision'] === status['updateRevision'],
    isObserved: resource === 'pods' || status['observedGeneration'] === metadataOf(object)['generation'],
    endpoints: sorted(jsonObjects(object['endpoints']).map((each) => each['conditions'] ?? null)),
    subsets: jsonObjects(object['subsets']).map((each) => [count(each['addresses']), count(each['notReadyAddresses'])]),
  };
}

/** Returns the nodes that have a DaemonSet's pod. Upstream updates them in random order, so no summary names its node. */
export function daemonNodes(pods: readonly JsonObject[]): readonly JsonValue[] {
  const daemons = pods.filter((pod) => at(pod, 'metadata', 'labels', 'pod-template-generation') !== undefined);
  return sorted([...new Set(daemons.map((pod) => at(pod, 'spec', 'nodeName') ?? null))]);
}
