import { at } from '../../../pkg/api/behavior.ts';
import { readJson } from '../../../pkg/api/decode/json-text.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import { jsonText } from '../../../pkg/base/json-text.ts';
import { withoutNoise } from './noise.ts';
import type { Answer, AnswerPair, Step } from './step.ts';

export interface Difference {
  /**
   * The same for most differences with one cause. The first word is `accepts` or `rejects` if only Coxswain does so,
   * `fails` if only Coxswain responds with 5xx, `responds` for another error code, and `returns` for another object.
   */
  readonly signature: string;
  readonly detail: string;
}

/** Compares the outcomes of a request. The wording of errors, and upstream's own failures, do not count. */
export function compare(step: Step, answers: AnswerPair): readonly Difference[] {
  const { upstream, coxswain } = answers;
  if (upstream.status >= 500) return [];
  if (coxswain.status >= 500) return causesOf('fails', coxswain);
  if (upstream.status >= 400 && coxswain.status >= 400) return compareRejections(answers);
  if (upstream.status >= 400) return causesOf('accepts', upstream);
  if (coxswain.status >= 400) return causesOf('rejects', coxswain);
  return [...compareObjects(step, answers), ...compareTimes(answers)];
}

function compareRejections({ upstream, coxswain }: AnswerPair): readonly Difference[] {
  if (upstream.status === coxswain.status) return [];
  const [wanted] = causesOf('', upstream);
  return causesOf(`responds instead of ${upstream.status} with`, coxswain).map(({ signature, detail }) => ({
    signature,
    detail: `${detail}, but upstream has ${wanted?.detail}`,
  }));
}

/** The two servers get a request at about the same time. */
const toleranceSeconds = 5;

function compareTimes({ upstream, coxswain }: AnswerPair): readonly Difference[] {
  return Object.entries(upstream.offsetsSeconds ?? {}).flatMap(([field, wanted]) => {
    const actual = coxswain.offsetsSeconds?.[field] ?? wanted;
    if (Math.abs(actual - wanted) <= toleranceSeconds) return [];
    return [
      { signature: `returns another time in ${field}`, detail: `${actual} s from now, but upstream has ${wanted} s` },
    ];
  });
}

function compareObjects(step: Step, { upstream, coxswain }: AnswerPair): readonly Difference[] {
  const isSameWrite = upstream.status === coxswain.status && upstream.isWritten === coxswain.isWritten;
  if (isSameWrite && upstream.text === coxswain.text) return [];
  const wanted = withoutNoise(step, upstream);
  const kind = String(at(wanted, 'body', 'kind') ?? 'watch');
  const actual = withoutNoise(step, coxswain);
  if (upstream.isUnchanged !== true || wanted['isWritten'] !== true || actual['isWritten'] !== false) {
    return differencesOf(kind, wanted, actual);
  }
  const skippedWrite = { signature: `returns ${kind} without a write that changes nothing`, detail: '' };
  return [...differencesOf(kind, wanted, { ...actual, isWritten: true }), skippedWrite];
}

function causesOf(outcome: string, { status, text }: Answer): readonly Difference[] {
  const body = readJson(text) as JsonObject;
  const causes = jsonObjects(at(body, 'details', 'causes'));
  const { field = '', message = body['message'] } = causes[0] ?? {};
  const signature = `${outcome} ${status} ${placeOf(String(field))}: ${gistOf(String(message))}`;
  return [{ signature, detail: String(body['message']).slice(0, 500) }];
}

/** Returns one difference for each place at which two values differ. */
function differencesOf(kind: string, upstream: JsonValue, coxswain: JsonValue): readonly Difference[] {
  const found = new Map<string, Difference>();
  const visit = (path: string, wanted: JsonValue | undefined, actual: JsonValue | undefined): void => {
    if (wanted === actual) return;
    if (isJsonObject(wanted) && isJsonObject(actual)) {
      for (const key of new Set([...Object.keys(wanted), ...Object.keys(actual)]))
        visit(`${path}.${key}`, wanted[key], actual[key]);
    } else if (Array.isArray(wanted) && Array.isArray(actual) && wanted.length === actual.length) {
      for (const index of wanted.keys()) visit(`${path}[${index}]`, at(wanted, index), at(actual, index));
    } else {
      const change = wanted === undefined ? 'extra' : actual === undefined ? 'no' : 'other';
      const owner = podSpecPath.test(path) ? 'Pod' : kind;
      const signature = `returns ${owner} with ${change} ${placeOf(path.replace(/^\.(body\.)?/, ''))}`;
      found.set(signature, { signature, detail: `${path}: ${shown(actual)}, but upstream has ${shown(wanted)}` });
    }
  };
  visit('', upstream, coxswain);
  return [...found.values()];
}

const shown = (value: JsonValue | undefined): string =>
  value === undefined ? 'nothing' : jsonText(value).slice(0, 300);

const podSpecPath = /^.*emplate\.(f:)?spec\./;

/** Removes what varies among the fields with one rule: indexes, keys, and where a pod spec or schema is embedded. */
function placeOf(field: string): string {
  return field
    .replace(/\.[kv]:(\{.*?\}|".*?")|\[[^\]]*\]+|\.\d+/g, '')
    .replace(/^metadata\.managedFields\.fieldsV1\./, 'owner of ')
    .replaceAll('f:', '')
    .replace(/(?<=^|owner of )[\w.]*emplate\.spec\./, 'spec.')
    .replace(/(init|ephemeral)Containers/, 'containers')
    .replace(/\b(liveness|readiness|startup)Probe/, 'probe')
    .replace(/^.*openAPIV3Schema(\.(properties|items|additionalProperties|p\d|spec|status))*/, 'schema')
    .replace(/\.p\d\b.*/, '.property');
}

/** Removes the values from a message. */
function gistOf(message: string): string {
  return message
    .replace(/\\./g, '')
    .replace(/"[^"]*"|'[^']*'/g, '""')
    .replace(/[{[].*[}\]]/s, '{}')
    .replace(/-?\d[\d.]*/g, '0')
    .replace(/\n.*/s, '')
    .slice(0, 120);
}
