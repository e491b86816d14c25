import { defaultKubernetesVersion } from '../../../base/kubernetes-version.ts';
import type { ValidatingAdmissionPolicy } from '../../../generated/types/admissionregistration-v1.ts';
import { typeCheck } from './type-check.ts';

const deployments = { apiGroups: ['apps'], apiVersions: ['v1'], resources: ['deployments'] };

function warningsOf(
  expression: string,
  rules: readonly object[] = [deployments],
  more: object = {},
): readonly string[] {
  const policy = {
    metadata: { name: 'p' },
    spec: { matchConstraints: { resourceRules: rules }, validations: [{ expression }], ...more },
  } as unknown as ValidatingAdmissionPolicy;
  return typeCheck(policy, new Map(), defaultKubernetesVersion).map(
    ({ fieldRef, warning }) => `${fieldRef} ${warning}`,
  );
}

test('an undefined field is reported with the kind', () => {
  expect(warningsOf('object.replicas > 1')).toEqual([
    "spec.validations[0].expression apps/v1, Kind=Deployment: compilation failed: ERROR: <input>:1:7: undefined field 'replicas'\n | object.replicas > 1\n | ......^\n",
  ]);
  expect(
    warningsOf('variables.n > 1', [deployments], { variables: [{ name: 'n', expression: 'object.spec.paused' }] })[0],
  ).toContain("no matching overload for '_>_' applied to '(bool, int)'");
});

test.each([
  'object.spec.replicas > 1',
  "object.spec.template.spec.containers.all(c, c.resources.limits['cpu'] == '1')",
  'object.spec.strategy.rollingUpdate.maxSurge == 1',
  'oldObject == null || object.spec == oldObject.spec',
  "object.metadata.creationTimestamp < timestamp('2020-01-01T00:00:00Z')",
])('%s is right', (expression) => {
  expect(warningsOf(expression)).toEqual([]);
});

test('rules with wildcards are not type-checked', () => {
  expect(warningsOf('object.x', [{ ...deployments, apiGroups: ['*'] }])).toEqual([]);
});
