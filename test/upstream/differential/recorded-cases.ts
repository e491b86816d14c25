import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { readJson } from '../../../pkg/api/decode/json-text.ts';
import { jsonText } from '../../../pkg/base/json-text.ts';
import type { KubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import type { Answer, Step } from './step.ts';

/** A minimized case that once differed, with upstream's answer to its last step. */
export interface RecordedCase {
  readonly signature: string;
  readonly steps: readonly Step[];
  readonly upstream: Answer;
}

/** The version of upstream's binaries. For later versions, there is only a server for custom resources. */
export const binariesVersion = '1.34';

export function recordedFile(version: KubernetesVersion): string {
  return path.resolve(import.meta.dirname, `../recorded/differential/cases-${version}.jsonl.gz`);
}

/** Reads recorded cases, or the findings of a run. */
export function readCases(file: string): readonly RecordedCase[] {
  const bytes = readFileSync(file);
  const lines = (file.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString().split('\n');
  return lines.filter((line) => line !== '').map((line) => readJson(line) as unknown as RecordedCase);
}

/** Adds cases to the recording. A case replaces one with the same steps. */
export function recordCases(cases: readonly RecordedCase[], version: KubernetesVersion): void {
  const file = recordedFile(version);
  // A replay has a stopped clock.
  const timeless = cases.map((each) => ({ ...each, upstream: { ...each.upstream, offsetsSeconds: undefined } }));
  const all = [...(existsSync(file) ? readCases(file) : []), ...timeless];
  const lines = new Map(all.map((each) => [jsonText(each.steps), `${jsonText(each)}\n`]));
  writeFileSync(file, gzipSync([...lines.values()].join(''), { level: 9 }));
}
