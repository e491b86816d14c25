import { at } from '../../../pkg/api/behavior.ts';
import { jsonObjects, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';

/** What an API server says about its version. Every list is sorted. */
export interface ServerFacts {
  readonly version: readonly string[];
  /** `GROUP/VERSION` and one entry of its resource list. */
  readonly discovery: readonly string[];
  /** `NAME STAGE ENABLED` */
  readonly gates: readonly string[];
  /** `ROLE VERB GROUP RESOURCE NAME`, without the aggregated roles, which a controller fills. */
  readonly permissions: readonly string[];
  /** `TYPE.FIELD` of the OpenAPI document. */
  readonly fields: readonly string[];
}

const texts = (value: JsonValue | undefined): readonly string[] => (Array.isArray(value) ? value.map(String) : ['']);

function permissionsOf({ metadata, rules, aggregationRule }: JsonObject): readonly string[] {
  return jsonObjects(aggregationRule === undefined ? rules : []).flatMap((rule) =>
    [rule['verbs'], rule['apiGroups'], rule['resources'] ?? rule['nonResourceURLs'], rule['resourceNames']].reduce<
      readonly string[]
    >(
      (lines, column) => lines.flatMap((line) => texts(column).map((text) => `${line} ${text}`)),
      [String(at(metadata, 'name'))],
    ),
  );
}

export async function readServerFacts(get: (path: string) => Promise<string>): Promise<ServerFacts> {
  const read = async (path: string): Promise<JsonObject> => JSON.parse(await get(path)) as JsonObject;
  const groups = jsonObjects((await read('/apis'))['groups']);
  const paths = groups.flatMap(({ versions }) =>
    jsonObjects(versions).map((each) => `/apis/${String(each['groupVersion'])}`),
  );
  const lists = await Promise.all(['/api/v1', ...paths].map(read));
  const version = await read('/version');
  const gates = (await get('/metrics')).matchAll(/^kubernetes_feature_enabled\{name="(\w+)",stage="(\w*)"\} (\d)/gm);
  const roles = jsonObjects((await read('/apis/rbac.authorization.k8s.io/v1/clusterroles'))['items']);
  const types = Object.entries((await read('/openapi/v2'))['definitions'] as JsonObject);
  return {
    version: ['gitVersion', 'minor', 'emulationMinor', 'minCompatibilityMinor']
      .map((name) => `${name} ${String(version[name])}`)
      .sort(),
    discovery: lists
      .flatMap(({ groupVersion, resources }) =>
        jsonObjects(resources).map(
          (each) => `${String(groupVersion)} ${JSON.stringify(each, Object.keys(each).sort())}`,
        ),
      )
      .sort(),
    gates: [...gates].map((match) => match.slice(1).join(' ')).sort(),
    permissions: [...new Set(roles.flatMap(permissionsOf))].sort(),
    fields: types
      .flatMap(([type, schema]) => Object.keys(at(schema, 'properties') ?? {}).map((field) => `${type}.${field}`))
      .sort(),
  };
}
