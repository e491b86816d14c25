import type { ApiObject } from '../../../client/resource.ts';
import type { Change } from '../../../recording/history/change.ts';
import type { Text } from '../language.ts';

/** One change as a sentence without its subject. */
export interface Description extends Text {
  /** Counts, heartbeats and copies of what another object says: true, but nothing that happened. */
  readonly isRoutine?: boolean;
}

/** Undefined if it knows no better words for a change than "updated". */
export type Describer = (change: Change) => Description | undefined;

/** The objects of a change as one type. The one that is told of is `now`: for a deletion, the last that was. */
export function objectsIn<T>({ before, after }: Change): {
  readonly before: (T & ApiObject) | undefined;
  readonly after: (T & ApiObject) | undefined;
  readonly now: T & ApiObject;
} {
  return {
    before: before as (T & ApiObject) | undefined,
    after: after as (T & ApiObject) | undefined,
    now: (after ?? before) as T & ApiObject,
  };
}

export const routine = (text: Text): Description => ({ ...text, isRoutine: true });

export const sameJson = (a: unknown, b: unknown): boolean => a === b || JSON.stringify(a) === JSON.stringify(b);

/** `a`, `a and b`, `a, b and c`. */
export function listed(texts: readonly Text[]): Text {
  const last = texts.at(-1)?.en ?? '';
  const first = texts.slice(0, -1).map(({ en }) => en);
  return {
    en: first.length === 0 ? last : `${first.join(', ')} and ${last}`,
    ko: texts.map(({ ko }) => ko).join(', '),
  };
}

/** `1 pod`, `3 pods`. */
export const counted = (count: number, thing: string): string => `${count} ${thing}${count === 1 ? '' : 's'}`;

/** Names of keys that one map has otherwise than another, in order. */
export function changedKeys(before: object | undefined, after: object | undefined): readonly string[] {
  const [was, is] = [new Map(Object.entries(before ?? {})), new Map(Object.entries(after ?? {}))];
  return [...new Set([...was.keys(), ...is.keys()])].filter((key) => !sameJson(was.get(key), is.get(key))).sort();
}
