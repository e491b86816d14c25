import { orderFields } from '../../api/codec/canonical.ts';
import { typeNameOf } from '../../api/codec/find-type.ts';
import { decodeTyped } from '../../api/decode/decode.ts';
import { DecodeError } from '../../api/decode/errors.ts';
import { parsedValue } from '../../api/decode/json-text.ts';
import { splitApiVersion } from '../../api/meta/accessors.ts';
import { YamlError } from '../../api/yaml/errors.ts';
import { readYamlDocuments } from '../../api/yaml/read-yaml.ts';
import { isJsonObject, type JsonObject, type JsonValue, jsonObjects } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { validationOf } from '../changes/write-requests.ts';
import type { Call } from '../command.ts';
import { Failure } from '../failure.ts';
import type { Kind } from '../server/kind.ts';
import { asJson, fromJson, type KubeObject, objectName } from '../server/object.ts';
import { type InputFile, readFiles } from './read-files.ts';
import { withSortedKeys } from '../../base/sort-keys.ts';

/** An object from a file, with its resource type and namespace. */
export interface Manifest {
  readonly file: string;
  readonly object: KubeObject;
  readonly kind: Kind;
  readonly namespace: string | undefined;
  readonly name: string;
}

export interface ManifestOptions {
  /** Whether the command has --validate. */
  readonly validates?: boolean;
  /** Whether the command works only on built-in kinds. */
  readonly typed?: boolean;
}

/** Built-in groups for which upstream's kubectl has no Go types. */
const groupsOutsideScheme = ['apiextensions.k8s.io', 'apiregistration.k8s.io'];

/** Returns the object in the form of upstream's Go type, without defaults, or undefined for a custom resource. */
export function typedObject(object: KubeObject): KubeObject | undefined {
  const { group, version } = splitApiVersion(object.apiVersion);
  const typeName = typeNameOf(group, version, object.kind);
  if (object.kind === 'List') return object;
  if (groupsOutsideScheme.includes(group)) return undefined;
  return typeName === undefined ? undefined : fromJson(orderFields(typeName, asJson(object)));
}

/** Throws DecodeError for a field of a built-in kind that has the wrong type. */
function checkTypes(object: KubeObject): void {
  const { group, version } = splitApiVersion(object.apiVersion);
  const typeName = typeNameOf(group, version, object.kind);
  if (typeName !== undefined) decodeTyped(typeName, parsedValue(withSortedKeys(asJson(object))));
}

export function notRegistered({ kind, apiVersion }: Pick<KubeObject, 'kind' | 'apiVersion'>): string {
  return `no kind "${kind}" is registered for version "${apiVersion}" in scheme "pkg/scheme/scheme.go:28"`;
}

class ValidationFailure extends Failure {}

function validate(document: JsonValue, file: string): void {
  const problems = isJsonObject(document)
    ? ['apiVersion', 'kind'].flatMap((field) => {
        const value = document[field] ?? null;
        return typeof value === 'string' ? [] : [value === null ? `${field} not set` : `${field} isn't string type`];
      })
    : ['invalid object to validate'];
  if (problems.length === 0) return;
  const listed = problems.length === 1 ? problems.join() : `[${problems.join(', ')}]`;
  throw new ValidationFailure(
    `error: error validating ${JSON.stringify(file)}: error validating data: ${listed}; if you choose to ignore these errors, turn validation off with --validate=false`,
  );
}

/** Returns the objects of a document. The items of a typed list take their kind from the list. */
function objectsOf(document: JsonObject): readonly KubeObject[] {
  const { kind, apiVersion, items } = document;
  if (!Array.isArray(items) && items !== null)
    return [fromJson(isJsonObject(document['metadata']) ? document : { ...document, metadata: {} })];
  const type = { apiVersion, kind: String(kind).replace(/List$/, '') };
  return jsonObjects(items).flatMap((item) =>
    objectsOf((item['kind'] ?? item['apiVersion']) === undefined ? { ...item, ...type } : item),
  );
}

