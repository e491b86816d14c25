import type { JsonValue } from '../../../base/json.ts';
import { Failure } from '../../failure.ts';
import { pathOfFlag } from '../../output/path-of-flag.ts';
import { asJson, type KubeObject } from '../../server/object.ts';

/** The condition given by --for. */
export type WaitCondition =
  | { readonly for: 'create' }
  | { readonly for: 'delete' }
  | { readonly for: 'state'; readonly isReached: (object: KubeObject) => boolean };

interface ShownCondition {
  readonly type?: string;
  readonly status?: string;
  readonly observedGeneration?: number;
}

const equalFold = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();

/** Parses `Ready` or `Ready=false`. A condition from an older generation does not match. */
function parseCondition(text: string): WaitCondition {
  const at = text.indexOf('=');
  const [name, wanted] = at < 0 ? [text, 'true'] : [text.slice(0, at), text.slice(at + 1)];
  return {
    for: 'state',
    isReached: ({ metadata, ...object }) => {
      const status = object['status'] as
        | { readonly conditions?: readonly ShownCondition[]; readonly observedGeneration?: number }
        | undefined;
      const found = status?.conditions?.find(({ type = '' }) => equalFold(type, name));
      if (found?.status === undefined) return false;
      const observed = found.observedGeneration ?? status?.observedGeneration;
      if (observed !== undefined && observed < (metadata.generation ?? 0)) return false;
      return equalFold(found.status, wanted);
    },
  };
}

/** Parses `{.status.phase}=Running`. A path without a value matches any value. */
function parseJsonPathCondition(text: string): WaitCondition {
  const parts = text.split(/(?<!=)=(?!=)/);
  const [path = '', value] = parts;
  if (parts.length > 2)
    throw new Failure(
      "error: jsonpath wait format must be --for=jsonpath='{.status.readyReplicas}'=3 or --for=jsonpath='{.status.readyReplicas}'",
    );
  const wanted = value?.replace(/^['"]+|['"]+$/g, '');
  if (wanted === '')
    throw new Failure(
      "error: jsonpath wait has to have a value after equal sign, like --for=jsonpath='{.status.readyReplicas}'=3",
    );
  const template = pathOfFlag(path);
  return {
    for: 'state',
    isReached: (object) => {
      const [results = [], ...more] = template.find(asJson(object));
      if (results.length === 0) return false;
      if (more.length > 0) throw new Failure('error: given jsonpath expression matches more than one list');
      if (results.length > 1) throw new Failure('error: given jsonpath expression matches more than one value');
      const found: JsonValue = results[0] ?? null;
      if (wanted === undefined) return true;
      if (typeof found === 'object' && found !== null)
        throw new Failure('error: jsonpath leads to a nested object or list which is not supported');
      return String(found).trim() === wanted.trim();
    },
  };
}

export function parseWaitCondition(text: string): WaitCondition {
  const word = text.toLowerCase();
  if (word === 'create' || word === 'delete') return { for: word };
  if (text.startsWith('condition=')) return parseCondition(text.slice('condition='.length));
  if (text.startsWith('jsonpath=')) return parseJsonPathCondition(text.slice('jsonpath='.length));
  throw new Failure(`error: unrecognized condition: ${JSON.stringify(text)}`);
}
