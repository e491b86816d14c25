import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { readJson } from '../../pkg/api/decode/json-text.ts';
import { jsonText } from '../../pkg/base/json-text.ts';
import type { Answer, Step } from './step.ts';

/** A minimized case that once differed, with upstream's answer to its last step. */
export interface RecordedCase {
  readonly signature: string;
  readonly steps: readonly Step[];
  readonly upstream: Answer;
}

/** The version of upstream's binaries, which Coxswain emulates. The known differences and recordings depend on it. */
export const upstreamVersion = '1.34';

export const recordedFile = path.resolve(__dirname, '../recorded/differential/cases.jsonl.gz');

/** Reads recorded cases, or the findings of a run. */
export function readCases(file: string): readonly RecordedCase[] {
  const bytes = readFileSync(file);
  const lines = (file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString().split('\n');
  return lines.filter((line) => line !== '').map((line) => readJson(line) as unknown as RecordedCase);
}

/** Adds cases to the recording. A case replaces one with the same steps. */
export function recordCases(cases: readonly RecordedCase[]): void {
  // A replay has a stopped clock.
  const timeless = cases.map((each) => ({ ...each, upstream: { ...each.upstream, offsetsSeconds: undefined } }));
  const all = [...(existsSync(recordedFile) ? readCases(recordedFile) : []), ...timeless];
  const lines = new Map(all.map((each) => [jsonText(each.steps), `${jsonText(each)}\n`]));
  writeFileSync(recordedFile, gzipSync([...lines.values()].join(''), { level: 9 }));
}
