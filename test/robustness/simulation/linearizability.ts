/** The value of a key; null when it does not exist. */
export type Value = string | null;

export type Step =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string }
  | { readonly kind: 'delete'; readonly key: string }
  /** All keys in [from, to), compared as strings. */
  | { readonly kind: 'range'; readonly from: string; readonly to: string };

/** One atomic call: `then` happens when every condition holds, `otherwise` when not. Plain calls have no condition. */
export interface Operation {
  readonly when: readonly { readonly key: string; readonly value: Value }[];
  readonly then: readonly Step[];
  readonly otherwise: readonly Step[];
}

/**
 * The result of one step. get: the value. put and delete: the previous value, when the client requested it. range: the
 * keys found, in order. 'unseen' when the client got no result.
 */
export type Seen =
  'unseen' | { readonly value: Value } | { readonly found: readonly (readonly [key: string, value: string])[] };

export interface Outcome {
  readonly succeeded: boolean;
  /** One for each step of the branch taken. */
  readonly seen: readonly Seen[];
}

export interface HistoryEntry {
  readonly client: string;
  readonly operation: Operation;
  /**
   * Undefined if the client got no response. The operation may then take effect at any time after its call, or never.
   */
  readonly outcome: Outcome | undefined;
  /** One clock for all clients; only the order counts. */
  readonly invokedAt: number;
  /** Without an outcome this is ignored. */
  readonly completedAt: number;
}

export type Verdict =
  | { readonly kind: 'linearizable' }
  | {
      readonly kind: 'violated';
      readonly keys: readonly string[];
      readonly entry: HistoryEntry;
      readonly explanation: string;
    }
  /** The search exceeded `configurationsMax`, so the result is unknown. */
  | { readonly kind: 'undecided'; readonly keys: readonly string[] };

const configurationsMax = 200_000;

export function get(key: string): Operation {
  return { when: [], then: [{ kind: 'get', key }], otherwise: [] };
}
export function put(key: string, value: string): Operation {
  return { when: [], then: [{ kind: 'put', key, value }], otherwise: [] };
}
export function remove(key: string): Operation {
  return { when: [], then: [{ kind: 'delete', key }], otherwise: [] };
}
/** Replaces `expected` by `value`, or returns the present value when it differs. */
export function compareAndSwap(key: string, expected: Value, value: string): Operation {
  return { when: [{ key, value: expected }], then: [{ kind: 'put', key, value }], otherwise: [{ kind: 'get', key }] };
}

/**
 * Checks whether all operations can be ordered so that each takes effect at one instant between its call and its
 * response and all results are explained. Operations that share no keys, directly or indirectly, are checked
 * separately. The algorithm is just-in-time linearization: it processes calls and responses in order of time and keeps
 * every possible state, with the pending operations that must have taken effect for it.
 */
export function checkLinearizable(history: readonly HistoryEntry[]): Verdict {
  for (const part of partition(history)) {
    const verdict = new Search(part.keys, part.entries).run();
    if (verdict.kind !== 'linearizable') return verdict;
  }
  return { kind: 'linearizable' };
}

function stepsOf(operation: Operation): Step[] {
  return [...operation.then, ...operation.otherwise];
}

function pointKeys(operation: Operation): string[] {
  return [
    ...operation.when.map(({ key }) => key),
    ...stepsOf(operation).flatMap((step) => (step.kind === 'range' ? [] : [step.key])),
  ];
}

interface Part {
  readonly keys: readonly string[];
  readonly entries: readonly HistoryEntry[];
}

