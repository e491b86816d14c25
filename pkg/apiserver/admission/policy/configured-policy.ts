import { stringAt } from '../../../api/columns.ts';
import {
  compileExpression,
  compileVariables,
  expressionEnvironment,
  returnTypes,
  type CompiledExpression,
  type CompiledVariables,
  type ExpressionScope,
} from '../../../api/kinds/admissionregistration/expressions.ts';
import { isJsonObject, jsonObjects, type JsonObject, textsOf } from '../../../base/json.ts';
import { matchConditionsOf, type CompiledCondition } from '../match-conditions.ts';
import { policyCriteria, type Criteria } from '../matching.ts';
import { paramKindOf, paramRefOf, type ParamKind, type ParamRef } from './params.ts';

export interface PolicyExpression {
  readonly source: string;
  readonly compiled: CompiledExpression;
}

/** The fields that validating and mutating policies have in common. */
export interface Policy<Body> {
  readonly name: string;
  readonly failurePolicy: 'Fail' | 'Ignore';
  readonly criteria: Criteria;
  readonly paramKind: ParamKind | undefined;
  /** Compiled when the first request matches. */
  readonly compiled: () => CompiledPolicy<Body>;
}

export interface CompiledPolicy<Body> {
  readonly conditions: readonly CompiledCondition[];
  readonly variables: CompiledVariables | undefined;
  readonly body: Body;
}

export interface PolicyBinding {
  readonly name: string;
  readonly policyName: string;
  readonly paramRef: ParamRef | undefined;
  /** undefined: all requests that the policy matches. */
  readonly criteria: Criteria | undefined;
  readonly actions: readonly string[];
}

export interface Validation extends PolicyExpression {
  readonly message: string;
  readonly messageExpression: PolicyExpression | undefined;
  /** '' for the default reason. */
  readonly reason: string;
}

export interface ValidatingBody {
  readonly validations: readonly Validation[];
  readonly annotations: readonly (PolicyExpression & { readonly key: string })[];
}

export interface Mutation extends PolicyExpression {
  readonly patchType: 'ApplyConfiguration' | 'JSONPatch';
}

export interface MutatingBody {
  readonly mutations: readonly Mutation[];
  readonly reinvoked: boolean;
}

function policyOf<Body>(
  object: JsonObject,
  name: string,
  bodyOf: (spec: JsonObject, scope: ExpressionScope) => Body,
): Policy<Body> {
  const spec = isJsonObject(object['spec']) ? object['spec'] : {};
  const paramKind = paramKindOf(spec);
  let compiled: CompiledPolicy<Body> | undefined;
  const compile = (): CompiledPolicy<Body> => {
    const base: ExpressionScope = { params: paramKind !== undefined, authorizer: true };
    const list = jsonObjects(spec['variables']).map((variable) => ({
      name: stringAt(variable, 'name'),
      expression: stringAt(variable, 'expression'),
    }));
    const variables = list.length === 0 ? undefined : compileVariables(list, base);
    return {
      conditions: matchConditionsOf(spec, base.params),
      variables,
      body: bodyOf(spec, variables === undefined ? base : { ...base, variables: variables.type }),
    };
  };
  return {
    name,
    paramKind,
    failurePolicy: spec['failurePolicy'] === 'Ignore' ? 'Ignore' : 'Fail',
    criteria: policyCriteria(isJsonObject(spec['matchConstraints']) ? spec['matchConstraints'] : undefined),
    compiled: () => (compiled ??= compile()),
  };
}

/** Throws SelectorError for an invalid selector. */
export function validatingPolicyOf(object: JsonObject, name: string): Policy<ValidatingBody> {
  return policyOf(object, name, (spec, scope) => {
    const environment = expressionEnvironment(scope);
    const withoutAuthorizer = expressionEnvironment({ ...scope, authorizer: false });
    return {
      validations: jsonObjects(spec['validations']).map((validation) => {
        const [source, message] = [stringAt(validation, 'expression'), stringAt(validation, 'messageExpression')];
        return {
          source,
          compiled: compileExpression(source, environment, returnTypes.condition),
          message: stringAt(validation, 'message').trim(),
          reason: stringAt(validation, 'reason'),
          messageExpression:
            message === ''
              ? undefined
              : { source: message, compiled: compileExpression(message, withoutAuthorizer, returnTypes.message) },
        };
      }),
      annotations: jsonObjects(spec['auditAnnotations']).map((annotation) => {
        const source = stringAt(annotation, 'valueExpression');
        return {
          key: stringAt(annotation, 'key'),
          source,
          compiled: compileExpression(source, environment, returnTypes.annotation),
        };
      }),
    };
  });
}

/** Throws SelectorError for an invalid selector. */
export function mutatingPolicyOf(object: JsonObject, name: string): Policy<MutatingBody> {
  return policyOf(object, name, (spec, scope) => {
    const environment = expressionEnvironment({ ...scope, mutation: true });
    return {
      reinvoked: spec['reinvocationPolicy'] === 'IfNeeded',
      mutations: jsonObjects(spec['mutations']).map((mutation): Mutation => {
        const patchType = mutation['patchType'] === 'JSONPatch' ? 'JSONPatch' : 'ApplyConfiguration';
        const source =
          patchType === 'JSONPatch'
            ? stringAt(mutation, 'jsonPatch', 'expression')
            : stringAt(mutation, 'applyConfiguration', 'expression');
        return {
          patchType,
          source,
          compiled: compileExpression(
            source,
            environment,
            patchType === 'JSONPatch' ? returnTypes.jsonPatch : returnTypes.apply,
          ),
        };
      }),
    };
  });
}

/** Throws SelectorError for an invalid selector. */
export function bindingOf(object: JsonObject, name: string): PolicyBinding {
  const spec = isJsonObject(object['spec']) ? object['spec'] : {};
  return {
    name,
    policyName: stringAt(spec, 'policyName'),
    paramRef: paramRefOf(spec),
    actions: textsOf(spec['validationActions']),
    criteria: isJsonObject(spec['matchResources']) ? policyCriteria(spec['matchResources']) : undefined,
  };
}
