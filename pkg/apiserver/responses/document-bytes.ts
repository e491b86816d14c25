import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { jsonText, markupSafe } from '../../base/json-text.ts';
import type { Sliced } from '../../base/work.ts';
import { pause, type Workload } from './slices.ts';

/** Encodes an OpenAPI document, and yields after each path and each definition. */
export type DocumentEncoder = (document: JsonObject) => Sliced<Buffer>;

const sections: ReadonlySet<string> = new Set(['paths', 'definitions', 'components', 'schemas']);

/**
 * The only numeric keys in a path of our own are status codes. They have one length, so JavaScript orders them as Go
 * does, and the slow way of `jsonText` for such keys is not needed.
 */
const ownPathText = (path: unknown): string => markupSafe(JSON.stringify(path));

function* sectionText(section: JsonObject, memberText: (value: unknown) => string = jsonText): Sliced<string> {
  const members: string[] = [];
  // A member may be built when it is read, so they are read one by one.
  for (const name of Object.keys(section)) {
    const value = section[name];
    if (value === undefined) continue;
    // Only v2 is merged with the documents of other servers.
    const innerText = name === 'paths' && 'openapi' in section ? ownPathText : jsonText;
    const text = sections.has(name) && isJsonObject(value) ? yield* sectionText(value, innerText) : memberText(value);
    members.push(`${jsonText(name)}:${text}`);
    yield;
  }
  return `{${members.join(',')}}`;
}

export function* encodeJson(document: JsonObject): Sliced<Buffer> {
  return Buffer.from(yield* sectionText(document));
}

/** Encodes an OpenAPI document without blocking the event loop. With large CRDs, it has several megabytes. */
export async function documentBytes(load: Workload, encode: DocumentEncoder, document: JsonObject): Promise<Buffer> {
  const steps = encode(document);
  for (;;) {
    await pause(load);
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}