function partition(history: readonly HistoryEntry[]): Part[] {
  const keys = [...new Set(history.flatMap(({ operation }) => pointKeys(operation)))].sort();
  const parent = new Map(keys.map((key) => [key, key]));
  const rootOf = (key: string): string => {
    const up = parent.get(key) as string;
    return up === key ? key : rootOf(up);
  };
  const touched = history.map(({ operation }) => [
    ...pointKeys(operation),
    ...stepsOf(operation).flatMap((step) =>
      step.kind === 'range' ? keys.filter((key) => key >= step.from && key < step.to) : [],
    ),
  ]);
  for (const group of touched) for (const key of group) parent.set(rootOf(key), rootOf(group[0] as string));
  const parts = new Map<string, { keys: string[]; entries: HistoryEntry[] }>();
  for (const key of keys) {
    const root = rootOf(key);
    const part = parts.get(root);
    if (part === undefined) parts.set(root, { keys: [key], entries: [] });
    else part.keys.push(key);
  }
  history.forEach((entry, i) => {
    const first = touched[i]?.[0];
    // A range over keys without writes is a group of its own.
    if (first !== undefined) parts.get(rootOf(first))?.entries.push(entry);
    else parts.set(`:${i}`, { keys: [], entries: [entry] });
  });
  return [...parts.values()];
}

type State = readonly Value[];

/** A possible current state, with the pending operations that have taken effect in it. */
interface Configuration {
  readonly state: State;
  readonly done: ReadonlySet<number>;
}

class Search {
  readonly #keys: readonly string[];
  readonly #at: ReadonlyMap<string, number>;
  readonly #entries: readonly HistoryEntry[];
  constructor(keys: readonly string[], entries: readonly HistoryEntry[]) {
    this.#keys = keys;
    this.#at = new Map(keys.map((key, i) => [key, i]));
    this.#entries = entries;
  }

  run(): Verdict {
    const pending = new Set<number>();
    let configurations: Configuration[] = [{ state: this.#keys.map(() => null), done: new Set() }];
    for (const { kind, index } of this.#timeline()) {
      if (kind === 'call') {
        pending.add(index);
        continue;
      }
      const next = this.#answer(configurations, pending, index);
      if (next === undefined) return { kind: 'undecided', keys: this.#keys };
      if (next.length === 0) return this.#violation(index, configurations);
      configurations = next;
      pending.delete(index);
    }
    return { kind: 'linearizable' };
  }

  /** At the same instant, calls come before responses, so such operations count as concurrent. */
  #timeline(): readonly { readonly kind: 'call' | 'answer'; readonly index: number }[] {
    const points = this.#entries.flatMap((entry, index) => {
      if (entry.outcome !== undefined)
        return [
          { kind: 'call' as const, at: entry.invokedAt, index },
          { kind: 'answer' as const, at: entry.completedAt, index },
        ];
      const changes = stepsOf(entry.operation).some((step) => step.kind === 'put' || step.kind === 'delete');
      return changes ? [{ kind: 'call' as const, at: entry.invokedAt, index }] : [];
    });
    return points.sort((a, b) => a.at - b.at || (a.kind === b.kind ? a.index - b.index : a.kind === 'call' ? -1 : 1));
  }

