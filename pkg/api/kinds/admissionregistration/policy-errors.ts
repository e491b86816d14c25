/** Validation of admission policies and their bindings, in upstream's order and with its messages. */
import type { JsonObject } from '../../../base/json.ts';
import { reservedWords } from '../../../cel/syntax/reserved-words.ts';
import { type FieldError, at } from '../../behavior.ts';
import { stringAt } from '../../columns.ts';
import {
  duplicate,
  forbidden,
  invalid,
  invalidAll,
  notSupported,
  oneOf,
  optionalOneOf,
  required,
} from '../../field-errors.ts';
import { checkDns1035Label, checkDns1123Subdomain, checkPathSegment, checkQualifiedName } from '../../names.ts';
import { validateLabelSelector } from '../../selectors/validate-selector.ts';
import { structValue } from '../../struct-text.ts';
import {
  compileExpression,
  compileVariables,
  expressionEnvironment,
  returnTypes,
  type ExpressionScope,
  type NamedExpression,
} from './expressions.ts';
import { matchConditionErrors, matchResourcesErrors } from './match-errors.ts';
import { firstIndex } from '../../list-search.ts';
import type { LibraryVersion } from '../../../cel/environment.ts';

const auditAnnotationsMax = 20;
const valueExpressionBytesMax = 5 * 1024;
const reasons = ['Forbidden', 'Invalid', 'RequestEntityTooLarge'];

const listAt = (object: JsonObject, ...path: readonly string[]): readonly JsonObject[] =>
  (at(object, ...path) ?? []) as readonly JsonObject[];

const identifier = /^[_a-zA-Z][_a-zA-Z0-9]*$/;

/** Validates group, version and kind of the parameters. */
function paramKindErrors(kind: JsonObject, field: string): readonly FieldError[] {
  const [apiVersion, name] = [stringAt(kind, 'apiVersion'), stringAt(kind, 'kind')];
  const errors: FieldError[] = [...versionErrors(apiVersion, `${field}.apiVersion`)];
  if (name === '') errors.push(required(`${field}.kind`));
  else {
    const problems = checkDns1035Label(name.toLowerCase());
    if (problems.length > 0)
      errors.push(
        invalid(`${field}.kind`, name, `may have mixed case, but should otherwise match: ${problems.join(',')}`),
      );
  }
  return errors;
}

function versionErrors(apiVersion: string, field: string): readonly FieldError[] {
  if (apiVersion === '') return [required(field)];
  const steps = apiVersion.split('/');
  if (steps.length > 2) return [invalid(field, apiVersion, `unexpected GroupVersion string: ${apiVersion}`)];
  const [group, version] = steps.length === 2 ? [steps[0] ?? '', steps[1] ?? ''] : ['', apiVersion];
  const groupProblems = group === '' ? [] : checkDns1123Subdomain(group);
  const errors: FieldError[] = groupProblems.length === 0 ? [] : [invalid(field, group, groupProblems.join(','))];
  if (version === '') return [...errors, invalid(field, apiVersion, 'version must be specified')];
  const versionProblems = checkDns1035Label(version);
  return versionProblems.length === 0 ? errors : [...errors, invalid(field, version, versionProblems.join(','))];
}

/**
 * Validates the fields before `variables`, which validating and mutating policies share. `changes`: the policy modifies
 * objects.
 */
