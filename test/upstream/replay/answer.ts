import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import { parsed, type Reply, type ReplyHead } from './api-connection.ts';
import { valueAt, without, withSorted } from './json-pointer.ts';
import { compareTexts, normalizeBody, normalizeObject, withAnyVersion, type NormaliseOptions } from './normalize.ts';
import type { Answer, RequestStep, Watch } from './recording.ts';

export interface AnswerOptions extends NormaliseOptions {
  /** JSON pointers that are ignored in the whole scenario. */
  readonly ignore: readonly string[];
}

const textLengthMax = 500;

/** Returns the compared parts of a response. */
export function answerOf(step: RequestStep, reply: Reply, options: AnswerOptions): Answer {
  const { headers, body, text } = reply;
  const compared = (step.compareHeaders ?? []).map((name) => [name, headers[name.toLowerCase()] ?? null]);
  return {
    ...headOf(reply, options),
    ...(headers['retry-after'] !== undefined && { retryAfter: headers['retry-after'] }),
    ...(compared.length > 0 && { headers: Object.fromEntries(compared) as JsonObject }),
    ...(step.noBody !== true && body !== undefined && { body: bodyOf(step, body, options) }),
    ...(step.noBody !== true && body === undefined && text !== '' && { text: textOf(step, text, options) }),
  };
}

function headOf({ status, contentType, warnings }: ReplyHead, { placeholders }: AnswerOptions): Answer {
  const type = contentType.replace(/;\s*charset=utf-8$/i, '');
  return {
    status,
    ...(type !== '' && { contentType: type }),
    ...(warnings.length > 0 && { warnings: warnings.map((warning) => placeholders.text(warning)) }),
  };
}

function bodyOf({ unordered, only, ignore = [] }: RequestStep, body: JsonValue, options: AnswerOptions): JsonValue {
  const whole = withSorted(normalizeBody(body, options), unordered);
  const part = only && Object.fromEntries(only.map((pointer) => [pointer, valueAt(whole, pointer) ?? null]));
  return without(part ?? whole, [...options.ignore, ...ignore]);
}

function textOf({ textPattern }: RequestStep, text: string, { placeholders }: AnswerOptions): string {
  if (textPattern === undefined) return placeholders.text(text);
  return new RegExp(textPattern).test(text) ? 'matches' : text.slice(0, textLengthMax);
}

/** Returns the compared part of a rejected watch, which is its last line. Multi-line responses are pretty-printed. */
export function refusalOf(head: ReplyHead, text: string, options: AnswerOptions): Answer {
  const line = text.trimEnd().split('\n').at(-1) ?? '';
  const body = parsed(line);
  return {
    ...headOf(head, options),
    ...(body === undefined ? { text: options.placeholders.text(line) } : { body: normalizeBody(body, options) }),
  };
}

/** Returns the compared parts of a watch. */
export function eventsAnswer(
  watch: Watch,
  head: ReplyHead,
  received: readonly JsonObject[],
  closed: boolean,
  options: AnswerOptions,
): Answer {
  const ignore = [...options.ignore, ...(watch.ignore ?? [])].map((pointer) => `/object${pointer}`);
  const events = received.map((event) => without(normalizeObject(withoutStoreVersion(event), options), ignore));
  return {
    ...headOf(head, options),
    ...(watch.untilClose === true && { closed }),
    events: watch.unordered === true ? events.sort((a, b) => compareTexts(subjectOf(a), subjectOf(b))) : events,
  };
}

function subjectOf(event: JsonValue): string {
  return JSON.stringify([valueAt(event, '/type'), valueAt(event, '/object/metadata/name')]);
}

/** Masks the global resourceVersion of a bookmark, which a Table also has in its rows. */
function withoutStoreVersion(event: JsonObject): JsonObject {
  const { type, object } = event;
  if (type !== 'BOOKMARK' || !isJsonObject(object)) return event;
  const rows = jsonObjects(object['rows']).map((row) =>
    isJsonObject(row['object']) ? { ...row, object: withAnyVersion(row['object']) } : row,
  );
  return { ...event, object: { ...withAnyVersion(object), ...(rows.length > 0 && { rows }) } };
}
