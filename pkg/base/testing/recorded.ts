import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';

const directory = path.resolve(import.meta.dirname, '../../../test/upstream/recorded');

/** Name of a table in test/upstream/recorded/facts, such as "flags". */
export function recordedFacts<T>(name: string): T {
  return JSON.parse(unpacked(`facts/${name}.json.gz`)) as T;
}

/** Returns HTTP exchanges recorded from a real API server. */
export function recordedScenarios<T extends { readonly name: string }>(): readonly T[] {
  return unpacked('conversations/scenarios.jsonl.gz')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as T);
}

function unpacked(file: string): string {
  return gunzipSync(readFileSync(path.join(directory, file))).toString();
}
