import type { JsonObject, JsonValue } from '../base/json.ts';
import type { Sliced } from '../base/work.ts';

/** One cause of a 422, with upstream's wording. `reason` is the StatusCause reason. */
export interface FieldError {
  readonly reason:
    | 'FieldValueRequired'
    | 'FieldValueInvalid'
    | 'FieldValueNotSupported'
    | 'FieldValueDuplicate'
    | 'FieldValueForbidden'
    | 'FieldValueNotFound'
    | 'FieldValueTooLong'
    | 'FieldValueTooMany'
    | 'FieldValueTooShort'
    | 'FieldValueTooFew'
    | 'FieldValueTypeInvalid'
    | 'InternalError';
  /** For example `spec.containers[0].name`. */
  readonly field: string;
  /** The whole message as the cause has it: `Invalid value: "x": must be ...`. */
  readonly message: string;
}

export interface TableColumn {
  readonly name: string;
  readonly type: string;
  readonly format: string;
  readonly description: string;
  /** 0 is always shown, 1 only with -o wide. */
  readonly priority: number;
}

export type Cell = string | number | bigint | boolean | null;

export interface TableRow {
  readonly cells: readonly Cell[];
  readonly conditions?: readonly JsonObject[];
}

/**
 * The rules of one kind beyond its schema. Pure: objects in, new objects out; an argument is never mutated. The API
 * server calls them in the order that createObject (pkg/apiserver/objects/creation.ts) states.
 * ObjectMeta (names, labels, owner references, managed fields ...) is validated by the registry with pkg/api/meta, not
 * here. `T` is the kind's type: every function but `defaults` gets an object that is decoded and has its defaults.
 */
export interface KindBehavior<T extends JsonObject = JsonObject> {
  /**
   * Sets the defaults that are not `default` rows of the schema. The object is already pruned and has the schema's
   * defaults.
   */
  readonly defaults?: (object: JsonObject) => JsonObject;
  /** Removes what a client may not set (status) and sets the generation. */
  readonly prepareForCreate?: (object: T) => JsonObject;
  /**
   * Adds the defaults that an object gets only after validation, because upstream defaults the object again when it
   * reads it back from storage.
   */
  readonly whenStored?: (object: T) => JsonObject;
  /** Hides stored values from clients, except from those of the status subresource. */
  readonly whenRead?: (object: T) => JsonObject;
  readonly prepareForUpdate?: (object: T, old: T) => JsonObject;
  readonly prepareForStatusUpdate?: (object: T, old: T) => JsonObject;
  readonly validate?: (object: T) => readonly FieldError[];
  readonly validateUpdate?: (object: T, old: T) => readonly FieldError[];
  readonly validateStatusUpdate?: (object: T, old: T) => readonly FieldError[];
  /**
   * For kinds whose validation can take long: does what `validate`, `validateUpdate` or `validateStatusUpdate` does, and
   * can pause. The API server calls it in their place.
   */
  readonly validateInSteps?: (
    object: T,
    old: T | undefined,
    part: 'object' | 'status',
  ) => Sliced<readonly FieldError[]>;
  /** Returns the texts of Warning headers. */
  readonly warnings?: (object: T, old?: T) => readonly string[];
  /** Like `warnings`, for writes to a subresource; most kinds have none. */
  readonly statusWarnings?: (object: T, old: T) => readonly string[];
  /** When absent: Name and Age, or Name and Created At for kinds without columns of their own. */
  readonly columns?: readonly TableColumn[];
  readonly row?: (object: T, nowMs: number) => TableRow;
  /** Returns the function that replaces `row` for a list, if a row depends on the other objects. */
  readonly rowInList?: (objects: readonly T[]) => (object: T, nowMs: number) => TableRow;
  /** Sorts the rows of a whole list. When absent, the rows keep the order of the list. */
  readonly compareRows?: (a: T, b: T) => number;
  /**
   * Returns this object's values of the field labels that selectors may name beyond metadata.name and
   * metadata.namespace.
   */
  readonly selectableFields?: (object: T) => Readonly<Record<string, string>>;
  /** True when PUT to an absent name creates the object. */
  readonly allowCreateOnUpdate?: boolean;
  /** Replaces the kind's usual check of the name of a new object. */
  readonly checkName?: (name: string) => readonly string[];
  /** True when PUT without a resourceVersion overwrites the object. A function gets the API version of the request. */
  readonly allowUnconditionalUpdate?: boolean | ((version: string) => boolean);
  /** True when metadata.generation is counted: every change of the spec adds one. */
  readonly generation?: boolean;
  /** An empty list or map in an update counts as a change for the generation, although it is not stored. */
  readonly countsEmptyFields?: boolean;
  /**
   * Returns the grace period for a DELETE that specifies none; undefined if this kind is always deleted immediately.
   */
  readonly gracePeriodSeconds?: (object: T) => number | bigint | undefined;
  /**
   * The propagation policy for a DELETE that specifies none. `Unsupported` ignores every policy, because the garbage
   * collector does not watch the kind and would never remove its finalizer.
   */
  readonly defaultPropagation?: 'Background' | 'Orphan' | 'Unsupported';
}

/**
 * Declares the behavior of the kind `T`. This is the one place where an object is assumed to have its kind's type: the API
 * server calls a behavior only with objects that it has decoded by that kind's schema.
 */
export function behaviorFor<T extends JsonObject>(behavior: KindBehavior<T>): KindBehavior {
  return behavior as KindBehavior;
}

/** Returns the value at a path; undefined when any step is absent. */
export function at(value: JsonValue | undefined, ...path: readonly (string | number)[]): JsonValue | undefined {
  let current = value;
  for (const step of path) {
    if (typeof current !== 'object' || current === null) return undefined;
    current = (current as Readonly<Record<string | number, JsonValue | undefined>>)[step];
  }
  return current;
}
