/** Decodes a kustomization as strictly as upstream, so that a misspelled field is an error instead of being ignored. */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { BuildError } from './build-error.ts';
import { compareUtf8 } from '../../base/bytes.ts';

const strings = (...names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, 'string']));
const stringMap = 'map[string]string';
const generator = {
  ...strings('name', 'namespace', 'behavior', 'env'),
  literals: '[]string',
  files: '[]string',
  envs: '[]string',
  options: 'GeneratorOptions',
};

/** The fields of upstream's Go structs, with their types. */
const structs: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Kustomization: {
    ...strings('apiVersion', 'kind', 'namePrefix', 'nameSuffix', 'namespace'),
    metadata: 'ObjectMeta',
    resources: '[]string',
    bases: '[]string',
    components: '[]string',
    commonLabels: stringMap,
    labels: '[]Label',
    commonAnnotations: stringMap,
    patches: '[]Patch',
    patchesStrategicMerge: '[]string',
    patchesJson6902: '[]Patch',
    images: '[]Image',
    imageTags: '[]Image',
    replicas: '[]Replica',
    configMapGenerator: '[]ConfigMapArgs',
    secretGenerator: '[]SecretArgs',
    generatorOptions: 'GeneratorOptions',
    sortOptions: 'SortOptions',
  },
  ObjectMeta: { ...strings('name', 'namespace'), labels: stringMap, annotations: stringMap },
  Label: {
    pairs: stringMap,
    includeSelectors: 'bool',
    includeTemplates: 'bool',
    includeVolumeClaimTemplates: 'bool',
    fields: '[]FieldSpec',
  },
  FieldSpec: { ...strings('group', 'version', 'kind', 'path'), create: 'bool' },
  Patch: { ...strings('path', 'patch'), target: 'Selector', options: 'map[string]bool' },
  Selector: strings('group', 'version', 'kind', 'name', 'namespace', 'labelSelector', 'annotationSelector'),
  Image: strings('name', 'newName', 'newTag', 'tagSuffix', 'digest'),
  Replica: { name: 'string', count: 'int64' },
  ConfigMapArgs: generator,
  SecretArgs: { ...generator, type: 'string' },
  GeneratorOptions: { labels: stringMap, annotations: stringMap, disableNameSuffixHash: 'bool', immutable: 'bool' },
  SortOptions: { order: 'string', legacySortOptions: 'LegacySortOptions' },
  LegacySortOptions: { orderFirst: '[]string', orderLast: '[]string' },
};

const jsonKind = (value: JsonValue): string =>
  Array.isArray(value) ? 'array' : typeof value === 'boolean' ? 'bool' : typeof value;

/** Returns the document without null fields. As in Go, field names match in any case. Throws BuildError. */
export function decodeKustomization(document: JsonObject): JsonObject {
  return decodeStruct(document, 'Kustomization', '');
}

function decodeStruct(object: JsonObject, struct: string, path: string): JsonObject {
  const fields = Object.entries(structs[struct] ?? {});
  return Object.fromEntries(
    Object.entries(object)
      .sort(([a], [b]) => compareUtf8(a, b))
      .flatMap(([given, value = null]) => {
        const [name, type] = fields.find(([field]) => field.toLowerCase() === given.toLowerCase()) ?? [];
        if (name === undefined || type === undefined)
          throw new BuildError(`invalid Kustomization: json: unknown field ${JSON.stringify(given)}`);
        return value === null ? [] : [[name, decode(value, type, struct, `${path}.${name}`)]];
      }),
  );
}

function decode(value: JsonValue, type: string, struct: string, path: string): JsonValue {
  const [, container, inner = ''] = /^(\[\]|map\[string\])(.*)$/.exec(type) ?? [];
  const decodeItem = (item: JsonValue = null): JsonValue =>
    item === null && inner === 'string' ? '' : decode(item, inner, struct, path);
  if (container === '[]' && Array.isArray(value))
    return (value as readonly JsonValue[]).map((item) => decodeItem(item));
  if (container === 'map[string]' && isJsonObject(value))
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, decodeItem(item)]));
  if (Object.hasOwn(structs, type) && (value === null || isJsonObject(value)))
    return decodeStruct(value ?? {}, type, path);
  if (type === 'int64' ? Number.isInteger(value) : jsonKind(value) === type) return value;
  throw new BuildError(
    `invalid Kustomization: json: cannot unmarshal ${jsonKind(value)} into Go struct field ${struct}${path} of type ${type.replace(/[A-Z]\w+/, 'types.$&')}`,
  );
}