function commonErrors(spec: JsonObject, libraryVersion: LibraryVersion, changes = false): readonly FieldError[] {
  const errors: FieldError[] = [
    ...optionalOneOf('spec.failurePolicy', spec['failurePolicy'] as string | undefined, ['Fail', 'Ignore']),
  ];
  const kind = spec['paramKind'] as JsonObject | undefined;
  if (kind !== undefined) errors.push(...paramKindErrors(kind, 'spec.paramKind'));
  const constraints = spec['matchConstraints'] as JsonObject | undefined;
  if (constraints === undefined) errors.push(required('spec.matchConstraints'));
  else {
    errors.push(...matchResourcesErrors(constraints, 'spec.matchConstraints'));
    if (listAt(constraints, 'resourceRules').length === 0) errors.push(required('spec.matchConstraints.resourceRules'));
    if (changes) errors.push(...deletionErrors(constraints, 'spec.matchConstraints'));
  }
  return [
    ...errors,
    ...matchConditionErrors(
      listAt(spec, 'matchConditions') as never,
      'spec.matchConditions',
      libraryVersion,
      kind !== undefined,
    ),
  ];
}

/**
 * Validates the variables and returns the scope of the other expressions. `always`: declare `variables` even when there
 * are none.
 */
function withVariables(
  spec: JsonObject,
  libraryVersion: LibraryVersion,
  always = false,
): { readonly errors: readonly FieldError[]; readonly scope: ExpressionScope } {
  const base: ExpressionScope = { params: spec['paramKind'] !== undefined, authorizer: true, libraryVersion };
  const list = listAt(spec, 'variables').map(
    (variable): NamedExpression => ({ name: stringAt(variable, 'name'), expression: stringAt(variable, 'expression') }),
  );
  const { compiled, type } = compileVariables(list, base);
  const errors = compiled.flatMap(({ name, expression, result }, index): readonly FieldError[] => {
    const field = `spec.variables[${String(index)}]`;
    const own: FieldError[] = [];
    if (name.trim() === '') own.push(required(`${field}.name`, 'name is not specified'));
    else if (!identifier.test(name) || reservedWords.has(name))
      own.push(invalid(`${field}.name`, name, 'must be a valid CEL identifier'));
    if (expression.trim() === '') own.push(required(`${field}.expression`, 'expression is not specified'));
    else if (result.fault !== undefined) own.push(invalid(`${field}.expression`, expression, result.fault));
    return own;
  });
  return { errors, scope: list.length === 0 && !always ? base : { ...base, variables: type } };
}

export function validatingPolicyErrors(object: JsonObject, libraryVersion: LibraryVersion): readonly FieldError[] {
  const spec = (object['spec'] ?? {}) as JsonObject;
  const { errors: variableErrors, scope } = withVariables(spec, libraryVersion);
  const errors: FieldError[] = [...commonErrors(spec, libraryVersion), ...variableErrors];
  const [validations, annotations] = [listAt(spec, 'validations'), listAt(spec, 'auditAnnotations')];
  if (validations.length === 0 && annotations.length === 0) {
    const why = 'validations or auditAnnotations must contain at least one item';
    return [...errors, required('spec.validations', why), required('spec.auditAnnotations', why)];
  }
  validations.forEach((validation, index) =>
    errors.push(...validationErrors(validation, `spec.validations[${String(index)}]`, scope)),
  );
  if (annotations.length > auditAnnotationsMax)
    errors.push(
      invalid(
        'spec.auditAnnotations',
        annotations.map((annotation) => structValue('io.k8s.api.admissionregistration.v1.AuditAnnotation', annotation)),
        `must not have more than ${String(auditAnnotationsMax)} auditAnnotations`,
      ),
    );
  const keys = annotations.map((annotation) => stringAt(annotation, 'key'));
  annotations.forEach((annotation, index) => {
    const field = `spec.auditAnnotations[${String(index)}]`;
    errors.push(...annotationErrors(annotation, field, stringAt(object, 'metadata', 'name'), scope));
    if (firstIndex(keys, keys[index] ?? '') < index) errors.push(duplicate(`${field}.key`, keys[index]));
  });
  return errors;
}

