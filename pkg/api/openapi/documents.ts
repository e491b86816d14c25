import { gitVersionOf, minorOf, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { rowsIn } from '../../generated/versioned-schema.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { schemaDocs } from '../../generated/schema-docs.ts';
import { kinds, schemaHash } from '../../generated/schema.ts';
import type { GroupRow, KindRow } from '../../generated/schema-types.ts';
import { type Dialect, schemaOfType, withKindInGroups } from './definitions.ts';
import { type Operation, operationsOfKind } from './operations.ts';
import type { CustomDefinitions } from './custom-kinds.ts';
import { parameterDoc, queryParameterType } from './parameters.ts';
import { groupOperation, resourcesOperation, rootOperations } from './root-operations.ts';

const security = {
  BearerToken: { description: 'Bearer token authentication', in: 'header', name: 'authorization', type: 'apiKey' },
};

/** The built-in APIs of a server. */
export interface ServedApis {
  readonly version: KubernetesVersion;
  readonly groups: readonly GroupRow[];
  /** The resources that are turned off, and a short hash of their names. */
  readonly disabled?: { readonly has: (kind: KindRow) => boolean; readonly hash: string };
}

function operationsOfVersion(group: string, version: string, served: ServedApis): readonly Operation[] {
  const own = rowsIn(kinds, served.version).filter(
    (kind) => kind.group === group && kind.version === version && !served.disabled?.has(kind),
  );
  return [resourcesOperation(group, version), ...own.flatMap((kind) => operationsOfKind(kind))];
}

/**
 * Returns the operations of one document of the v3 index. Built on each call, so that a call costs only as much as its
 * document.
 */
function operationsOfDocument(path: string, served: ServedApis): readonly Operation[] | undefined {
  const root = rootOperations().get(path);
  if (root) return root;
  const parts = path.split('/');
  const [head, group, version] = parts[0] === 'api' ? ['api', '', parts[1]] : parts;
  if (head !== 'api' && head !== 'apis') return undefined;
  const row = served.groups.find((entry) => entry.group === group);
  if (!row) return undefined;
  if (version === undefined) return head === 'apis' && group !== '' ? [groupOperation(row.group)] : undefined;
  return row.versions.includes(version) && parts.length === (head === 'api' ? 2 : 3)
    ? operationsOfVersion(row.group, version, served)
    : undefined;
}

/** Returns the paths of the documents in the v3 index, sorted: `api/v1`, `apis/apps`, `apis/apps/v1`, `version`, ... */
export function openApiV3DocumentPaths(served: ServedApis): readonly string[] {
  const paths = [...rootOperations().keys()];
  for (const { group, versions } of served.groups) {
    if (group !== '') paths.push(`apis/${group}`);
    for (const version of versions) paths.push(group === '' ? `api/${version}` : `apis/${group}/${version}`);
  }
  return paths.sort();
}

function builtInHash({ version, disabled }: ServedApis): string {
  return `${minorOf(version)}${disabled?.hash ?? ''}${schemaHash}`.slice(0, schemaHash.length);
}

function urlWithHash(path: string, hash: string): string {
  return `/openapi/v3/${path}?hash=${hash}`;
}

/** Returns the URL that the index has for one path, if any. `customHash` is that of the path's custom kinds. */
export function openApiV3Url(path: string, customHash: string | undefined, served: ServedApis): string | undefined {
  if (customHash !== undefined) return urlWithHash(path, customHash);
  return openApiV3DocumentPaths(served).includes(path) ? urlWithHash(path, builtInHash(served)) : undefined;
}

/**
 * Returns the response to GET /openapi/v3. `custom` has the hashes of additional documents by path. The hash changes
 * with the tables and the served APIs, so a URL with the current hash may be cached indefinitely.
 */
export function openApiV3Paths(custom: ReadonlyMap<string, string>, served: ServedApis): JsonObject {
  const ownHash = builtInHash(served);
  const hashes = new Map([...openApiV3DocumentPaths(served).map((path) => [path, ownHash] as const), ...custom]);
  return {
    paths: Object.fromEntries(
      [...hashes]
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([path, hash]) => [path, { serverRelativeURL: urlWithHash(path, hash) }]),
    ),
  };
}

/** Returns the document at a path of the index; undefined when there is none. */
export function buildOpenApiV3Document(path: string, served: ServedApis): JsonObject | undefined {
  const operations = operationsOfDocument(path, served);
  return operations && documentV3(operations, served.version);
}