  /**
   * Returns every configuration that is reached by applying pending operations, ending with `target`. For the same
   * state, a configuration that has consumed more operations of unknown outcome is redundant and is dropped, so those
   * with fewer come first.
   */
  #answer(from: readonly Configuration[], pending: ReadonlySet<number>, target: number): Configuration[] | undefined {
    const found = new Configurations((index) => this.#entries[index]?.outcome === undefined);
    const visited = new Configurations((index) => this.#entries[index]?.outcome === undefined);
    const stacks: Configuration[][] = [];
    const push = (one: Configuration): void => {
      (stacks[visited.unknownIn(one)] ??= []).push(one);
    };
    from.forEach(push);
    for (let level = 0; level < stacks.length; level++) {
      for (let here = stacks[level]?.pop(); here !== undefined; here = stacks[level]?.pop()) {
        if (here.done.has(target)) {
          found.add({ state: here.state, done: new Set([...here.done].filter((index) => index !== target)) });
          continue;
        }
        for (const index of pending) {
          if (here.done.has(index)) continue;
          const state = this.#apply(here.state, this.#entries[index] as HistoryEntry);
          if (state === undefined) continue;
          if (index === target) {
            found.add({ state, done: here.done });
            continue;
          }
          const next = { state, done: new Set(here.done).add(index) };
          if (!visited.add(next)) continue;
          if (visited.size > configurationsMax) return undefined;
          push(next);
        }
      }
    }
    return found.list();
  }

  /** Returns the state after the operation, or undefined if its result is impossible or applying it cannot help. */
  #apply(before: State, { operation, outcome }: HistoryEntry): State | undefined {
    const succeeded = operation.when.every(({ key, value }) => before[this.#at.get(key) as number] === value);
    if (outcome !== undefined && outcome.succeeded !== succeeded) return undefined;
    const steps = succeeded ? operation.then : operation.otherwise;
    const state = [...before];
    for (let i = 0; i < steps.length; i++) {
      const step = steps[i] as Step;
      const seen = outcome?.seen[i] ?? 'unseen';
      if (seen !== 'unseen' && !this.#couldSee(state, step, seen)) return undefined;
      if (step.kind === 'put') state[this.#at.get(step.key) as number] = step.value;
      else if (step.kind === 'delete') state[this.#at.get(step.key) as number] = null;
    }
    if (outcome === undefined && state.every((value, i) => value === before[i])) return undefined;
    return state;
  }

  #couldSee(state: State, step: Step, seen: Exclude<Seen, 'unseen'>): boolean {
    if ('value' in seen) return step.kind !== 'range' && state[this.#at.get(step.key) as number] === seen.value;
    if (step.kind !== 'range') return false;
    const found = this.#keys.flatMap((key, i) =>
      key >= step.from && key < step.to && state[i] !== null ? [[key, state[i]] as const] : [],
    );
    return (
      found.length === seen.found.length &&
      found.every(([key, value], i) => seen.found[i]?.[0] === key && seen.found[i]?.[1] === value)
    );
  }

  #violation(index: number, configurations: readonly Configuration[]): Verdict {
    const entry = this.#entries[index] as HistoryEntry;
    const states = configurations
      .slice(0, 5)
      .map(({ state }) => `{${this.#keys.map((key, i) => `${key}=${state[i] ?? 'absent'}`).join(' ')}}`);
    const explanation =
      `client ${entry.client}, called at ${entry.invokedAt} and answered at ${entry.completedAt}: ${JSON.stringify(entry.operation)} showed ${JSON.stringify(entry.outcome)}, ` +
      `but possible before it were only ${states.join(' or ')}${configurations.length > 5 ? ' ...' : ''}`;
    return { kind: 'violated', keys: this.#keys, entry, explanation };
  }
}

/** A set of configurations without redundant ones. */
class Configurations {
  readonly #groups = new Map<string, Configuration[]>();
  readonly #isUnknown: (index: number) => boolean;
  size = 0;
  constructor(isUnknown: (index: number) => boolean) {
    this.#isUnknown = isUnknown;
  }
  unknownIn({ done }: Configuration): number {
    let count = 0;
    for (const index of done) if (this.#isUnknown(index)) count++;
    return count;
  }
  /** Returns false if the set already has this configuration or a better one. */
  add(one: Configuration): boolean {
    const known = [...one.done].filter((index) => !this.#isUnknown(index)).sort((a, b) => a - b);
    const name = `${JSON.stringify(one.state)}|${known.join()}`;
    const group = this.#groups.get(name) ?? [];
    if (group.some((other) => isSubset(other.done, one.done))) return false;
    this.#groups.set(name, [...group.filter((other) => !isSubset(one.done, other.done)), one]);
    this.size++;
    return true;
  }
  list(): Configuration[] {
    return [...this.#groups.values()].flat();
  }
}

function isSubset(small: ReadonlySet<number>, large: ReadonlySet<number>): boolean {
  if (small.size > large.size) return false;
  for (const one of small) if (!large.has(one)) return false;
  return true;
}
