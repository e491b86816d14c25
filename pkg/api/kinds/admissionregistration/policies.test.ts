import type { JsonObject } from '../../../base/json.ts';
import { defaultFeatures } from '../../testing/default-features.ts';
import {
  mutatingAdmissionPolicy,
  mutatingAdmissionPolicyBinding,
  validatingAdmissionPolicy,
  validatingAdmissionPolicyBinding,
} from './policies.ts';
import { validatingWebhookConfiguration } from './webhooks.ts';
import type { KindBehavior } from '../../behavior.ts';
import { Features } from '../../features/features.ts';

const rule = { operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] };

/** Returns "field: message" for every error. */
function wrong(kind: KindBehavior, spec: JsonObject, name = 'p'): readonly string[] {
  const object = { metadata: { name }, spec };
  return (kind.validate?.(kind.defaults?.(object) ?? object) ?? []).map(({ field, message }) => `${field}: ${message}`);
}

const validating = (spec: JsonObject, name?: string): readonly string[] =>
  wrong(
    validatingAdmissionPolicy(defaultFeatures),
    { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: 'true' }], ...spec },
    name,
  );
const mutating = (...mutations: readonly JsonObject[]): readonly string[] =>
  wrong(mutatingAdmissionPolicy(defaultFeatures), {
    matchConstraints: { resourceRules: [rule] },
    reinvocationPolicy: 'Never',
    mutations,
  });

