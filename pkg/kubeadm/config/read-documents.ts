import { configFieldTypes } from '../../api/componentconfig/kubelet-fields.ts';
import { proxyFields, type FieldType } from '../../api/componentconfig/proxy-fields.ts';
import { durationProblem } from '../../api/codec/time.ts';
import { readYamlDocuments, rejectRepeatedKeys } from '../../api/yaml/read-yaml.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { KubeadmError } from './kubeadm-error.ts';
import { newInV1beta4, v1beta3, v1beta4, type FieldTable } from './field-types.ts';

export interface ConfigDocument {
  readonly apiVersion: string;
  readonly kind: string;
  /** Without apiVersion and kind. */
  readonly fields: JsonObject;
}

const kubeadmKinds = [
  'InitConfiguration',
  'ClusterConfiguration',
  'JoinConfiguration',
  'ResetConfiguration',
  'UpgradeConfiguration',
];
/** The last kubeadm release that can migrate each old API version. */
const oldVersions: Readonly<Record<string, string>> = {
  v1alpha1: 'v1.11',
  v1alpha2: 'v1.12',
  v1alpha3: 'v1.14',
  v1beta1: 'v1.15',
  v1beta2: 'v1.22',
};

function bad(message: string): KubeadmError {
  return new KubeadmError('bad-input', message);
}

/**
 * Reads the documents of a YAML or JSON configuration file. Rejects unknown kinds, unknown fields and values of the
 * wrong type.
 */
export function readDocuments(bytes: Uint8Array, file: string): readonly ConfigDocument[] {
  let values: readonly JsonValue[];
  try {
    // An all-digit token looks like a float and would lose its last digits.
    values = [...readYamlDocuments(bytes, { ...rejectRepeatedKeys, textKeys: ['token', 'tlsBootstrapToken'] })];
  } catch (cause) {
    throw bad(`${file}: error converting YAML to JSON: ${errorMessage(cause)}`);
  }
  const found: ConfigDocument[] = [];
  for (const value of values) {
    if (!isJsonObject(value)) throw bad(`${file}: expected an object with a kind, but found ${goKind(value)}`);
    const document = documentOf(value);
    if (found.some(({ apiVersion, kind }) => apiVersion === document.apiVersion && kind === document.kind))
      throw bad(
        `invalid configuration: GroupVersionKind "${document.apiVersion}, Kind=${document.kind}" is specified twice in YAML file`,
      );
    found.push(document);
  }
  return found;
}

/** Formats a GroupVersionKind as Go prints it. */
function gvkText(apiVersion: string, kind: string): string {
  const [group, version] = apiVersion.includes('/') ? apiVersion.split('/') : ['', apiVersion];
  return `schema.GroupVersionKind{Group:"${group}", Version:"${version}", Kind:"${kind}"}`;
}

function documentOf({ apiVersion, kind, ...fields }: JsonObject): ConfigDocument {
  if (typeof apiVersion !== 'string' || typeof kind !== 'string' || apiVersion === '' || kind === '')
    throw bad(
      `invalid configuration for ${gvkText(typeof apiVersion === 'string' ? apiVersion : '', typeof kind === 'string' ? kind : '')}: kind and apiVersion is mandatory information that must be specified`,
    );
  const check = checkerOf(apiVersion, kind);
  const problems: Problems = { unknown: [] };
  check(fields, problems);
  const gvk = gvkText(apiVersion, kind);
  if (problems.wrongType !== undefined)
    throw bad(`error unmarshaling configuration ${gvk}: json: ${problems.wrongType}`);
  if (problems.unknown.length > 0)
    throw bad(
      `error unmarshaling configuration ${gvk}: strict decoding error: ${problems.unknown.map((name) => `unknown field "${name}"`).join(', ')}`,
    );
  return { apiVersion, kind, fields };
}

interface Problems {
  readonly unknown: string[];
  wrongType?: string;
}

