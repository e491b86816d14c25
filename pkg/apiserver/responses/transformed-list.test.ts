import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import type { ListResponse } from './exchange.ts';
import { ResourceTable, type ServedResource } from '../resources/served-resource.ts';
import { behaviorOf } from '../../api/kinds/behaviors.ts';
import { must } from '../../base/assert.ts';
import { firstEncodingBytesMax, holdFirstEncoding } from '../storage/first-encodings.ts';
import { StoredObject } from '../storage/stored-object.ts';
import { columnDefinitions, partialMetadata, tableRows } from './table.ts';
import { metadataSlices, tableSlices } from './transformed-list.ts';

const table = new ResourceTable(behaviorOf, defaultFeatures);
const served = (group: string, version: string, resource: string): ServedResource =>
  must(table.find(group, version, resource), resource);
const text = (slices: Iterable<Buffer>): string => Buffer.concat([...slices]).toString();

/** Metadata with text that looks like the end of the metadata. */
const metadata: JsonObject = {
  name: 'é"},"spec":{"',
  labels: { spec: 'x', data: '},"data":{' },
  annotations: { a: '{"b":{}},"spec":{},"data":{}' },
  managedFields: [
    {
      manager: 'm',
      operation: 'Update',
      fieldsType: 'FieldsV1',
      fieldsV1: { 'f:metadata': {}, 'f:spec': { 'k:{"spec":{},"data":1}': {} }, 'f:data': {} },
      subresource: 'status',
    },
  ],
};

const kinds: readonly (readonly [string, ServedResource, JsonObject])[] = [
  ['pods', served('', 'v1', 'pods'), { kind: 'Pod', apiVersion: 'v1', metadata, spec: { containers: [] }, status: {} }],
  [
    'completed pods, whose rows have conditions',
    served('', 'v1', 'pods'),
    {
      kind: 'Pod',
      apiVersion: 'v1',
      metadata,
      spec: { containers: [], nodeName: '<a&b>\n' },
      status: { phase: 'Succeeded' },
    },
  ],
  [
    'config maps',
    served('', 'v1', 'configmaps'),
    { kind: 'ConfigMap', apiVersion: 'v1', metadata, immutable: undefined, data: { a: 'b' } },
  ],
  [
    'objects that are metadata alone',
    served('', 'v1', 'serviceaccounts'),
    { kind: 'ServiceAccount', apiVersion: 'v1', metadata },
  ],
  [
    'daemon sets, which show an annotation less',
    served('apps', 'v1', 'daemonsets'),
    {
      kind: 'DaemonSet',
      apiVersion: 'apps/v1',
      metadata: { ...metadata, annotations: { 'deprecated.daemonset.template.generation': '1' } },
      spec: { selector: {}, template: { spec: { containers: [] } } },
      status: {},
    },
  ],
];

/** Only a second encoding is kept. */
function keepJson(stored: StoredObject): Buffer {
  void stored.json;
  holdFirstEncoding(firstEncodingBytesMax, () => undefined);
  return stored.json;
}

describe.each(kinds)('a list of %s equals its encoding in one piece', (_name, resource, object) => {
  // Every second object has its JSON text already.
  const items = Array.from(
    { length: 201 },
    (_, n) => new StoredObject({ namespace: 'a', name: `n${n}` }, object, n + 1),
  );
  const list: ListResponse = { items, revision: '300' };
  const made = items.filter((_stored, n) => n % 2 === 0);
  for (const stored of made) keepJson(stored);
  const options = { version: 'v1', nowMs: 0 } as const;

  test.each(['Metadata', 'Object', 'None'] as const)('as a Table with %s', (includeObject) => {
    const rows = tableRows(
      resource,
      items.map((stored) => stored.object),
      { ...options, includeObject },
      (one) => one,
    );
    const whole = {
      kind: 'Table',
      apiVersion: 'meta.k8s.io/v1',
      metadata: { resourceVersion: '300' },
      columnDefinitions: columnDefinitions(resource),
      rows,
    };
    expect(text(tableSlices(resource, list, { ...options, includeObject }))).toBe(`${jsonText(whole)}\n`);
    expect(items.filter(({ jsonBytes }) => jsonBytes > 0)).toEqual(made);
  });

  test('as metadata', () => {
    const whole = {
      kind: 'PartialObjectMetadataList',
      apiVersion: 'meta.k8s.io/v1',
      metadata: { resourceVersion: '300' },
      items: items.map((stored) => partialMetadata(stored.object, 'v1')),
    };
    expect(text(metadataSlices(resource, list, 'v1'))).toBe(`${jsonText(whole)}\n`);
  });
});
