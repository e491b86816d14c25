import { type FunctionDeclaration, type Library, joinLibraries } from '../functions.ts';
import { authorizerLibrary } from './authorizer.ts';
import { conversionLibrary } from './conversions.ts';
import { jsonPatchLibrary } from '../extensions/json-patch.ts';
import { listExtensionLibrary } from '../extensions/list-extension.ts';
import { includesLibrary, listLibrary } from './lists.ts';
import { namedFormatLibrary } from '../extensions/named-formats.ts';
import { cidrMaskLibrary, networkLibrary } from '../extensions/network.ts';
import { operatorLibrary } from './operators.ts';
import { optionalLibrary } from './optionals.ts';
import { quantityLibrary } from './quantity.ts';
import { regexLibrary } from '../extensions/regex.ts';
import { semverLibrary } from '../extensions/semver.ts';
import { setLibrary } from '../extensions/sets.ts';
import { standardLibrary } from './standard.ts';
import { stringLibrary } from './strings.ts';
import { twoVariableLibrary } from '../extensions/two-variables.ts';
import { urlLibrary } from './urls.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';

/** The functions that every expression of the v1.36 API has. */
export const kubernetesFunctions: ReadonlyMap<string, FunctionDeclaration> = joinLibraries([
  operatorLibrary,
  conversionLibrary,
  standardLibrary,
  urlLibrary,
  regexLibrary,
  listLibrary,
  authorizerLibrary,
  optionalLibrary,
  quantityLibrary,
  stringLibrary,
  setLibrary,
  networkLibrary,
  namedFormatLibrary,
  twoVariableLibrary,
  semverLibrary,
  listExtensionLibrary,
]);

/** Functions that the oldest supported version lacks, with the version that introduced them. */
export const laterFunctions: readonly (readonly [KubernetesVersion, Library])[] = [
  ['1.37', includesLibrary],
  ['1.38', cidrMaskLibrary],
];

/** Returns the functions of Kubernetes 1.33, for the new expressions of 1.34. */
export function withoutListExtension(
  functions: ReadonlyMap<string, FunctionDeclaration>,
): ReadonlyMap<string, FunctionDeclaration> {
  const kept = new Map(functions);
  for (const { name } of listExtensionLibrary) kept.delete(name);
  return kept;
}

/** Libraries that an environment must opt in to: mutating policies use `jsonpatch`, device selectors `bindings`. */
export type OptInLibrary = 'jsonpatch' | 'bindings';

const optIn: Readonly<Record<OptInLibrary, Library>> = {
  jsonpatch: jsonPatchLibrary,
  bindings: [],
};

export function optInFunctions(names: readonly OptInLibrary[]): ReadonlyMap<string, FunctionDeclaration> {
  return joinLibraries(names.map((name) => optIn[name]));
}
