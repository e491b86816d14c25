import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { isJsonObject, type JsonObject } from '../../../pkg/base/json.ts';

function recordedLines<T>(file: string): readonly T[] {
  const lines = gunzipSync(readFileSync(`test/upstream/recorded/${file}.jsonl.gz`))
    .toString()
    .split('\n');
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as T);
}

/** The objects that the recorded conversations create, with their placeholders filled in. */
export function recordedObjects(): readonly JsonObject[] {
  interface Scenario {
    readonly steps: readonly { readonly method?: string; readonly body?: unknown }[];
  }
  const texts = recordedLines<Scenario>('conversations/scenarios')
    .flatMap(({ steps }) => steps)
    .filter(({ method, body }) => method === 'POST' && isJsonObject(body) && 'kind' in body)
    .map(({ body }) =>
      JSON.stringify(body)
        .replaceAll('${ns}', 'default')
        .replaceAll(/\$\{[^}]*\}/g, 'x'),
    );
  return [...new Set(texts)].filter((text) => text.length < 4096).map((text) => JSON.parse(text) as JsonObject);
}

export function recordedCelRules(): readonly string[] {
  return recordedLines<{ readonly in: { readonly rule?: string } }>('decisions/cel').flatMap(
    (row) => row.in.rule ?? [],
  );
}
