import { isJsonObject, type JsonValue } from '../../../../pkg/base/json.ts';
import type { Difference } from '../compare.ts';

export interface EventLine {
  /** KIND/NAME of the object. */
  readonly subject: string;
  readonly reason: string;
  /** The type, the source and the message. */
  readonly text: string;
}

/** What one control plane has made of a history. */
export interface State {
  /** The JSON of the objects, by KIND/NAME. Objects with generated names share a key. */
  readonly objects: Readonly<Record<string, readonly string[]>>;
  readonly events: readonly EventLine[];
  /** The subjects with so many events that some may have been dropped. */
  readonly flooded: readonly string[];
}

export interface StateDifference extends Difference {
  /** The two histories have parted, so later steps would only show the consequences. */
  readonly isFinal: boolean;
}

interface FieldDifference {
  readonly path: string;
  readonly upstream: JsonValue | undefined;
  readonly coxswain: JsonValue | undefined;
}

const finalFields =
  /^\.(spec\.(replicas|nodeName|volumeName|containers\.0\.image)|metadata\.deletionTimestamp|status\.phase)/;

export function compareStates(upstream: State, coxswain: State): readonly StateDifference[] {
  const keys = new Set([...Object.keys(upstream.objects), ...Object.keys(coxswain.objects)]);
  const ofObjects = [...keys].flatMap((key) =>
    compareObjects(key, upstream.objects[key] ?? [], coxswain.objects[key] ?? []),
  );
  return [...ofObjects, ...compareEvents(upstream, coxswain)];
}

/** Returns the items that remain when each of `removed` has taken one equal item away. */
function without(items: readonly string[], removed: readonly string[]): string[] {
  const remaining = [...items];
  for (const item of removed) {
    if (remaining.includes(item)) remaining.splice(remaining.indexOf(item), 1);
  }
  return remaining;
}

/** Pairs each of upstream's objects with the most similar one of Coxswain's. */
function compareObjects(
  key: string,
  upstream: readonly string[],
  coxswain: readonly string[],
): readonly StateDifference[] {
  const [kind] = key.split('/');
  const unpaired = without(coxswain, upstream);
  const differences: StateDifference[] = [];
  for (const wanted of without(upstream, coxswain)) {
    if (unpaired.length === 0) {
      differences.push({ signature: `${kind} missing`, detail: `${key}: ${wanted}`, isFinal: true });
      continue;
    }
    const candidates = unpaired.map((text) =>
      compareFields('', JSON.parse(wanted) as JsonValue, JSON.parse(text) as JsonValue),
    );
    const closest = candidates.reduce((best, fields) => (fields.length < best.length ? fields : best));
    unpaired.splice(candidates.indexOf(closest), 1);
    for (const field of closest) {
      differences.push({
        signature: `${kind} ${changeOf(field)} ${field.path.replace(/\.\d+/g, '').slice(1)}`,
        detail: `${key}: upstream ${shown(field.upstream)}, Coxswain ${shown(field.coxswain)}`,
        isFinal: finalFields.test(field.path),
      });
    }
  }
  for (const text of unpaired) {
    differences.push({ signature: `${kind} extra`, detail: `${key}: ${text}`, isFinal: true });
  }
  return differences;
}

function compareFields(
  path: string,
  upstream: JsonValue | undefined,
  coxswain: JsonValue | undefined,
): readonly FieldDifference[] {
  if (isJsonObject(upstream) && isJsonObject(coxswain)) {
    const names = new Set([...Object.keys(upstream), ...Object.keys(coxswain)]);
    return [...names].flatMap((name) => compareFields(`${path}.${name}`, upstream[name], coxswain[name]));
  }
  if (Array.isArray(upstream) && Array.isArray(coxswain) && upstream.length === coxswain.length) {
    return upstream.flatMap((item: JsonValue, index) =>
      compareFields(`${path}.${index}`, item, coxswain[index] as JsonValue),
    );
  }
  return upstream === coxswain ? [] : [{ path, upstream, coxswain }];
}

function changeOf({ upstream, coxswain }: FieldDifference): string {
  if (upstream === undefined) return 'extra';
  return coxswain === undefined ? 'missing' : 'other';
}

function shown(value: JsonValue | undefined): string {
  return value === undefined ? 'nothing' : JSON.stringify(value);
}

function compareEvents(upstream: State, coxswain: State): readonly StateDifference[] {
  const flooded = new Set([...upstream.flooded, ...coxswain.flooded]);
  const isSimilar = (a: EventLine, b: EventLine): boolean => a.subject === b.subject && a.reason === b.reason;
  const onlyIn = (state: State, other: State): readonly EventLine[] =>
    state.events.filter(
      (line) =>
        !flooded.has(line.subject) && !other.events.some((each) => isSimilar(line, each) && line.text === each.text),
    );
  const differenceOf = (change: string, { subject, reason }: EventLine, detail: string): StateDifference => ({
    signature: `event ${change} ${subject.split('/')[0]} ${reason}`,
    detail: `${subject}: ${detail}`,
    isFinal: false,
  });
  const missing = onlyIn(upstream, coxswain);
  const extra = onlyIn(coxswain, upstream);
  const ofUpstream = missing.map((line) => {
    const similar = extra.find((each) => isSimilar(line, each));
    if (similar === undefined) return differenceOf('missing', line, line.text);
    return differenceOf('other', line, `upstream ${line.text}, Coxswain ${similar.text}`);
  });
  const unmatched = extra.filter((line) => !missing.some((each) => isSimilar(line, each)));
  return [...ofUpstream, ...unmatched.map((line) => differenceOf('extra', line, line.text))];
}