function checkerOf(apiVersion: string, kind: string): (fields: JsonObject, problems: Problems) => void {
  const [group = '', version = ''] = apiVersion.split('/');
  if (group === 'kubeadm.k8s.io') {
    const lastReader = oldVersions[version];
    if (lastReader !== undefined)
      throw bad(
        `your configuration file uses an old API spec: "${apiVersion}" (kind: "${kind}"). Please use kubeadm ${lastReader} instead and run 'kubeadm config migrate --old-config old.yaml --new-config new.yaml', which will write the new, similar spec using a newer API version.`,
      );
    const table = version === 'v1beta4' ? v1beta4 : version === 'v1beta3' ? v1beta3 : undefined;
    if (table !== undefined && kubeadmKinds.includes(kind) && (table === v1beta4 || !newInV1beta4.includes(kind)))
      return (fields, problems) => checkFields(table, kind, kind, '', fields, problems);
  }
  if (apiVersion === 'kubelet.config.k8s.io/v1beta1' && kind === 'KubeletConfiguration') {
    const types: Readonly<Record<string, FieldType>> = Object.fromEntries(
      Object.entries(configFieldTypes).map(([name, type]) => [
        name,
        type === 'object' || type === 'list' ? 'any' : type,
      ]),
    );
    return (fields, problems) => checkComponent(types, kind, '', fields, problems);
  }
  if (apiVersion === 'kubeproxy.config.k8s.io/v1alpha1' && kind === 'KubeProxyConfiguration')
    return (fields, problems) => checkComponent(proxyFields, kind, '', fields, problems);
  throw bad(
    `unknown configuration ${gvkText(apiVersion, kind)}; this kubeadm reads ${kubeadmKinds.join(', ')} of kubeadm.k8s.io/v1beta4 and v1beta3, KubeletConfiguration of kubelet.config.k8s.io/v1beta1 and KubeProxyConfiguration of kubeproxy.config.k8s.io/v1alpha1`,
  );
}

function goKind(value: JsonValue): string {
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'boolean') return 'bool';
  return typeof value === 'bigint' ? 'number' : typeof value;
}

function wrong(problems: Problems, value: JsonValue, place: string, type: string): void {
  problems.wrongType ??= `cannot unmarshal ${goKind(value)} into Go struct field ${place} of type ${type}`;
}

function checkFields(
  table: FieldTable,
  type: string,
  root: string,
  path: string,
  value: JsonObject,
  problems: Problems,
): void {
  for (const [name, inner] of Object.entries(value)) {
    const expected = Object.hasOwn(table[type] ?? {}, name) ? table[type]?.[name] : undefined;
    const at = path === '' ? name : `${path}.${name}`;
    if (expected === undefined) problems.unknown.push(at);
    else if (inner !== undefined && inner !== null) checkValue(table, expected, root, at, inner, problems);
  }
}

function checkValue(
  table: FieldTable,
  type: string,
  root: string,
  path: string,
  value: JsonValue,
  problems: Problems,
): void {
  const place = `${root}.${path}`;
  if (type === 'any') return;
  if (type.startsWith('[]')) {
    if (!Array.isArray(value)) wrong(problems, value, place, type);
    else
      (value as readonly JsonValue[]).forEach((item, index) =>
        checkValue(table, type.slice(2), root, `${path}[${index}]`, item, problems),
      );
  } else if (type.startsWith('map[')) {
    if (!isJsonObject(value)) wrong(problems, value, place, `map[string]${type.slice(4, -1)}`);
    else
      for (const [key, item] of Object.entries(value))
        checkValue(table, type.slice(4, -1), root, `${path}.${key}`, item ?? null, problems);
  } else if (table[type] !== undefined) {
    if (isJsonObject(value)) checkFields(table, type, root, path, value, problems);
    else wrong(problems, value, place, type);
  } else checkScalar(type, place, value, problems);
}

function checkScalar(type: string, place: string, value: JsonValue, problems: Problems): void {
  if (type === 'duration') {
    if (typeof value !== 'string') wrong(problems, value, place, 'string');
    else {
      const problem = durationProblem(value);
      if (problem !== undefined) problems.wrongType ??= `${place}: ${problem}`;
    }
    return;
  }
  const fits =
    type === 'bool'
      ? typeof value === 'boolean'
      : type === 'string'
        ? typeof value === 'string'
        : Number.isInteger(value);
  if (!fits) wrong(problems, value, place, type);
}

function checkComponent(
  types: Readonly<Record<string, FieldType>>,
  root: string,
  path: string,
  value: JsonObject,
  problems: Problems,
): void {
  for (const [name, inner] of Object.entries(value)) {
    const type = Object.hasOwn(types, name) ? types[name] : undefined;
    const at = path === '' ? name : `${path}.${name}`;
    if (type === undefined) problems.unknown.push(at);
    else if (inner === undefined || inner === null || type === 'any') continue;
    else if (typeof type === 'object') {
      if (isJsonObject(inner)) checkComponent(type, root, at, inner, problems);
      else wrong(problems, inner, `${root}.${at}`, 'object');
    } else if (type === 'strings' ? !Array.isArray(inner) : typeof inner !== (type === 'duration' ? 'string' : type))
      wrong(problems, inner, `${root}.${at}`, type === 'strings' ? '[]string' : type);
  }
}
