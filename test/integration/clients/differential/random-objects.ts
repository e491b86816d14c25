import { typeNameOf } from '../../../../pkg/api/codec/find-type.ts';
import { type WireFieldPlan, wirePlanOf } from '../../../../pkg/api/codec/wire-plan.ts';
import { splitApiVersion } from '../../../../pkg/api/meta/accessors.ts';
import { must } from '../../../../pkg/base/assert.ts';
import type { JsonObject, JsonValue } from '../../../../pkg/base/json.ts';
import { type Random, randomInt } from '../../../../pkg/base/random.ts';
import { chance, pick } from './grammar.ts';

/** Every kind that upstream has a describer for, and some that it describes generically. */
const kinds: Readonly<Record<string, string>> = {
  v1: `Pod Pod Pod Service ConfigMap Secret Node Namespace PersistentVolume PersistentVolume PersistentVolumeClaim
    ServiceAccount Endpoints LimitRange ResourceQuota ReplicationController PodTemplate`,
  'apps/v1': 'Deployment ReplicaSet StatefulSet DaemonSet',
  'batch/v1': 'Job CronJob',
  'autoscaling/v2': 'HorizontalPodAutoscaler',
  'policy/v1': 'PodDisruptionBudget',
  'networking.k8s.io/v1': 'Ingress IngressClass NetworkPolicy ServiceCIDR IPAddress',
  'discovery.k8s.io/v1': 'EndpointSlice',
  'rbac.authorization.k8s.io/v1': 'Role ClusterRole RoleBinding ClusterRoleBinding',
  'storage.k8s.io/v1': 'StorageClass CSINode CSIDriver VolumeAttributesClass VolumeAttachment',
  'scheduling.k8s.io/v1': 'PriorityClass',
  'coordination.k8s.io/v1': 'Lease',
  'node.k8s.io/v1': 'RuntimeClass',
};

const words = ['a', 'b', 'web', 'x-1', 'Long.Name/with-parts'];
/** Values that describers treat specially, by field name. */
const wordsOfField: Readonly<Record<string, readonly string[]>> = {
  operator: ['In', 'NotIn'],
  key: ['a', 'b'],
  values: ['a', 'b'],
  matchLabels: ['a', 'b'],
  selector: ['a', 'b'],
  status: ['True', 'False'],
  protocol: ['TCP', 'UDP'],
  fieldPath: ['metadata.name', 'spec.nodeName'],
  resource: ['limits.cpu', 'requests.memory'],
  policyTypes: ['Ingress', 'Egress'],
  message: ['one line', 'two\nlines', 'an \x1b[31m escape'],
  value: ['a', 'two\nlines'],
};
const typesOfOwner: readonly (readonly [RegExp, readonly string[]])[] = [
  [/Metric(Spec|Status)$/, ['Resource', 'Pods', 'Object', 'External', 'ContainerResource']],
  [/ServiceSpec$/, ['ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName']],
  [/Strategy$/, ['RollingUpdate', 'Recreate']],
  [/SeccompProfile$/, ['Localhost', 'RuntimeDefault']],
];

function single(random: Random, owner: string, field: WireFieldPlan, depth: number): JsonValue {
  if (field.kind === 'message') return randomMessage(random, field.typeName, depth + 1);
  if (field.kind === 'bool') return chance(random, 50);
  if (field.kind === 'int' || field.kind === 'double') return randomInt(random, 0, 5);
  if (field.kind === 'bytes') return 'aGVsbG8=';
  if (field.form === 'quantity') return pick(random, ['1', '250m', '2Gi', '0']);
  if (field.form === 'int-or-string') return pick<JsonValue>(random, [0, 80, 'http']);
  if (field.form === 'date-time') return pick(random, ['2012-03-04T05:06:07Z', '2012-03-04T07:00:00Z']);
  if (field.form === 'date-time-micro') return '2012-03-04T05:06:07.000008Z';
  if (field.kind !== 'string') return null;
  const types = field.name === 'type' ? typesOfOwner.find(([pattern]) => pattern.test(owner))?.[1] : undefined;
  return pick(random, types ?? wordsOfField[field.name] ?? words);
}

/** Fills a random part of the fields of a type. The result has the right types, but need not be valid. */
function randomMessage(random: Random, typeName: string, depth: number): JsonObject {
  if (typeName.endsWith('.ObjectMeta'))
    return {
      ...(chance(random, 60) && { labels: { a: 'b', web: 'a' } }),
      ...(chance(random, 40) && { annotations: { note: pick(random, ['a', 'x'.repeat(200), 'two\nlines\n']) } }),
    };
  if (typeName.endsWith('.LabelSelectorRequirement'))
    return { key: 'a', operator: pick(random, ['In', 'NotIn']), values: ['b', 'a'] };
  const { fields } = wirePlanOf(typeName);
  const isUnion = /\.(Persistent)?VolumeSource$|VolumeProjection$|Handler$|EnvVarSource$/.test(typeName);
  const isFilled = (field: WireFieldPlan): boolean =>
    field.inline ||
    ['template', 'spec', 'containers'].includes(field.name) ||
    /Metric(Spec|Status)$/.test(typeName) ||
    field.omit === 'never' ||
    chance(random, depth < 2 ? 75 : 45);
  const object: Record<string, JsonValue | undefined> = {};
  for (const field of isUnion ? [pick(random, fields)] : fields.filter(isFilled)) {
    const one = (): JsonValue => single(random, typeName, field, depth);
    const some = (): JsonValue[] => Array.from({ length: randomInt(random, 1, 3) }, one);
    const keys = field.form === 'quantity' ? ['cpu', 'memory', 'storage'] : ['b', 'a'];
    if (field.inline) Object.assign(object, one());
    else if (field.map)
      object[field.name] = Object.fromEntries(keys.map((key) => [key, field.repeated ? some() : one()]));
    else object[field.name] = field.repeated ? some() : one();
  }
  return object;
}

/** Returns `count` objects of each kind, in the namespace `random`. */
export function randomObjects(random: Random, count: number): readonly JsonObject[] {
  const all = Object.entries(kinds).flatMap(([apiVersion, names]) =>
    names.split(/\s+/).flatMap((kind) => Array.from({ length: count }, () => ({ apiVersion, kind }))),
  );
  return all.map(({ apiVersion, kind }, index) => {
    const { group, version } = splitApiVersion(apiVersion);
    const object = randomMessage(random, must(typeNameOf(group, version, kind), `${kind} has a type`), 0);
    const metadata = { ...(object['metadata'] as JsonObject), name: `r${String(index)}`, namespace: 'random' };
    return { ...object, apiVersion, kind, metadata };
  });
}
