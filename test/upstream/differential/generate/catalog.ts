import { at } from '../../../../pkg/api/behavior.ts';
import { metadataOf } from '../../../../pkg/api/meta/accessors.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../../pkg/base/json.ts';
import { recordedFacts, recordedScenarios } from '../../../../pkg/base/testing/recorded.ts';
import type { Client } from '../client.ts';
import { caseName } from '../step.ts';
import { Schemas, type Schema } from './schemas.ts';
import { Values } from './values.ts';

export interface Kind {
  readonly apiVersion: string;
  readonly kind: string;
  readonly resource: string;
  readonly isNamespaced: boolean;
  readonly subresources: readonly string[];
  /** A built-in kind's schema is a reference. */
  readonly schema: Schema;
  /** Valid objects. */
  readonly seeds: readonly JsonObject[];
}

/** What the generators know about the built-in API. */
export interface Catalog {
  readonly kinds: readonly Kind[];
  readonly values: Values;
}

export function collectionOf({ apiVersion, resource, isNamespaced }: Kind, namespace: string): string {
  return `${prefixOf(apiVersion)}${isNamespaced ? `/namespaces/${namespace}` : ''}/${resource}`;
}

const prefixOf = (apiVersion: string): string => `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}`;

/** Reads the kinds from upstream's discovery and OpenAPI documents, and their seeds from the recorded requests. */
export async function readCatalog(upstream: Client): Promise<Catalog> {
  const read = async (path: string): Promise<JsonObject> =>
    JSON.parse((await upstream.send({ method: 'GET', path })).text) as JsonObject;
  const groups = jsonObjects((await read('/apis'))['groups']).flatMap((group) => jsonObjects(group['versions']));
  const recorded = recordedObjects();
  const definitions: Record<string, Schema> = {};
  const kinds: Kind[] = [];
  for (const apiVersion of ['v1', ...groups.map((each) => String(each['groupVersion']))]) {
    const resources = jsonObjects((await read(prefixOf(apiVersion)))['resources']);
    const schemas = at(await read(`/openapi/v3${prefixOf(apiVersion)}`), 'components', 'schemas') as JsonObject;
    // Each type must stay one object, because examples are remembered by its fields.
    for (const name in schemas) definitions[name] ??= schemas[name] as Schema;
    const names = resources.map((each) => String(each['name']));
    for (const { name, kind, namespaced, verbs } of resources) {
      const resource = String(name);
      if (resource.includes('/') || !String(verbs).includes('create')) continue;
      const $ref = Object.keys(schemas).find((type) =>
        type.endsWith(`.${apiVersion.split('/').pop()}.${String(kind)}`),
      );
      kinds.push({
        apiVersion,
        kind: String(kind),
        resource,
        isNamespaced: namespaced === true,
        subresources: names.filter((each) => each.startsWith(`${resource}/`)).map((each) => each.split('/')[1] ?? ''),
        schema: { $ref },
        seeds: recorded.filter((each) => each['apiVersion'] === apiVersion && each['kind'] === kind).map(seedOf),
      });
    }
  }
  const values = new Values(new Schemas(definitions));
  for (const { schema, seeds } of kinds) for (const seed of seeds) values.learn(schema, seed);
  return { kinds: kinds.filter(({ seeds }) => seeds.length > 0), values };
}

const seedBytesMax = 4000;

function recordedObjects(): readonly JsonObject[] {
  const steps = recordedScenarios<{ name: string; steps: JsonObject[] }>().flatMap((scenario) => scenario.steps);
  const defaults = recordedFacts<JsonObject[]>('defaults');
  const bodies: readonly (JsonValue | undefined)[] = [
    ...steps.filter((step) => at(step, 'expect', 'status') === 201).map((step) => step['body']),
    ...defaults.filter((each) => at(each, 'response', 'status') === 201).map((each) => at(each, 'request', 'body')),
    ...recordedFacts<{ stored: JsonObject[] }>('wire-samples').stored.map((each) => each['json']),
  ];
  // Cases run side by side, so they must not ask for the same address or port.
  const texts = bodies
    .filter(isJsonObject)
    .map((body) => JSON.stringify(body).replace(/\$\{\w+\}/g, 'a'))
    .filter((text) => text.length < seedBytesMax && !/"10\.96\.|odePort":3|"20(2[5-9]|[3-9])/.test(text));
  return [...new Set(texts)].map((text) => JSON.parse(text) as JsonObject);
}

function seedOf(object: JsonObject): JsonObject {
  const { name, labels, annotations } = metadataOf(object);
  const isNameFixed = /Definition|APIService|IPAddress|Review/.test(String(object['kind']));
  const metadata = { name: isNameFixed ? name : caseName, labels, annotations };
  return JSON.parse(JSON.stringify({ ...object, metadata })) as JsonObject;
}