describe('validating policies', () => {
  test('expressions compile with the variables of their own scope', () => {
    expect(validating({ validations: [{ expression: 'params.x == 1' }] })[0]).toMatch(
      /^spec\.validations\[0\]\.expression: Invalid value: "params\.x == 1": compilation failed: ERROR: <input>:1:1: undeclared reference to 'params'/,
    );
    expect(
      validating({
        paramKind: { apiVersion: 'v1', kind: 'ConfigMap' },
        validations: [{ expression: 'params.x == 1' }],
      }),
    ).toEqual([]);
    expect(
      validating({
        validations: [
          { expression: 'true', messageExpression: "string(authorizer.path('/x').check('get').allowed())" },
        ],
      })[0],
    ).toContain("undeclared reference to 'authorizer'");
    expect(
      validating({
        variables: [
          { name: 'a', expression: '1' },
          { name: 'b', expression: 'variables.a + 1' },
        ],
        validations: [{ expression: 'variables.b == 2' }, { expression: 'variables.c' }],
      })[0],
    ).toContain("undefined field 'c'");
    expect(
      validating({
        variables: [
          { name: 'a', expression: 'variables.b' },
          { name: 'b', expression: '1' },
        ],
      })[0],
    ).toContain("undefined field 'b'");
    expect(validating({ matchConditions: [{ name: 'm', expression: 'variables.a' }] })[0]).toContain(
      "undeclared reference to 'variables'",
    );
    expect(validating({ validations: [{ expression: 'request.userInfo.nope == 1' }] })[0]).toContain(
      "undefined field 'nope'",
    );
  });

  test('names, messages and numbers are checked', () => {
    expect(
      validating({
        variables: [
          { name: 'namespace', expression: '1' },
          { name: '', expression: ' ' },
        ],
      }),
    ).toEqual([
      'spec.variables[0].name: Invalid value: "namespace": must be a valid CEL identifier',
      'spec.variables[1].name: Required value: name is not specified',
      'spec.variables[1].expression: Required value: expression is not specified',
    ]);
    expect(validating({ validations: [{ expression: 'true', message: ' ', messageExpression: ' ' }] })).toEqual([
      'spec.validations[0].messageExpression: Invalid value: " ": must be non-empty if specified',
      'spec.validations[0].message: Invalid value: " ": must be non-empty if specified',
    ]);
    expect(
      validating({
        auditAnnotations: [
          { key: 'k', valueExpression: "'a'" },
          { key: 'k', valueExpression: 'null' },
        ],
      }),
    ).toEqual(['spec.auditAnnotations[1].key: Duplicate value: "k"']);
    expect(validating({ auditAnnotations: [{ key: 'k', valueExpression: "'a'" }] }, '')).toEqual([
      'spec.auditAnnotations[0].key: Invalid value: "k": requires metadata.name be non-empty',
    ]);
    expect(
      validating({
        matchConditions: Array.from({ length: 65 }, (_, index) => ({ name: `c${String(index)}`, expression: 'true' })),
      }),
    ).toEqual(['spec.matchConditions: Too many: 65: must have at most 64 items']);
    expect(validating({ paramKind: { apiVersion: 'a/b/c', kind: 'Kind_' } })).toEqual([
      'spec.paramKind.apiVersion: Invalid value: "a/b/c": unexpected GroupVersion string: a/b/c',
      expect.stringContaining(
        'spec.paramKind.kind: Invalid value: "Kind_": may have mixed case, but should otherwise match: ',
      ),
    ]);
    expect(validating({ failurePolicy: '', matchConstraints: { resourceRules: [rule], matchPolicy: '' } })).toEqual([
      'spec.failurePolicy: Unsupported value: "": supported values: "Fail", "Ignore"',
      'spec.matchConstraints.matchPolicy: Unsupported value: "": supported values: "Equivalent", "Exact"',
    ]);
    expect(
      validating({
        auditAnnotations: Array.from({ length: 21 }, (_, index) => ({
          key: `k${String(index)}`,
          valueExpression: 'null',
        })),
      }),
    ).toEqual([
      expect.stringMatching(
        /^spec\.auditAnnotations: Invalid value: \[\{"Key":"k0","ValueExpression":"null"\},.*: must not have more than 20 auditAnnotations$/,
      ),
    ]);
    expect(
      validating({
        matchConstraints: { resourceRules: [{ ...rule, resourceNames: ['a', 'a', '..'] }], matchPolicy: 'Bogus' },
      }),
    ).toEqual([
      'spec.matchConstraints.matchPolicy: Unsupported value: "Bogus": supported values: "Equivalent", "Exact"',
      'spec.matchConstraints.resourceRules[0].resourceNames[1]: Duplicate value: "a"',
      'spec.matchConstraints.resourceRules[0].resourceNames[2]: Invalid value: "..": may not be \'..\'',
    ]);
  });
});

test('mutations must return the type that their patch type requires', () => {
  expect(
    mutating(
      { patchType: 'ApplyConfiguration', applyConfiguration: { expression: 'Object{spec: Object.spec{replicas: 1}}' } },
      {
        patchType: 'JSONPatch',
        jsonPatch: { expression: "[JSONPatch{op: 'remove', path: '/a/' + jsonpatch.escapeKey('b/c')}]" },
      },
    ),
  ).toEqual([]);
  expect(
    mutating(
      { patchType: '' },
      { patchType: 'Bogus' },
      { patchType: 'JSONPatch', applyConfiguration: { expression: 'x' } },
      { patchType: 'ApplyConfiguration', applyConfiguration: { expression: "{'a': 'b'}" } },
      { patchType: 'ApplyConfiguration', applyConfiguration: {} },
    ),
  ).toEqual([
    'spec.mutations[0].patchType: Required value',
    'spec.mutations[1].patchType: Unsupported value: "Bogus": supported values: "ApplyConfiguration", "JSONPatch"',
    'spec.mutations[2].jsonPatch: Required value: must be specified when patchType is JSONPatch',
    'spec.mutations[2].applyConfiguration: Invalid value: "{applyConfiguration}": must not be specified when patchType is JSONPatch',
    "spec.mutations[3].applyConfiguration.expression: Invalid value: \"{'a': 'b'}\": must evaluate to Object but got map(string, string)",
    'spec.mutations[4].applyConfiguration.expression: Required value',
  ]);
  expect(
    mutating({
      patchType: 'ApplyConfiguration',
      applyConfiguration: { expression: 'Object{metadata: variables.y}' },
    })[0],
  ).toContain("undefined field 'y'");
  expect(wrong(mutatingAdmissionPolicy(defaultFeatures), { matchConstraints: { resourceRules: [rule] } })).toEqual([
    'spec.mutations: Required value: mutations must contain at least one item',
    'spec.reinvocationPolicy: Required value',
  ]);
});

test('mutating policies cannot match DELETE', () => {
  const resourceRules = [{ ...rule, operations: ['CREATE', 'DELETE'] }];
  expect(
    wrong(mutatingAdmissionPolicy(defaultFeatures), {
      matchConstraints: { resourceRules },
      matchConditions: [{ name: '', expression: 'true' }],
      reinvocationPolicy: 'Never',
      mutations: [],
    }),
  ).toEqual([
    'spec.matchConstraints.resourceRules.operations: Unsupported value: "DELETE": supported values: "*", "CONNECT", "CREATE", "UPDATE"',
    'spec.matchConditions[0].name: Required value',
    'spec.mutations: Required value: mutations must contain at least one item',
  ]);
});

test('bindings', () => {
  expect(
    wrong(validatingAdmissionPolicyBinding(defaultFeatures), {
      policyName: 'p',
      validationActions: ['Audit', 'Audit'],
    }),
  ).toEqual(['spec.validationActions[1]: Duplicate value: "Audit"']);
  expect(
    wrong(mutatingAdmissionPolicyBinding(defaultFeatures), {
      policyName: 'Bad_',
      paramRef: { name: 'a/b', parameterNotFoundAction: 'Maybe' },
    }),
  ).toEqual([
    expect.stringContaining('spec.policyName: Invalid value: "Bad_": a lowercase RFC 1123 subdomain'),
    'spec.paramRef.name: Invalid value: "a/b": may not contain \'/\'',
    'spec.paramRef.parameterNotFoundAction: Unsupported value: "Maybe": supported values: "Deny", "Allow"',
  ]);
});

test('rules reject values that a wildcard already covers', () => {
  const errors = (resources: readonly string[]): readonly string[] =>
    (
      validatingWebhookConfiguration(defaultFeatures).validate?.({
        webhooks: [
          {
            name: 'a.b.c',
            clientConfig: { url: 'https://x' },
            sideEffects: 'None',
            admissionReviewVersions: ['v1'],
            rules: [{ ...rule, resources }],
          },
        ],
      }) ?? []
    ).map(({ field, message }) => `${field.replace('webhooks[0].rules[0].', '')}: ${message}`);
  expect(errors(['pods/*', 'pods/exec', '*/scale', 'x/scale'])).toEqual([
    'resources[1]: Invalid value: "pods/exec": if \'pods/*\' is present, must not specify pods/exec',
    'resources[3]: Invalid value: "x/scale": if \'*/scale\' is present, must not specify x/scale',
  ]);
  expect(errors(['*', 'pods'])).toEqual([
    'resources: Invalid value: ["*","pods"]: if \'*\' is present, must not specify other resources without subresources',
  ]);
  expect(errors(['*', 'pods/exec'])).toEqual([]);
});

test('a webhook has either an https URL or a Service', () => {
  const errors = (clientConfig: JsonObject): readonly string[] =>
    (
      validatingWebhookConfiguration(defaultFeatures).validate?.({
        webhooks: [{ name: 'a.b.c', clientConfig, sideEffects: 'None', admissionReviewVersions: ['v1'] }],
      }) ?? []
    ).map(({ field, message }) => `${field.replace('webhooks[0].clientConfig.', '')}: ${message}`);
  const at = (url: string): readonly string[] =>
    errors({ url }).map((text) => text.replace('; desired format: https://host[/path]', ''));
  const missing = [
    'url: Invalid value: "": \'https\' is the only allowed URL scheme',
    'url: Invalid value: "": host must be specified',
  ];
  expect([at('https://x:8443/y'), at('example/x'), at('')]).toEqual([[], missing, missing]);
  expect(at('127.0.0.1:1')).toEqual([
    'url: Required value: url must be a valid URL: parse "127.0.0.1:1": first path segment in URL cannot contain colon',
  ]);
  expect(at('https://@x?#f')).toEqual([
    'url: Invalid value: "": user information is not permitted in the URL',
    'url: Invalid value: "f": fragments are not permitted in the URL',
  ]);
  expect(errors({ service: {} })).toEqual(['service.name: Required value', 'service.namespace: Required value']);
  expect(errors({ service: { name: 's' } })).toEqual(['service.name: Required value']);
  expect(errors({ service: { name: 's', namespace: 'n', path: 'a//B' } })).toEqual([
    'service.path: Invalid value: "a//B": must start with a \'/\'',
    'service.path: Invalid value: "a//B": segment[0] may not be empty',
    'service.path: Invalid value: "a//B": segment[1] may not be empty',
    expect.stringContaining('segment[2]: a lowercase RFC 1123 subdomain'),
  ]);
});

test('errors of match conditions come before those of admissionReviewVersions', () => {
  const errors =
    validatingWebhookConfiguration(defaultFeatures).validate?.({
      webhooks: [{ name: 'a.b.c', clientConfig: {}, sideEffects: 'None', matchConditions: [{ name: 'm' }] }],
    }) ?? [];
  expect(errors.map(({ field }) => field.replace('webhooks[0].', ''))).toEqual([
    'clientConfig',
    'matchConditions[0].expression',
    'admissionReviewVersions',
  ]);
});

test.each([
  ['1.36', undefined, [false, false]],
  ['1.37', undefined, [false, true]],
  ['1.37', '1.37', [true, true]],
] as const)('includes() in %s with the minimum version %s: new and stored are valid: %j', (version, min, expected) => {
  const { validate, validateUpdate } = validatingAdmissionPolicy(new Features(version, {}, min));
  const expression = "object.a.includes('b')";
  const object = {
    metadata: { name: 'a' },
    spec: { validations: [{ expression }], variables: [{ name: 'a', expression }] },
  };
  const compiles = (errors: readonly { readonly message: string }[] = []): boolean =>
    !errors.some(({ message }) => message.includes("undeclared reference to 'includes'"));
  expect([compiles(validate?.(object)), compiles(validateUpdate?.(object, object))]).toEqual(expected);
});
