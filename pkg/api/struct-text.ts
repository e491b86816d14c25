/**
 * Prints specs as upstream does in validation errors: every field of its internal types, in their order and under their
 * names, including null, zero and empty ones. These are the v1 fields with other names (dnsPolicy is DNSPolicy) and, in
 * pods, a few in other positions.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../base/json.ts';
import { jsonText } from '../base/json-text.ts';
import { spend } from '../base/work.ts';
import type { FieldRow } from '../generated/schema-types.ts';
import { rowsIn } from '../generated/versioned-schema.ts';
import { jsonPlanOf } from './decode/json-plan.ts';
import { unifiedDiff } from './line-diff.ts';
import { sortedKeys } from './text.ts';
import { sameMeaning } from './same-meaning.ts';

const stepsPerField = 4;

/** Returns the unified diff of two specs of one type; empty when they print the same. */
export function structDiff(typeName: string, before: unknown, after: unknown): string {
  // Most updates leave these specs unchanged, and printing two specs costs more than the rest of the update.
  if (sameMeaning((before ?? {}) as JsonObject, (after ?? {}) as JsonObject)) return '';
  return unifiedDiff(structText(typeName, before), structText(typeName, after));
}

export function structText(typeName: string, value: unknown): string {
  return jsonText(displayStruct(typeName, (value ?? {}) as JsonObject), 1);
}

/** Returns a struct as messages print it on one line. */
export function structValue(typeName: string, value: unknown): JsonObject {
  return displayStruct(typeName, (value ?? {}) as JsonObject);
}

/** Returns the unified diff of these fields of two structs, in this order. */
export function membersDiff(typeName: string, members: readonly string[], before: unknown, after: unknown): string {
  const textOf = (value: unknown): string => {
    const shown = structValue(typeName, value);
    return jsonText(Object.fromEntries(members.map((member) => [nameOf(member), shown[nameOf(member)] ?? null])), 1);
  };
  return unifiedDiff(textOf(before), textOf(after));
}

/** Names that are not the wire's name with a capital letter. */
const names: Readonly<Record<string, string>> = {
  apiGroup: 'APIGroup',
  apiGroups: 'APIGroups',
  apiVersion: 'APIVersion',
  awsElasticBlockStore: 'AWSElasticBlockStore',
  cel: 'CEL',
  cephfs: 'CephFS',
  csi: 'CSI',
  dnsConfig: 'DNSConfig',
  dnsPolicy: 'DNSPolicy',
  fc: 'FC',
  fsGroup: 'FSGroup',
  fsGroupChangePolicy: 'FSGroupChangePolicy',
  fsType: 'FSType',
  gcePersistentDisk: 'GCEPersistentDisk',
  grpc: 'GRPC',
  httpGet: 'HTTPGet',
  httpHeaders: 'HTTPHeaders',
  ip: 'IP',
  iscsi: 'ISCSI',
  nfs: 'NFS',
  os: 'OS',
  pdName: 'PDName',
  rbd: 'RBD',
  seLinuxChangePolicy: 'SELinuxChangePolicy',
  seLinuxOptions: 'SELinuxOptions',
  storageos: 'StorageOS',
  tcpSocket: 'TCPSocket',
  tty: 'TTY',
  uid: 'UID',
  wwids: 'WWIDs',
};

const podSpec = 'io.k8s.api.core.v1.PodSpec';
const podSecurity = 'io.k8s.api.core.v1.PodSecurityContext';
/** Fields of v1's pod spec that upstream's internal type has in its security context. */
const movedToSecurity = ['hostNetwork', 'hostPID', 'hostIPC', 'shareProcessNamespace', 'hostUsers'] as const;

/** Fields whose position differs from v1, each with the field that follows it. */
const movedBefore: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  [podSpec]: { setHostnameAsFQDN: 'affinity', preemptionPolicy: 'dnsConfig', overhead: 'enableServiceLinks' },
  [podSecurity]: { fsGroupChangePolicy: 'sysctls' },
};

function fieldsOf(typeName: string): readonly FieldRow[] {
  const allRows = jsonPlanOf(typeName).fields.map(({ row }) => row);
  // Messages are those of 1.36 in every version.
  const rows = rowsIn(allRows, '1.36');
  const moves = movedBefore[typeName] ?? {};
  const result = rows.filter(({ name }) => !Object.hasOwn(moves, name));
  for (const [name, before] of Object.entries(moves)) {
    const row = rows.find((candidate) => candidate.name === name);
    if (row !== undefined)
      result.splice(
        result.findIndex((candidate) => candidate.name === before),
        0,
        row,
      );
  }
  return result;
}

function displayStruct(typeName: string, value: JsonObject): JsonObject {
  if (typeName === podSpec) return displayPodSpec(value);
  const rows = fieldsOf(typeName);
  spend(stepsPerField * rows.length);
  return Object.fromEntries(rows.map((row) => [nameOf(row.name), displayField(row, value[row.name])]));
}

function displayPodSpec(spec: JsonObject): JsonObject {
  const left = new Set<string>([...movedToSecurity, 'serviceAccount']);
  return Object.fromEntries(
    fieldsOf(podSpec)
      .filter(({ name }) => !left.has(name))
      .map((row) => [
        nameOf(row.name),
        row.name === 'securityContext' ? displayPodSecurity(spec) : displayField(row, spec[row.name]),
      ]),
  );
}

function displayPodSecurity(spec: JsonObject): JsonObject {
  const rows = fieldsOf(podSpec);
  const moved = movedToSecurity
    .flatMap((name) => rows.filter((row) => row.name === name))
    .map((row) => [nameOf(row.name), displayField(row, spec[row.name])] as const);
  const own = isJsonObject(spec['securityContext']) ? spec['securityContext'] : {};
  return { ...Object.fromEntries(moved), ...displayStruct(podSecurity, own) };
}

const nameOf = (name: string): string =>
  Object.hasOwn(names, name) ? (names[name] ?? name) : name.charAt(0).toUpperCase() + name.slice(1);

function displayField(row: FieldRow, value: JsonValue | undefined): JsonValue {
  const absent = value === undefined || value === null;
  if (row.repeated === true)
    return absent || (value as readonly JsonValue[]).length === 0
      ? null
      : (value as readonly JsonValue[]).map((item) => displayItem(row, item));
  if (row.map === true) {
    if (absent || Object.keys(value).length === 0) return null;
    return Object.fromEntries(
      sortedKeys(value as JsonObject).map((key) => [key, displayItem(row, (value as JsonObject)[key])]),
    );
  }
  return absent && row.pointer === true ? null : displayItem(row, value);
}

function displayItem({ type }: FieldRow, value: JsonValue | undefined): JsonValue {
  switch (type) {
    case 'string':
      return value ?? '';
    case 'bool':
      return value ?? false;
    case 'int32':
    case 'int64':
    case 'double':
      return value ?? 0;
    case 'bytes':
      return value ?? null;
    default:
      break;
  }
  if (type.endsWith('.Quantity')) return value ?? '0';
  if (type.endsWith('.IntOrString')) return value ?? 0;
  // Types of apimachinery keep their wire names and leave out empty fields.
  if (!type.startsWith('io.k8s.api.')) return value ?? null;
  return displayStruct(type, isJsonObject(value) ? value : {});
}

/** Formats strings as Go's %q prints a slice: ["a" "b"]. */
export function goStrings(list: readonly string[]): string {
  return `[${list.map((item) => JSON.stringify(item)).join(' ')}]`;
}
