/** TypeScript types as JSON, so that the types of a release can be stored without its sources. */

/** A primitive or a literal as it is written, `#NAME` for an entry of `named`, or a compound type. */
export type Shape = string | UnionShape | ExternalShape | ObjectShape;

export interface UnionShape {
  readonly anyOf: readonly Shape[];
}

/** An array, a tuple, or a type that the language, Node.js or another package declares. */
export interface ExternalShape {
  readonly external: string;
  readonly arguments: readonly Shape[];
}

export interface ObjectShape {
  /** The name of an optional member ends with `?`. */
  readonly members: Readonly<Record<string, Shape>>;
  /** The values of an index signature. */
  readonly values?: Shape;
  readonly calls?: readonly Signature[];
  readonly constructors?: readonly Signature[];
  /** The type is a class with private members, so programs can only pass an instance that Coxswain has made. */
  readonly isNominal?: true;
}

export interface Signature {
  readonly parameters: readonly Shape[];
  /** The number of arguments that a call needs. */
  readonly required: number;
  readonly returns: Shape;
}

export interface PublicTypes {
  /** Exported functions, classes and constants, by `MODULE NAME`. */
  readonly values: Readonly<Record<string, Shape>>;
  /** Exported types, by `MODULE NAME`. */
  readonly types: Readonly<Record<string, Shape>>;
  /** What commands print as JSON, by command line. */
  readonly json: Readonly<Record<string, Shape>>;
  readonly named: Readonly<Record<string, Shape>>;
}