function validationErrors(validation: JsonObject, field: string, scope: ExpressionScope): readonly FieldError[] {
  const [expression, message, messageExpression] = [
    stringAt(validation, 'expression'),
    stringAt(validation, 'message'),
    stringAt(validation, 'messageExpression'),
  ];
  const errors: FieldError[] = [];
  if (expression.trim() === '') errors.push(required(`${field}.expression`, 'expression is not specified'));
  else {
    const { fault } = compileExpression(expression, expressionEnvironment(scope), returnTypes.condition);
    if (fault !== undefined) errors.push(invalid(`${field}.expression`, expression, fault));
  }
  if (messageExpression !== '') {
    const fault =
      messageExpression.trim() === ''
        ? 'must be non-empty if specified'
        : compileExpression(
            messageExpression,
            expressionEnvironment({ ...scope, authorizer: false }),
            returnTypes.message,
          ).fault;
    if (fault !== undefined) errors.push(invalid(`${field}.messageExpression`, messageExpression, fault));
  }
  if (message !== '' && message.trim() === '')
    errors.push(invalid(`${field}.message`, message, 'must be non-empty if specified'));
  else if (/[\n\r]/.test(message.trim()))
    errors.push(invalid(`${field}.message`, message, 'must not contain line breaks'));
  const reason = validation['reason'];
  if (typeof reason === 'string' && !reasons.includes(reason))
    errors.push(notSupported(`${field}.reason`, reason, reasons));
  return errors;
}

function annotationErrors(
  annotation: JsonObject,
  field: string,
  policy: string,
  scope: ExpressionScope,
): readonly FieldError[] {
  const [key, expression] = [stringAt(annotation, 'key'), stringAt(annotation, 'valueExpression')];
  const errors: FieldError[] =
    policy === ''
      ? [invalid(`${field}.key`, key, 'requires metadata.name be non-empty')]
      : [...invalidAll(`${field}.key`, `${policy}/${key}`, checkQualifiedName(`${policy}/${key}`))];
  const trimmed = expression.trim();
  if (trimmed === '') return [...errors, required(`${field}.valueExpression`, 'valueExpression is not specified')];
  if (Buffer.byteLength(trimmed) > valueExpressionBytesMax)
    return [
      ...errors,
      required(`${field}.valueExpression`, `must not exceed ${String(valueExpressionBytesMax)} bytes in length`),
    ];
  const { fault } = compileExpression(trimmed, expressionEnvironment(scope), returnTypes.annotation);
  return fault === undefined ? errors : [...errors, invalid(`${field}.valueExpression`, expression, fault)];
}

const changingOperations = ['*', 'CONNECT', 'CREATE', 'UPDATE'];

/** Deleted objects cannot be modified, so mutating policies may not match DELETE. */
function deletionErrors(match: JsonObject | undefined, field: string): readonly FieldError[] {
  const operations = listAt(match ?? {}, 'resourceRules').flatMap(
    (rule) => (rule['operations'] ?? []) as readonly string[],
  );
  return operations
    .filter((operation) => !changingOperations.includes(operation))
    .map((operation) => notSupported(`${field}.resourceRules.operations`, operation, changingOperations));
}

export function mutatingPolicyErrors(object: JsonObject, libraryVersion: LibraryVersion): readonly FieldError[] {
  const spec = (object['spec'] ?? {}) as JsonObject;
  const { errors: variableErrors, scope } = withVariables(spec, libraryVersion, true);
  const mutations = listAt(spec, 'mutations');
  return [
    ...commonErrors(spec, libraryVersion, true),
    ...variableErrors,
    ...(mutations.length === 0 ? [required('spec.mutations', 'mutations must contain at least one item')] : []),
    ...mutations.flatMap((mutation, index) =>
      mutationErrors(mutation, `spec.mutations[${String(index)}]`, { ...scope, mutation: true }),
    ),
    ...oneOf('spec.reinvocationPolicy', spec['reinvocationPolicy'] as string | undefined, ['IfNeeded', 'Never']),
  ];
}

const mutationForms = {
  ApplyConfiguration: { own: 'applyConfiguration', other: 'jsonPatch', returns: returnTypes.apply },
  JSONPatch: { own: 'jsonPatch', other: 'applyConfiguration', returns: returnTypes.jsonPatch },
} as const;

