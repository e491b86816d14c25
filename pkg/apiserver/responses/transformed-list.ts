import { jsonText } from '../../base/json-text.ts';
import { encodeMessage } from '../../api/codec/codec.ts';
import { listSlices } from '../../api/codec/frames.ts';
import type { ListResponse } from './exchange.ts';
import { toServed } from '../resources/conversion.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import type { Stored } from '../storage/storage.ts';
import { listMetadata, sliceBytesMax, yieldToEventLoop } from './list-bytes.ts';
import { metadataBytes } from './metadata-bytes.ts';
import { columnDefinitions, partialMetadata, tableRows, type TableOptions } from './table.ts';

/** Objects whose rows are made and encoded per slice; the event loop runs between slices. */
const batchSize = 100;

function* batches(list: ListResponse): Generator<readonly Stored[]> {
  for (let start = 0; start < list.items.length; start += batchSize) yield list.items.slice(start, start + batchSize);
}

/** The JSON of one item: existing bytes as Buffers, the text between them as strings. */
type JsonParts = readonly (string | Buffer)[];

/** Encodes a list as JSON, in slices. */
function* slices(
  head: string,
  tail: string,
  list: ListResponse,
  piecesOf: (stored: Stored) => JsonParts,
): Generator<Buffer> {
  let before = head;
  for (const items of batches(list)) {
    const bytes: Buffer[] = [];
    let text = '';
    for (const stored of items) {
      text += before;
      before = ',';
      for (const piece of piecesOf(stored)) {
        if (typeof piece === 'string') text += piece;
        else {
          bytes.push(Buffer.from(text), piece);
          text = '';
        }
      }
    }
    yield Buffer.concat([...bytes, Buffer.from(text)]);
  }
  yield Buffer.from(list.items.length === 0 ? `${head}${tail}` : tail);
}

export function tableSlices(served: ServedResource, list: ListResponse, options: TableOptions): Generator<Buffer> {
  const head = jsonText({
    kind: 'Table',
    apiVersion: `meta.k8s.io/${options.version}`,
    metadata: listMetadata(list),
    columnDefinitions: columnDefinitions(served),
  });
  const ofMetadata = options.includeObject === 'Metadata';
  const shown: TableOptions = ofMetadata ? { ...options, includeObject: 'None' } : options;
  return slices(`${head.slice(0, -1)},"rows":[`, ']}\n', list, (stored) => {
    const row = jsonText(tableRows(served, [stored.object], shown, (object) => toServed(served, object))[0]);
    return ofMetadata
      ? [row.slice(0, -'null}'.length), ...metadataObject(served, stored, options.version), '}']
      : [row];
  });
}

/**
 * Encodes a list of PartialObjectMetadata as JSON. Upstream writes null for an empty one, where other lists have [].
 */
export function metadataSlices(
  served: ServedResource,
  list: ListResponse,
  version: 'v1' | 'v1beta1',
): Generator<Buffer> {
  const head = JSON.stringify({
    kind: 'PartialObjectMetadataList',
    apiVersion: `meta.k8s.io/${version}`,
    metadata: listMetadata(list),
  }).slice(0, -1);
  if (list.items.length === 0) return slices(`${head},"items":null`, '}\n', list, () => []);
  return slices(`${head},"items":[`, ']}\n', list, (stored) => metadataObject(served, stored, version));
}

/** Returns an object's metadata as PartialObjectMetadata, cut from the object's JSON text where that exists. */
function metadataObject(served: ServedResource, stored: Stored, version: 'v1' | 'v1beta1'): JsonParts {
  const { metadata = {} } = partialMetadata(stored.object, version);
  const bytes =
    served.custom === undefined && metadata === stored.object['metadata'] ? metadataBytes(stored) : undefined;
  return [
    `{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/${version}","metadata":`,
    bytes ?? jsonText(metadata),
    '}',
  ];
}

const metadataType = 'io.k8s.apimachinery.pkg.apis.meta.v1.PartialObjectMetadata';

/**
 * Encodes the same list as protobuf. Its first bytes contain the total length, so all items are encoded before the
 * first slice, in batches.
 */
export async function protobufMetadataSlices(list: ListResponse, version: 'v1' | 'v1beta1'): Promise<Iterable<Buffer>> {
  const items: Buffer[] = [];
  for (const objects of batches(list)) {
    for (const { object } of objects) items.push(encodeMessage(metadataType, partialMetadata(object, version)));
    await yieldToEventLoop();
  }
  return listSlices(`meta.k8s.io/${version}`, 'PartialObjectMetadataList', listMetadata(list), items, sliceBytesMax);
}
