import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { applyMergePatch } from '../../../pkg/api/patch/merge-patch.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import type { ApiObject } from '../../../pkg/client/resource.ts';
import { History } from '../../../pkg/tools/history/history.ts';

export interface RecordedChange {
  readonly revision: number;
  readonly at: number;
  readonly id: string;
  /** A merge patch against the previous revision, or against an empty object. Absent for a deletion. */
  readonly patch?: JsonObject;
}

/** The file that `record-cluster.ts` writes. */
const recordedCluster = path.resolve(
  import.meta.dirname,
  '../../../pkg/tools/dashboard/model/testdata/cluster.jsonl.gz',
);

/** Returns a recorded history in which workloads are created, updated and fail in many ways. */
export function recordedHistory(): History {
  const history = new History();
  const latest = new Map<string, JsonObject>();
  for (const line of gunzipSync(readFileSync(recordedCluster)).toString().trimEnd().split('\n')) {
    const { revision, at, id, patch } = JSON.parse(line) as RecordedChange;
    const after = patch && applyMergePatch(latest.get(id) ?? {}, patch);
    if (after === undefined) latest.delete(id);
    else latest.set(id, after);
    history.add({ revision, at, id, ...(after !== undefined && { after: after as unknown as ApiObject }) });
  }
  return history;
}