function mutationErrors(mutation: JsonObject, field: string, scope: ExpressionScope): readonly FieldError[] {
  const type = stringAt(mutation, 'patchType');
  if (type === '') return [required(`${field}.patchType`)];
  if (type !== 'ApplyConfiguration' && type !== 'JSONPatch')
    return [notSupported(`${field}.patchType`, type, ['ApplyConfiguration', 'JSONPatch'])];
  const { own, other, returns } = mutationForms[type];
  const errors: FieldError[] = [];
  if (mutation[own] === undefined)
    errors.push(required(`${field}.${own}`, `must be specified when patchType is ${type}`));
  else {
    const expression = stringAt(mutation, own, 'expression').trim();
    const fault =
      expression === '' ? undefined : compileExpression(expression, expressionEnvironment(scope), returns).fault;
    if (expression === '') errors.push(required(`${field}.${own}.expression`));
    else if (fault !== undefined) errors.push(invalid(`${field}.${own}.expression`, expression, fault));
  }
  if (mutation[other] !== undefined)
    errors.push(invalid(`${field}.${other}`, `{${other}}`, `must not be specified when patchType is ${type}`));
  return errors;
}

/** Validates a binding. `actions`: it has validationActions. */
export function policyBindingErrors(object: JsonObject, actions: boolean): readonly FieldError[] {
  const spec = (object['spec'] ?? {}) as JsonObject;
  const policy = stringAt(spec, 'policyName');
  return [
    ...(policy === ''
      ? [required('spec.policyName')]
      : invalidAll('spec.policyName', policy, checkDns1123Subdomain(policy))),
    ...paramRefErrors(spec['paramRef'] as JsonObject | undefined, 'spec.paramRef'),
    ...matchResourcesErrors(spec['matchResources'] as JsonObject | undefined, 'spec.matchResources'),
    ...(actions ? [] : deletionErrors(spec['matchResources'] as JsonObject | undefined, 'spec.matchResources')),
    ...(actions ? actionErrors((spec['validationActions'] ?? []) as readonly string[], 'spec.validationActions') : []),
  ];
}

function paramRefErrors(ref: JsonObject | undefined, field: string): readonly FieldError[] {
  if (ref === undefined) return [];
  const [name, selector, action] = [stringAt(ref, 'name'), ref['selector'], stringAt(ref, 'parameterNotFoundAction')];
  const exclusive = 'name and selector are mutually exclusive';
  const errors: FieldError[] = name === '' ? [] : [...invalidAll(`${field}.name`, name, checkPathSegment(name))];
  if (name !== '' && selector !== undefined) errors.push(forbidden(`${field}.name`, exclusive));
  if (selector !== undefined) {
    errors.push(...validateLabelSelector(selector as never, `${field}.selector`));
    if (name !== '') errors.push(forbidden(`${field}.selector`, exclusive));
  }
  if (name === '' && selector === undefined) errors.push(required(field, 'one of name or selector must be specified'));
  return [...errors, ...oneOf(`${field}.parameterNotFoundAction`, action, ['Deny', 'Allow'])];
}

const validationActions = ['Audit', 'Deny', 'Warn'];

function actionErrors(list: readonly string[], field: string): readonly FieldError[] {
  const errors = list.flatMap((action, index): readonly FieldError[] => [
    ...(validationActions.includes(action)
      ? []
      : [notSupported(`${field}[${String(index)}]`, action, validationActions)]),
    ...(firstIndex(list, action) < index ? [duplicate(`${field}[${String(index)}]`, action)] : []),
  ]);
  if (list.includes('Deny') && list.includes('Warn'))
    errors.push(
      invalid(
        field,
        list,
        'must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)',
      ),
    );
  return list.length === 0 ? [...errors, required(field, 'at least one validation action is required')] : errors;
}