/**
 * Returns one Swagger 2.0 document of everything that is served: 1.4 MB of JSON. Encode it and keep the bytes, not the
 * object. Each path and each definition is built when it is read and not kept, so only one of them is in memory at a
 * time.
 */
export function buildOpenApiV2(custom: CustomDocument, served: ServedApis): JsonObject {
  const operations = [
    ...openApiV3DocumentPaths(served).flatMap((path) => operationsOfDocument(path, served) ?? []),
    ...custom.operations,
  ];
  return {
    swagger: '2.0',
    info: { title: 'Kubernetes', version: gitVersionOf(served.version) },
    paths: withLazyMembers(groupByPath(operations, operationV2, pathParameterV2)),
    definitions: withLazyMembers(collectDefinitions(operations, 'v2', custom.definitions, served.version)),
    securityDefinitions: security,
    security: [{ BearerToken: [] }],
  };
}

/** The operations and definitions of custom kinds. */
export interface CustomDocument {
  readonly operations: readonly Operation[];
  readonly definitions: CustomDefinitions;
}

/** Returns the document of one group and version of custom kinds. */
export function buildCustomOpenApiV3(custom: CustomDocument, version: KubernetesVersion): JsonObject {
  return documentV3(custom.operations, version, custom.definitions);
}

type Builders = readonly (readonly [name: string, build: () => JsonObject])[];

function withLazyMembers(members: Builders): JsonObject {
  const object = {};
  for (const [name, get] of members) Object.defineProperty(object, name, { get, enumerable: true });
  return object;
}

function withBuiltMembers(members: Builders): JsonObject {
  return Object.fromEntries(members.map(([name, build]) => [name, build()]));
}

function documentV3(
  operations: readonly Operation[],
  version: KubernetesVersion,
  custom: CustomDefinitions = new Map(),
): JsonObject {
  const schemas = withBuiltMembers(collectDefinitions(operations, 'v3', custom, version));
  return {
    openapi: '3.0.0',
    info: { title: 'Kubernetes', version: gitVersionOf(version) },
    paths: withBuiltMembers(groupByPath(operations, operationV3, pathParameterV3)),
    components: { ...(Object.keys(schemas).length > 0 && { schemas }), securitySchemes: security },
  };
}

let recentDocs: WeakRef<ReturnType<typeof schemaDocs>> | undefined;

/** Clients fetch all documents in a row. The parsed texts are shared until the next full garbage collection. */
function sharedDocs(): ReturnType<typeof schemaDocs> {
  const docs = recentDocs?.deref() ?? schemaDocs();
  recentDocs = new WeakRef(docs);
  return docs;
}

/**
 * Returns builders of all definitions that the operations refer to, directly or through other definitions, sorted by
 * name.
 */
function collectDefinitions(
  operations: readonly Operation[],
  dialect: Dialect,
  custom: CustomDefinitions,
  version: KubernetesVersion,
): Builders {
  const docs = sharedDocs();
  const wanted = new Set<string>();
  for (const { body, response } of operations)
    for (const type of [body, response]) if (type !== undefined && type !== 'string') wanted.add(type);
  const onReference = (reference: string): void => void wanted.add(reference);
  // Iterating over a Set includes entries that are added meanwhile.
  const define = (type: string): JsonObject =>
    custom.get(type)?.(dialect, onReference) ??
    withKindInGroups(
      schemaOfType(type, { version, dialect, docs, onReference }),
      type.slice(type.lastIndexOf('.') + 1),
    );
  const built = new Map<string, JsonObject>();
  for (const type of wanted) {
    // v2 is too large to keep, so only its references matter here. A custom kind has the same ones in v3, where its
    // schema needs no conversion.
    const definition = custom.get(type)?.('v3', onReference) ?? define(type);
    if (dialect === 'v3') built.set(type, definition);
  }
  return [...wanted].sort().map((type) => [type, () => built.get(type) ?? define(type)]);
}

function groupByPath(
  operations: readonly Operation[],
  write: (operation: Operation) => JsonObject,
  parameter: (name: string) => JsonObject,
): Builders {
  const paths = new Map<string, Operation[]>();
  for (const operation of operations) {
    const found = paths.get(operation.path);
    if (found) found.push(operation);
    else paths.set(operation.path, [operation]);
  }
  return [...paths]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([path, own]) => [
      path,
      () => {
        const names = [...path.matchAll(/\{(\w+)\}/g)].map((match) => match[1] as string).sort();
        return {
          ...(names.length > 0 && { parameters: names.map(parameter) }),
          ...Object.fromEntries(own.map((operation) => [operation.method, write(operation)])),
        };
      },
    ]);
}

