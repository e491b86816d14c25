import { decodeObject, encodeObject, isEnvelope } from '../../../pkg/api/codec/codec.ts';
import { CodecError } from '../../../pkg/api/codec/codec-error.ts';
import { decodeWatchEvent, splitFrames } from '../../../pkg/api/codec/frames.ts';
import { readJson } from '../../../pkg/api/decode/json-text.ts';
import { yamlText } from '../../../pkg/api/yaml/yaml-text.ts';
import { isJsonObject } from '../../../pkg/base/json.ts';
import { jsonText } from '../../../pkg/base/json-text.ts';
import type { PatchType, Step } from './step.ts';

export const protobufType = 'application/vnd.kubernetes.protobuf';

const patchTypes: Readonly<Record<PatchType, string>> = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
};

export interface Body {
  readonly type: string;
  readonly content: string | Buffer;
}

/** Encodes the JSON text of a step's body. A value that protobuf cannot express stays JSON. */
export function encodeBody({ patch, encoding = 'json' }: Step, text: string): Body {
  if (patch !== undefined) return { type: patchTypes[patch], content: text };
  const json = { type: 'application/json', content: text };
  const value = encoding === 'json' || text === '' ? undefined : readJson(text);
  if (!isJsonObject(value)) return json;
  if (encoding === 'yaml') return { type: 'application/yaml', content: yamlText(value) };
  try {
    return { type: protobufType, content: encodeObject(value) };
  } catch (err) {
    if (err instanceof CodecError) return json;
    throw err;
  }
}

/** Returns a response as the text of one JSON object. */
export function responseJson(bytes: Buffer, contentType: string, isWatch: boolean): string {
  if (contentType.startsWith(protobufType))
    return jsonText(
      isEnvelope(bytes) ? decodeObject(bytes) : { events: splitFrames(bytes).frames.map(decodeWatchEvent) },
    );
  const text = bytes.toString().trimEnd();
  if (isWatch) return `{"events":[${text.split('\n').join(',')}]}`;
  return text.startsWith('{') ? text : JSON.stringify({ message: text });
}
