import type { State } from './capture.ts';
import { formatPair, sameValues } from './fields.ts';
import type { Naming } from './naming.ts';

export interface Difference {
  /** `Kind namespace/name`, or '' if the difference is not about an object. */
  readonly object: string;
  readonly field?: string;
  readonly message: string;
  /** Equal for the same difference in another run. */
  readonly key: string;
}

/** The objects that share a normalized ID, with the values of all of them. */
interface Group {
  count: number;
  readonly values: Map<string, string[]>;
  /** The values with each long one replaced by its token. */
  readonly tokens: Map<string, string[]>;
}

const uidPath = 'metadata.uid';
/** Status and annotations often hold per-reconcile IDs and durations, whose changes mean nothing. */
const isTracked = (path: string, value: string): boolean =>
  value.length >= 8 && !/^[\d.]+$/.test(value) && !/^status\.|^metadata\.annotations\./.test(path);

/**
 * Random values such as UIDs and passwords differ in every run, but how they relate does not. A token says whether the
 * previous step already had the value, and in which field it first occurs. That detects a recreated object, a
 * regenerated password, and two copies that no longer match.
 */
function groupsOf(state: State, previous: State | undefined, naming: Naming): ReadonlyMap<string, Group> {
  const old = new Set(previous?.objects.flatMap(({ fields }) => [...fields.values()].flat()));
  const objects = state.objects
    .map((one) => ({ ...one, id: naming.normalize(one.id) }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  const origins = new Map(objects.map(({ id, object }) => [object.metadata.uid, id]));
  const groups = new Map<string, Group>();
  for (const { id, fields } of objects) {
    const group: Group = groups.get(id) ?? { count: 0, values: new Map(), tokens: new Map() };
    groups.set(id, group);
    group.count++;
    for (const [path, values] of [...fields].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const tokens = values.map((value) => {
        if (!isTracked(path, value)) return value;
        if (!origins.has(value)) origins.set(value, `${id} ${path}`);
        return `${old.has(value) ? 'old' : 'new'} ${origins.get(value)}`;
      });
      group.values.set(path, [...(group.values.get(path) ?? []), ...values].sort());
      group.tokens.set(path, [...(group.tokens.get(path) ?? []), ...tokens].sort());
    }
  }
  return groups;
}

const allSame = (lists: readonly (readonly string[] | undefined)[]): boolean =>
  lists.every((one) => sameValues(one, lists[0]));
const withoutAge = (tokens: readonly string[] = []): readonly string[] =>
  tokens.map((one) => one.replace(/^(?:old|new) /, '')).sort();
const newCount = (tokens: readonly string[] = []): number => tokens.filter((one) => one.startsWith('new ')).length;

/** Returns true if the path is in a list or map whose keys differ between the reference runs. */
function hasUnstableKeys(path: string, references: readonly Group[]): boolean {
  const parent = /^.*\[(?=[^\]])|^.*\./.exec(path)?.[0] ?? path;
  const keys = references.map(({ values }) => [...values.keys()].filter((one) => one.startsWith(parent)).sort());
  return !allSame(keys);
}

/** Describes how one field differs from the reference runs. Returns undefined if it does not, or if they disagree. */
function fieldDifference(
  path: string,
  actual: Group,
  references: readonly Group[],
  ignoresAge: boolean,
): string | undefined {
  const [values, expected] = [actual.values.get(path), references.map((group) => group.values.get(path))];
  const unlike = (): string => `${path} is ${formatPair(values, expected[0]).join(', expected ')}`;
  if (allSame(expected))
    return sameValues(values, expected[0]) || (!expected[0] && hasUnstableKeys(path, references))
      ? undefined
      : unlike();
  if (expected.includes(undefined)) return undefined;
  if (values === undefined) return `${path} is absent`;
  const tokens = references.map((group) => group.tokens.get(path));
  const [wanted, found] = [tokens[0], actual.tokens.get(path)];
  if (!allSame(tokens)) return undefined;
  const change = ignoresAge ? 0 : newCount(found) - newCount(wanted);
  if (path === uidPath) return change === 0 ? undefined : change > 0 ? 'was deleted and recreated' : 'was not replaced';
  // The owner's own UID already reports that it was recreated.
  if (change !== 0 && !path.startsWith('metadata.ownerReferences'))
    return `${path} ${change > 0 ? 'was regenerated' : 'was not regenerated'}`;
  return sameValues(withoutAge(found), withoutAge(wanted))
    ? undefined
    : `${path} does not match ${withoutAge(wanted).join(', ')}`;
}

/** The state after each step on which all reference runs agree. */
export class Expectation {
  readonly #naming: Naming;
  /** By step, then by reference run. */
  readonly #groups: readonly (readonly ReadonlyMap<string, Group>[])[];
  readonly #commands: readonly (readonly string[])[];
  constructor(runs: readonly (readonly State[])[], naming: Naming) {
    this.#naming = naming;
    const [first = []] = runs;
    this.#groups = first.map((_, step) => runs.map((states) => groupsOf(states[step] ?? _, states[step - 1], naming)));
    this.#commands = first.map(({ commands }, step) =>
      commands.filter((command) => runs.every((states) => states[step]?.commands.includes(command))),
    );
  }

  /** Compares the state after a step. Without the previous state, it cannot tell whether a value is new. */
  compare(step: number, state: State, previous: State | undefined): readonly Difference[] {
    const references = this.#groups[step] ?? [];
    const actual = groupsOf(state, previous, this.#naming);
    const ids = new Set([...actual.keys(), ...references.flatMap((groups) => [...groups.keys()])]);
    const objects = [...ids].sort().flatMap((id) => {
      const expected = references.flatMap((groups) => groups.get(id) ?? []);
      const counts = references.map((groups) => groups.get(id)?.count ?? 0);
      return new Set(counts).size > 1 ? [] : this.#compareGroup(id, actual.get(id), expected, previous === undefined);
    });
    const commands = (this.#commands[step] ?? []).filter((command) => !state.commands.includes(command));
    return [...objects, ...commands.map((key) => ({ object: '', key, message: `exec was not run: ${key}` }))];
  }

  #compareGroup(
    id: string,
    actual: Group | undefined,
    references: readonly Group[],
    ignoresAge: boolean,
  ): readonly Difference[] {
    const difference = (message: string, key: string): Difference => ({
      object: id,
      message: `${id}${message}`,
      key: `${this.#naming.pattern(id)} ${key}`,
    });
    const [reference] = references;
    if (actual === undefined) return [difference(' is missing', 'missing')];
    if (reference === undefined) return [difference(' exists, but should not', 'unexpected')];
    if (actual.count !== reference.count)
      return [
        difference(
          `: ${actual.count} objects, expected ${reference.count}`,
          actual.count > reference.count ? 'more' : 'fewer',
        ),
      ];
    const found = [...new Set([...reference.values.keys(), ...actual.values.keys()])].flatMap((field) => {
      const message = fieldDifference(field, actual, references, ignoresAge);
      return message === undefined
        ? []
        : [{ ...difference(`${field === uidPath ? '' : ':'} ${message}`, field), field }];
    });
    return found.sort((a, b) => Number(b.field === uidPath) - Number(a.field === uidPath));
  }
}