const actionVerbs: Readonly<Record<string, string>> = {
  list: 'Lists or watches',
  get: 'Reads',
  post: 'Creates',
  put: 'Replaces',
  patch: 'Changes parts of',
  delete: 'Deletes',
  deletecollection: 'Deletes every selected',
  watch: 'Watches one',
  watchlist: 'Watches',
  connect: 'Connects to',
};

/** Returns the fields that v2 and v3 have in common. */
function commonMembers(operation: Operation): Record<string, JsonValue> {
  const { action, gvk } = operation;
  return {
    description:
      action !== undefined && gvk ? `${actionVerbs[action] ?? action} ${gvk[2]}.` : 'Discovery and server documents.',
    operationId: operation.id,
    tags: [tagOf(operation)],
    ...(action !== undefined && { 'x-kubernetes-action': action }),
    ...(gvk && { 'x-kubernetes-group-version-kind': { group: gvk[0], kind: gvk[2], version: gvk[1] } }),
  };
}

/**
 * Returns the tag of an operation, from which client generators name their classes: core_v1, apps,
 * rbacAuthorization_v1.
 */
function tagOf({ path }: Operation): string {
  const [, head, group, version] = path.split('/');
  if (head === 'api') return group ? `core_${group}` : 'core';
  if (head !== 'apis' || !group) return head === 'apis' ? 'apis' : (head ?? '');
  const title = group.replace(/\.k8s\.io$/, '').replace(/\.(\w)/g, (_, letter: string) => letter.toUpperCase());
  return version ? `${title}_${version}` : title;
}

const codeTexts: Readonly<Record<number, string>> = { 200: 'OK', 201: 'Created', 202: 'Accepted' };

function schemaV2(type: string): JsonObject {
  return type === 'string' ? { type: 'string' } : { $ref: `#/definitions/${type}` };
}

function operationV2(operation: Operation): JsonObject {
  const { body, bodyRequired, codes, response, query } = operation;
  const parameters: readonly JsonObject[] = [
    ...(body === undefined
      ? []
      : [{ in: 'body', name: 'body', ...(bodyRequired && { required: true }), schema: schemaV2(body) }]),
    // v2 omits the descriptions, which would double the size of the document. v3 has them.
    ...query.map((name) => ({ in: 'query', name, type: queryParameterType(name), uniqueItems: true })),
  ];
  const responses = Object.fromEntries(
    codes.map((code) => [
      String(code),
      { description: codeTexts[code] ?? '', ...(response !== undefined && { schema: schemaV2(response) }) },
    ]),
  );
  return {
    ...commonMembers(operation),
    ...(operation.consumes.length > 0 && { consumes: operation.consumes }),
    ...(operation.produces.length > 0 && { produces: operation.produces }),
    ...(parameters.length > 0 && { parameters }),
    responses: { ...responses, 401: { description: 'Unauthorized' } },
    schemes: ['https'],
  };
}

function pathParameterV2(name: string): JsonObject {
  return { description: parameterDoc(name), in: 'path', name, required: true, type: 'string', uniqueItems: true };
}

function pathParameterV3(name: string): JsonObject {
  return {
    description: parameterDoc(name),
    in: 'path',
    name,
    required: true,
    schema: { type: 'string', uniqueItems: true },
  };
}

function schemaV3(type: string): JsonObject {
  return type === 'string' ? { type: 'string' } : { $ref: `#/components/schemas/${type}` };
}

function content(mediaTypes: readonly string[], type: string): JsonObject {
  return Object.fromEntries(mediaTypes.map((mediaType) => [mediaType, { schema: schemaV3(type) }]));
}

function operationV3(operation: Operation): JsonObject {
  const { body, bodyRequired, codes, response, query } = operation;
  const responses = Object.fromEntries(
    codes.map((code) => [
      String(code),
      {
        description: codeTexts[code] ?? '',
        ...(response !== undefined && { content: content(operation.produces, response) }),
      },
    ]),
  );
  return {
    ...commonMembers(operation),
    ...(query.length > 0 && {
      parameters: query.map((name) => ({
        description: parameterDoc(name),
        in: 'query',
        name,
        schema: { type: queryParameterType(name), uniqueItems: true },
      })),
    }),
    ...(body !== undefined && {
      requestBody: { content: content(operation.consumes, body), ...(bodyRequired && { required: true }) },
    }),
    responses: { ...responses, 401: { description: 'Unauthorized' } },
  };
}
