import type { JsonObject, JsonValue } from '../../../pkg/base/json.ts';

/** Stands for the name of a case's objects. Each run of a case replaces it with a new name of the same length. */
export const caseName = 'zznamezz';

export type PatchType = 'json' | 'merge' | 'strategic' | 'apply';
export type Encoding = 'json' | 'yaml' | 'protobuf';

/** One request. It is plain JSON, and has placeholders for everything that differs between servers or runs. */
export interface Step {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly body?: JsonValue;
  readonly patch?: PatchType;
  /** The encoding of the body, unless it is a patch. Default: JSON. */
  readonly encoding?: Encoding;
  readonly accept?: string | undefined;
  /** The user to impersonate, followed by the groups. */
  readonly as?: readonly string[] | undefined;
  /** Repeats the request until it gets this status, to wait for a server's caches. */
  readonly until?: number;
}

/** A response, with placeholders for the values that the server chose. */
export interface Answer {
  readonly status: number;
  /** JSON, whatever the encoding was. The events of a watch are the list `events`. */
  readonly text: string;
  /** Whether a write changed the resourceVersion. */
  readonly isWritten?: boolean;
  /** Whether a write left the object as it was last returned, apart from its resourceVersion and its managers' times. */
  readonly isUnchanged?: boolean;
  /** How far the times that the server chose are from the present, by field. Recordings lack this. */
  readonly offsetsSeconds?: Readonly<Record<string, number>> | undefined;
}

export interface AnswerPair {
  readonly upstream: Answer;
  readonly coxswain: Answer;
}

export function isDryRun({ path }: Step): boolean {
  return path.includes('dryRun=All');
}

export function isWrite(step: Step): boolean {
  return step.method !== 'GET' && !isDryRun(step);
}

export function post(path: string, body: JsonObject): Step {
  return { method: 'POST', path, body };
}

export function mergePatch(path: string, body: JsonObject): Step {
  return { method: 'PATCH', patch: 'merge', path, body };
}
