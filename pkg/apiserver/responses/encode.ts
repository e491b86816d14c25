import { encodeObject } from '../../api/codec/codec.ts';
import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { yamlText, yamlTextSteps } from '../../api/yaml/yaml-text.ts';
import { columnDefinitions, partialMetadata, readIncludeObject, table, tableRows } from './table.ts';
import { prettySlices, yamlSlices, type ListParts } from './text-list.ts';
import { metadataSlices, protobufMetadataSlices, tableSlices } from './transformed-list.ts';
import {
  encodeEnvelopes,
  envelopeOf,
  jsonListSlices,
  listKindOf,
  listMetadata,
  objectJson,
  protobufListSlices,
} from './list-bytes.ts';
import { mediaTypes, type Representation } from './negotiate.ts';
import { writeBody, writeSlices, type BodyResponse } from './write-response.ts';
import { toServed, toStored, toResponse, isReshaped } from '../resources/conversion.ts';
import { metaText } from '../contracts/object-meta.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import type { Clock } from '../../base/clock.ts';
import { must } from '../../base/assert.ts';
import type { ApiResponse, Exchange, ListResponse } from './exchange.ts';
import { warningLines } from './warning-lines.ts';
import { inSlices, isHeavy, pause } from './slices.ts';

/** Encodes the response in the negotiated format and writes it. Throws only if nothing has been written yet. */
export async function encode(exchange: Exchange, clock: Clock, response: ApiResponse): Promise<void> {
  if (isHeavy(exchange) && response.kind !== 'done') await pause(exchange);
  switch (response.kind) {
    case 'done':
      return;
    case 'bytes':
      return writeResponse(exchange, response.status, response.contentType, response.body, response.headers);
    case 'object':
      return encodeOne(exchange, clock, response.status, response.object, response.representation, response.served);
    case 'stored': {
      const { stored, served, representation } = response;
      if (exchange.info.subresource === 'status' && isReshaped(served, stored))
        return encodeOne(exchange, clock, response.status, toServed(served, stored.object), representation, served);
      if (representation.transform !== undefined || representation.format === 'yaml' || representation.pretty)
        return encodeOne(exchange, clock, response.status, toResponse(served, stored.object), representation, served);
      const occasion = exchange.info.verb === 'get' ? 'read' : 'write';
      const bytes =
        representation.format === 'protobuf'
          ? envelopeOf(served, stored, occasion)
          : Buffer.concat([objectJson(served, stored, occasion), newline]);
      return writeResponse(exchange, response.status, mediaTypes[representation.format], bytes);
    }
    case 'list':
      return encodeList(exchange, clock, response.list, response.served, response.representation);
  }
}

const newline = Buffer.from('\n');

async function encodeOne(
  exchange: Exchange,
  clock: Clock,
  status: number,
  object: JsonObject,
  representation: Representation,
  served: ServedResource | undefined,
): Promise<void> {
  const { transform } = representation;
  let shown = object;
  if (transform !== undefined && served !== undefined) {
    // Table rows and partial metadata are built from the stored version, as they are for lists.
    const stored = served.convertible ? toStored(served, object) : object;
    if (transform.kind === 'Table') {
      const rows = tableRows(
        served,
        [stored],
        {
          version: transform.version,
          includeObject: readIncludeObject(exchange.info.query),
          nowMs: clock.nowMs(),
        },
        () => object,
      );
      const resourceVersion = metaText(object, 'resourceVersion');
      shown = table(
        transform.version,
        resourceVersion === '' ? {} : { resourceVersion },
        columnDefinitions(served),
        rows,
      );
    } else shown = partialMetadata(stored, transform.version);
  }
  const body =
    representation.format === 'yaml'
      ? await inSlices(exchange, yamlTextSteps(shown))
      : encodedObject(shown, representation);
  await writeResponse(exchange, status, mediaTypes[representation.format], body);
}

async function encodeList(
  exchange: Exchange,
  clock: Clock,
  list: ListResponse,
  served: ServedResource,
  representation: Representation,
): Promise<void> {
  const slices = await (representation.transform?.kind === 'Table'
    ? slicesOf(exchange, clock, inRowOrder(list, served), withListRows(list, served), representation)
    : slicesOf(exchange, clock, list, served, representation));
  await writeSlices(
    must(exchange.response, 'a list has a response'),
    headOf(exchange, 200, mediaTypes[representation.format]),
    slices,
  );
}

function inRowOrder(list: ListResponse, { behavior: { compareRows } }: ServedResource): ListResponse {
  return compareRows === undefined
    ? list
    : { ...list, items: [...list.items].sort((a, b) => compareRows(a.object, b.object)) };
}