/** Throws DecodeError for a document that is not an object with a kind and valid metadata. */
function decode(document: JsonValue, { typed }: ManifestOptions): readonly KubeObject[] {
  if (!isJsonObject(document)) {
    const type = Array.isArray(document) ? 'array' : typeof document === 'boolean' ? 'bool' : typeof document;
    throw new DecodeError('type', `json: cannot unmarshal ${type} into Go value of type unstructured.detector`);
  }
  if (typeof document['kind'] !== 'string' || document['kind'] === '')
    throw new DecodeError('value', `Object 'Kind' is missing in '${jsonText(withSortedKeys(document))}'`);
  if (document['items'] === undefined)
    decodeTyped(
      typeNameOf('', 'v1', 'Namespace') ?? '',
      parsedValue({ metadata: withSortedKeys(document['metadata']) }),
    );
  return objectsOf(document).map((given) => {
    const object = {
      ...given,
      apiVersion: (given.apiVersion as unknown) === undefined ? '' : String(given.apiVersion),
    };
    if (typed === true) checkTypes(object);
    const converted = typed === true ? typedObject(object) : object;
    if (converted === undefined) throw new DecodeError('value', notRegistered(object));
    return converted;
  });
}

/** With --local, discovery is not available. */
function localKind({ apiVersion, kind, metadata }: KubeObject): Kind {
  const names = { plural: kind.toLowerCase(), singular: kind.toLowerCase(), shortNames: [], categories: [] };
  return {
    ...splitApiVersion(apiVersion),
    kind,
    ...names,
    namespaced: (metadata.namespace ?? '') !== '',
    verbs: [],
    subresources: [],
  };
}

async function locate(
  { command, server, flags, namespace }: Call,
  object: KubeObject,
  file: string,
): Promise<Manifest | Failure> {
  const { namespace: given, ...metadata } = object.metadata;
  const [name, own] = [objectName(object), given ?? ''];
  const kind = flags.on('local') ? localKind(object) : await server.kindOf(object);
  if (kind === undefined)
    return new Failure(
      `error: resource mapping not found for name: ${JSON.stringify(name)} namespace: ${JSON.stringify(own)} from ${JSON.stringify(file)}: no matches for kind ${JSON.stringify(object.kind)} in version ${JSON.stringify(object.apiVersion)}\nensure CRDs are installed first`,
    );
  if (!kind.namespaced) return { file, kind, name, namespace: undefined, object: { ...object, metadata } };
  if (own === '' && flags.on('all-namespaces'))
    return new Failure(
      command === 'delete'
        ? `error: error when deleting ${JSON.stringify(file)}: an empty namespace may not be set when a resource name is provided`
        : `error: no namespace set on resource ${kind.group}/${kind.version}, Resource=${kind.plural} "${name}"`,
    );
  const location = own === '' ? namespace : own;
  return {
    file,
    kind,
    name,
    namespace: location,
    object: { ...object, metadata: { ...metadata, namespace: location } },
  };
}

/** Yields the objects of a file. After a syntax or validation error, the rest of the file is skipped. */
async function* manifestsOf(
  call: Call,
  { path, content }: InputFile,
  options: ManifestOptions,
): AsyncGenerator<Manifest | Failure> {
  const validates = options.validates === true && validationOf(call) !== 'Ignore';
  let hasWarned = false;
  const onInvalidText = ({ message }: YamlError): void => {
    if (!hasWarned) call.terminal.err(`Warning: ${path}: ${message}. Invalid bytes were replaced with U+FFFD.\n`);
    hasWarned = true;
  };
  try {
    for (const document of readYamlDocuments(content, { onInvalidText })) {
      if (validates) validate(document, path);
      try {
        for (const object of decode(document, options)) yield await locate(call, object, path);
      } catch (err) {
        if (!(err instanceof DecodeError)) throw err;
        const reason = err.message.replace('field Namespace.', 'field metadataOnlyObject.');
        yield new Failure(`error: unable to decode ${JSON.stringify(path)}: ${reason}`);
      }
    }
  } catch (err) {
    if (err instanceof YamlError) yield new Failure(`error: error parsing ${path}: ${err.kubectlMessage}`);
    else if (err instanceof ValidationFailure) yield err;
    else throw err;
  }
}

export interface Manifests {
  /** For each file, its objects and errors, read lazily. */
  readonly files: readonly AsyncIterable<Manifest | Failure>[];
  readonly isSingle: boolean;
}

/** Reads what -f or -k names. Throws Failure if a file is missing. */
export async function readManifests(call: Call, options: ManifestOptions): Promise<Manifests> {
  const { files, isSingle } = await readFiles(call);
  return { files: files.map((file) => manifestsOf(call, file, options)), isSingle };
}
