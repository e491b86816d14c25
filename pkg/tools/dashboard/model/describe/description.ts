import type { ApiObject } from '../../../../client/resource.ts';
import type { Change } from '../../../history/change.ts';
import type { Text } from '../../../diagnosis/model/language.ts';

/** A sentence about a change, without its subject. */
export interface Description extends Text {
  /** Set for status updates, heartbeats and duplicates, which are hidden by default. */
  readonly isRoutine?: boolean;
  /** Set if the change reports that something failed. */
  readonly isFailure?: boolean;
}

/** Returns undefined to fall back to the generic description. */
export type Describer = (change: Change) => Description | undefined;

/** Returns the objects of a change as type T. `now` is the latest version, which for a deletion is `before`. */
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

export const asFailure = (text: Text): Description => ({ ...text, isFailure: true });

export const sameJson = (a: unknown, b: unknown): boolean => a === b || JSON.stringify(a) === JSON.stringify(b);

/** Joins texts as `a`, `a and b` or `a, b and c`. */
export function listed(texts: readonly Text[]): Text {
  const last = texts.at(-1)?.en ?? '';
  const first = texts.slice(0, -1).map(({ en }) => en);
  return {
    en: first.length === 0 ? last : `${first.join(', ')} and ${last}`,
    ko: texts.map(({ ko }) => ko).join(', '),
  };
}

/** Formats `1 pod` or `3 pods`. */
export const counted = (count: number, thing: string): string => `${count} ${thing}${count === 1 ? '' : 's'}`;

/** Returns the sorted keys whose values differ between two objects. */
export function changedKeys(before: object | undefined, after: object | undefined): readonly string[] {
  const [was, is] = [new Map(Object.entries(before ?? {})), new Map(Object.entries(after ?? {}))];
  return [...new Set([...was.keys(), ...is.keys()])].filter((key) => !sameJson(was.get(key), is.get(key))).sort();
}