function withListRows(list: ListResponse, served: ServedResource): ServedResource {
  const row = served.behavior.rowInList?.(list.items.map(({ object }) => object));
  return row === undefined ? served : { ...served, behavior: { ...served.behavior, row } };
}

/** Returns the encoded list as slices, in every format. */
async function slicesOf(
  exchange: Exchange,
  clock: Clock,
  list: ListResponse,
  served: ServedResource,
  { transform, format, pretty }: Representation,
): Promise<Iterable<Buffer>> {
  if (format === 'yaml') {
    return yamlSlices(shapeOf(exchange, clock, list, served, transform));
  }
  if (format === 'json' && pretty) return prettySlices(shapeOf(exchange, clock, list, served, transform));
  if (transform === undefined) {
    if (format === 'json') return jsonListSlices(served, list);
    await encodeEnvelopes(served, list);
    return protobufListSlices(served, list);
  }
  if (format === 'protobuf') return protobufMetadataSlices(list, transform.version);
  if (transform.kind !== 'Table') return metadataSlices(served, list, transform.version);
  return tableSlices(served, list, {
    version: transform.version,
    includeObject: readIncludeObject(exchange.info.query),
    nowMs: clock.nowMs(),
  });
}

/** Describes the list with items that are converted on demand. */
function shapeOf(
  exchange: Exchange,
  clock: Clock,
  list: ListResponse,
  served: ServedResource,
  transform: Representation['transform'],
): ListParts {
  const metadata = listMetadata(list, transform === undefined ? served : undefined);
  const objects = (start: number, end: number): readonly JsonObject[] =>
    list.items.slice(start, end).map(({ object }) => object);
  const { length } = list.items;
  if (transform === undefined) {
    const items = (start: number, end: number): readonly JsonObject[] =>
      objects(start, end).map((object): JsonObject => {
        if (served.custom !== undefined) return object;
        const { kind: _, apiVersion: __, ...rest } = toResponse(served, object);
        return rest;
      });
    return {
      shell: { kind: listKindOf(served), apiVersion: served.apiVersion, metadata },
      member: 'items',
      length,
      items,
    };
  }
  const { version } = transform;
  if (transform.kind !== 'Table') {
    const items = (start: number, end: number): readonly JsonObject[] =>
      objects(start, end).map((object) => partialMetadata(object, version));
    return {
      shell: { kind: 'PartialObjectMetadataList', apiVersion: `meta.k8s.io/${version}`, metadata },
      member: 'items',
      empty: null,
      length,
      items,
    };
  }
  const options = { version, includeObject: readIncludeObject(exchange.info.query), nowMs: clock.nowMs() };
  const { rows: _, ...shell } = table(version, metadata, columnDefinitions(served), []);
  return {
    shell,
    member: 'rows',
    length,
    items: (start, end) => tableRows(served, objects(start, end), options, (object) => toResponse(served, object)),
  };
}

/** Encodes an object that does not come from storage. */
export function encodedObject(
  object: JsonObject,
  { format, pretty }: Pick<Representation, 'format' | 'pretty'>,
): Buffer | string {
  switch (format) {
    case 'json':
      return pretty ? jsonText(object, 2) : `${jsonText(object)}\n`;
    case 'yaml':
      return yamlText(object);
    case 'protobuf':
      return encodeObject(object);
  }
}

export function warningHeaders(exchange: Exchange): Readonly<Record<string, readonly string[]>> {
  if (exchange.warnings.length === 0) return {};
  return { warning: warningLines(exchange.warnings) };
}

export function headOf(
  exchange: Exchange,
  status: number,
  contentType: string,
  headers?: Readonly<Record<string, string>>,
): Omit<BodyResponse, 'body'> {
  const all: Record<string, string | readonly string[]> = { 'cache-control': 'no-cache, private' };
  if (contentType !== '') all['content-type'] = contentType;
  Object.assign(all, exchange.responseHeaders);
  if (exchange.warnings.length > 0) Object.assign(all, warningHeaders(exchange));
  return {
    status,
    headers: headers === undefined ? all : Object.assign(all, headers),
    acceptEncoding: exchange.headers['accept-encoding'] as string | undefined,
    headOnly: exchange.info.method === 'HEAD',
  };
}

export function writeResponse(
  exchange: Exchange,
  status: number,
  contentType: string,
  body: Buffer | string,
  headers?: Readonly<Record<string, string>>,
): Promise<void> {
  const response = must(exchange.response, 'only requests without an upgrade are handled here');
  return writeBody(response, Object.assign(headOf(exchange, status, contentType, headers), { body }));
}
