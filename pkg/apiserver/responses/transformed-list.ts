import type { JsonObject, JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { encodeMessage } from '../../api/codec/codec.ts';
import { listSlices } from '../../api/codec/frames.ts';
import type { ListResponse } from './exchange.ts';
import { toResponse } from '../resources/conversion.ts';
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

/** The JSON of one item. If it has `metadata`, that belongs between `text` and the list's `itemEnd`. */
interface Item {
  readonly text: string;
  readonly metadata?: Buffer | undefined;
}

interface ListForm {
  readonly head: string;
  readonly tail: string;
  readonly itemEnd: string;
  readonly itemOf: (stored: Stored) => Item;
}

/** Encodes a list as JSON, in slices. */
function* slices(list: ListResponse, { head, tail, itemEnd, itemOf }: ListForm): Generator<Buffer> {
  let before = head;
  for (const objects of batches(list)) {
    const items = objects.map((stored): Item => {
      const { text, metadata } = itemOf(stored);
      const item = { text: before + text, metadata };
      before = `${itemEnd},`;
      return item;
    });
    yield joined(items);
  }
  yield Buffer.from(`${list.items.length === 0 ? head : itemEnd}${tail}`);
}

function joined(items: readonly Item[]): Buffer {
  const length = items.reduce((sum, { text, metadata }) => sum + Buffer.byteLength(text) + (metadata?.length ?? 0), 0);
  const bytes = Buffer.allocUnsafe(length);
  let at = 0;
  for (const { text, metadata } of items) {
    at += bytes.write(text, at);
    if (metadata === undefined) continue;
    bytes.set(metadata, at);
    at += metadata.length;
  }
  return bytes;
}

const metadataStart = (version: string): string =>
  `{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/${version}","metadata":`;

const needsNoEscape = /^[\w ./:,()-]*$/;
const noneText = jsonText('<none>');

/** Equals jsonText(cell), which would take a quarter of a Table's time. */
function cellText(cell: JsonValue): string {
  if (typeof cell === 'string' && needsNoEscape.test(cell)) return `"${cell}"`;
  return cell === '<none>' ? noneText : jsonText(cell);
}

/** Returns the JSON of a row up to the value of its `object`. */
function rowStart({ cells, conditions }: JsonObject): string {
  const more = conditions === undefined ? '' : `"conditions":${jsonText(conditions)},`;
  return `{"cells":[${(cells as readonly JsonValue[]).map(cellText).join()}],${more}"object":`;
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
  const start = metadataStart(options.version);
  const itemOf = (stored: Stored): Item => {
    const [row = {}] = tableRows(served, [stored.object], shown, (object) => toResponse(served, object));
    return ofMetadata
      ? { text: rowStart(row) + start, metadata: metadataBytes(served, stored) }
      : { text: jsonText(row) };
  };
  return slices(list, { head: `${head.slice(0, -1)},"rows":[`, tail: ']}\n', itemEnd: ofMetadata ? '}}' : '', itemOf });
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
  const [open, close] = list.items.length === 0 ? ['null', ''] : ['[', ']'];
  const text = metadataStart(version);
  const itemOf = (stored: Stored): Item => ({ text, metadata: metadataBytes(served, stored) });
  return slices(list, { head: `${head},"items":${open}`, tail: `${close}}\n`, itemEnd: '}', itemOf });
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
