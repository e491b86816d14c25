import { isAtLeast, oldestKubernetesVersion, type KubernetesVersion } from '../base/kubernetes-version.ts';
import type { FunctionDeclaration } from './functions.ts';
import {
  type OptInLibrary,
  kubernetesFunctions,
  laterFunctions,
  optInFunctions,
  withoutListExtension,
} from './library/kubernetes.ts';
import type { MacroSet } from './syntax/macros.ts';
import { namedTypes } from './type-names.ts';
import type { CelType, ObjectType } from './types.ts';

/** Returns the Kubernetes version whose functions an expression can call. Undefined stands for 1.33. */
export type LibraryVersion = (source: string) => KubernetesVersion | undefined;

/** The names that an expression can use. Immutable: made once per set of variables and shared by many programs. */
export interface Environment {
  readonly variables: ReadonlyMap<string, CelType>;
  readonly functions: ReadonlyMap<string, FunctionDeclaration>;
  readonly libraryVersion: LibraryVersion;
  readonly macros: MacroSet;
  /** The names of types, such as `int` and `google.protobuf.Timestamp`, with the type of their value. */
  readonly typeNames: ReadonlyMap<string, CelType>;
  /** Returns the type that `Name{...}` constructs. */
  resolveObject(name: string): ObjectType | undefined;
}

export interface EnvironmentOptions {
  readonly variables: Readonly<Record<string, CelType>>;
  /** Constructible types; for mutating admission policies this is `mutationTypes` of schema/mutation-types.ts. */
  readonly resolveObject?: (name: string) => ObjectType | undefined;
  /** Libraries that are not part of every expression: `jsonpatch` (mutation) and `bindings`. */
  readonly libraries?: readonly OptInLibrary[];
  /** When absent, only the functions that all supported versions have. */
  readonly libraryVersion?: LibraryVersion;
}

/** Declares variables in addition to the language and the libraries that Kubernetes has in every expression. */
export function declareEnvironment(options: EnvironmentOptions): Environment {
  const libraries = options.libraries ?? [];
  return {
    variables: new Map(Object.entries(options.variables)),
    functions:
      libraries.length === 0 ? kubernetesFunctions : new Map([...kubernetesFunctions, ...optInFunctions(libraries)]),
    libraryVersion: options.libraryVersion ?? (() => oldestKubernetesVersion),
    macros: { bindings: libraries.includes('bindings') },
    typeNames: namedTypes,
    resolveObject: options.resolveObject ?? (() => undefined),
  };
}

/** Adds the functions of later Kubernetes versions that this expression can call. */
export function environmentFor(source: string, environment: Environment): Environment {
  const version = environment.libraryVersion(source);
  if (version === undefined) return { ...environment, functions: withoutListExtension(environment.functions) };
  const added = laterFunctions.flatMap(([since, library]) =>
    library.filter(({ name }) => source.includes(name) && isAtLeast(version, since)),
  );
  if (added.length === 0) return environment;
  const functions = new Map([...environment.functions, ...added.map((each) => [each.name, each] as const)]);
  return { ...environment, functions };
}
