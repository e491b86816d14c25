/**
 * The variables and types of expressions in webhooks and admission policies, and their compilation: for validation when
 * they are written, and for evaluation.
 */
import { newestKubernetesVersion } from '../../../base/kubernetes-version.ts';
import { compile } from '../../../cel/compile.ts';
import { declareEnvironment, type Environment, type LibraryVersion } from '../../../cel/environment.ts';
import { CelError } from '../../../cel/errors.ts';
import { authorizerType, resourceCheckType } from '../../../cel/library/authorizer.ts';
import type { Program } from '../../../cel/program.ts';
import { applyConfigurationType, jsonPatchType, mutationTypes } from '../../../cel/schema/mutation-types.ts';
import {
  boolType,
  dynType,
  intType,
  listOf,
  mapOf,
  nullType,
  objectType,
  sameType,
  stringType,
  timestampType,
  typeName,
  type CelType,
  type ObjectField,
  type ObjectType,
} from '../../../cel/types.ts';

export interface ExpressionScope {
  /** The policy has a paramKind, so `params` is declared. */
  readonly params: boolean;
  /** Declares `authorizer` and `authorizer.requestResource`. */
  readonly authorizer: boolean;
  /** Expressions can construct Object{} and JSONPatch{}. */
  readonly mutation?: boolean;
  /** Set for validation. When absent, the expression is stored, and can call the functions of all versions. */
  readonly libraryVersion?: LibraryVersion;
  /** The type of `variables`; absent when there are none. */
  readonly variables?: ObjectType;
  /** The types of `object` and `params`; dyn when absent. */
  readonly types?: { readonly object: CelType; readonly params?: CelType };
}

export type CompiledExpression =
  { readonly program: Program; readonly fault?: undefined } | { readonly program?: undefined; readonly fault: string };

const kindType = objectType('kubernetes.GroupVersionKind', {
  group: stringType,
  version: stringType,
  kind: stringType,
});
const resourceType = objectType('kubernetes.GroupVersionResource', {
  group: stringType,
  version: stringType,
  resource: stringType,
});
const userType = objectType('kubernetes.UserInfo', {
  username: stringType,
  uid: stringType,
  groups: listOf(stringType),
  extra: mapOf(stringType, listOf(stringType)),
});

/** The type of `request`. The objects of the request are separate variables. */
export const requestType = objectType('kubernetes.AdmissionRequest', {
  kind: kindType,
  resource: resourceType,
  subResource: stringType,
  requestKind: kindType,
  requestResource: resourceType,
  requestSubResource: stringType,
  name: stringType,
  namespace: stringType,
  operation: stringType,
  userInfo: userType,
  dryRun: boolType,
  options: dynType,
});

const stringMap = mapOf(stringType, stringType);

/** The type of `namespaceObject`, with the same fields as upstream. */
export const namespaceType = objectType('kubernetes.Namespace', {
  metadata: objectType('kubernetes.NamespaceMetadata', {
    name: stringType,
    generateName: stringType,
    namespace: stringType,
    labels: stringMap,
    annotations: stringMap,
    UID: stringType,
    creationTimestamp: timestampType,
    deletionGracePeriodSeconds: intType,
    deletionTimestamp: timestampType,
    generation: intType,
    resourceVersion: stringType,
    finalizers: listOf(stringType),
  }),
  spec: objectType('kubernetes.NamespaceSpec', { finalizers: listOf(stringType) }),
  status: objectType('kubernetes.NamespaceStatus', {
    conditions: listOf(
      objectType('kubernetes.NamespaceCondition', {
        status: stringType,
        type: stringType,
        lastTransitionTime: timestampType,
        message: stringType,
        reason: stringType,
      }),
    ),
    phase: stringType,
  }),
});

/** The allowed result types of each kind of expression. */
export const returnTypes = {
  condition: [boolType],
  message: [stringType],
  annotation: [stringType, nullType],
  apply: [applyConfigurationType],
  jsonPatch: [listOf(jsonPatchType)],
} as const satisfies Readonly<Record<string, readonly CelType[]>>;

const newestVersion: LibraryVersion = () => newestKubernetesVersion;

const environments = new Map<string, Environment>();

export function expressionEnvironment(scope: ExpressionScope): Environment {
  if (scope.variables !== undefined || scope.types !== undefined || scope.libraryVersion !== undefined)
    return declare(scope);
  const key = `${String(scope.params)} ${String(scope.authorizer)} ${String(scope.mutation === true)}`;
  return environments.getOrInsertComputed(key, () => declare(scope));
}

function declare({
  params,
  authorizer,
  mutation = false,
  variables,
  types,
  libraryVersion = newestVersion,
}: ExpressionScope): Environment {
  return declareEnvironment({
    libraryVersion,
    variables: {
      object: types?.object ?? dynType,
      oldObject: types?.object ?? dynType,
      request: requestType,
      namespaceObject: namespaceType,
      ...(params ? { params: types?.params ?? dynType } : {}),
      ...(authorizer ? { authorizer: authorizerType, 'authorizer.requestResource': resourceCheckType } : {}),
      ...(variables === undefined ? {} : { variables }),
    },
    ...(mutation ? { resolveObject: mutationTypes, libraries: ['jsonpatch'] } : {}),
  });
}

/**
 * Compiles an expression. Does not throw for an invalid one: `fault` has upstream's message. Without `returns`, every
 * result type is allowed.
 */
export function compileExpression(
  source: string,
  environment: Environment,
  returns?: readonly CelType[],
): CompiledExpression {
  let program: Program;
  try {
    program = compile(source, environment);
  } catch (err) {
    if (!(err instanceof CelError)) throw err;
    return { fault: `compilation failed: ${err.message}` };
  }
  const { resultType } = program;
  if (returns === undefined || returns.some((type) => sameType(type, resultType))) return { program };
  const wanted = returns.map(typeName);
  return {
    fault: `must evaluate to ${wanted.length === 1 ? (wanted[0] ?? '') : `one of [${wanted.join(' ')}]`} but got ${typeName(resultType)}`,
  };
}

export interface NamedExpression {
  readonly name: string;
  readonly expression: string;
}

export interface CompiledVariables {
  /** In the order of the policy. */
  readonly compiled: readonly (NamedExpression & { readonly result: CompiledExpression })[];
  readonly type: ObjectType;
}

/**
 * Compiles the variables of a policy. Each one can use those before it; one that does not compile has type dyn for the
 * rest.
 */
export function compileVariables(variables: readonly NamedExpression[], scope: ExpressionScope): CompiledVariables {
  const fields = new Map<string, ObjectField>();
  const type = objectType('kubernetes.variables', fields);
  const environment = expressionEnvironment({ ...scope, variables: type });
  const compiled = variables.map(({ name, expression }) => {
    const result = compileExpression(expression, environment);
    fields.set(name, { type: result.program?.resultType ?? dynType });
    return { name, expression, result };
  });
  return { compiled, type };
}
