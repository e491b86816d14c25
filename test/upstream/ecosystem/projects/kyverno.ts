import assert from 'node:assert/strict';
import { errorMessage } from '../../../../pkg/base/errors.ts';
import { eventually, step } from '../cluster.ts';
import { defineProject } from '../project.ts';

const policies = `
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: require-team}
spec:
  validationActions: [Deny]
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: default}}
    resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]
  validations:
    - expression: object.metadata.?labels.team.hasValue()
      message: A pod needs a team.
---
apiVersion: policies.kyverno.io/v1
kind: MutatingPolicy
metadata: {name: add-tier}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: 'Object{metadata: Object.metadata{labels: {"tier": "web"}}}'
---
apiVersion: policies.kyverno.io/v1
kind: GeneratingPolicy
metadata: {name: add-settings}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [namespaces]}]
  generate:
    - expression: >-
        generator.apply(object.metadata.name, [{
          "apiVersion": dyn("v1"),
          "kind": dyn("ConfigMap"),
          "metadata": dyn({"name": "settings"})
        }])
`;

const pod = (name: string, labels: string): string => `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, labels: {${labels}}}
spec:
  containers: [{name: app, image: 'busybox:1.37', command: [sleep, '86400']}]
`;

export const kyverno = defineProject({
  name: 'kyverno',
  version: '1.19.0',
  manifests: { 'kyverno.tgz': 'https://kyverno.github.io/kyverno/kyverno-3.9.0.tgz' },
  createFlags: ['--workers=0'],
  async scenario(cluster, files) {
    step('Install Kyverno');
    await cluster.apply(pod('existing', ''));
    await cluster.helm('install', 'kyverno', files['kyverno.tgz'], '--namespace=kyverno', '--create-namespace');
    await cluster.rolledOut('kyverno');
    await eventually('the webhook to accept the policies', () => cluster.apply(policies));

    // Kyverno registers a policy's webhook some time after it has accepted the policy.
    step('Reject a pod');
    await eventually('the ValidatingPolicy to reject a pod', async () => {
      const output = await cluster.apply(pod('invalid', ''), '--dry-run=server').catch(errorMessage);
      return output.includes('A pod needs a team.');
    });

    step('Mutate a pod');
    await eventually('the MutatingPolicy to add a label', async () => {
      const output = await cluster.apply(pod('valid', 'team: a'), '--dry-run=server', '--output=yaml');
      return output.includes('tier: web');
    });
    await cluster.apply(pod('valid', 'team: a'));
    assert.deepEqual(JSON.parse(await cluster.field('default', 'pod/valid', '.metadata.labels')), {
      team: 'a',
      tier: 'web',
    });

    step('Generate a ConfigMap in a new namespace');
    await cluster.waitFor('default', 'jsonpath={.status.conditionStatus.ready}=true', 'generatingpolicy/add-settings');
    await cluster.kubectl('create', 'namespace', 'team-a');
    await cluster.waitFor('team-a', 'create', 'configmap/settings');

    step('Report a pod that is older than the policy');
    const report = `policyreport/${await cluster.field('default', 'pod/existing', '.metadata.uid')}`;
    await cluster.waitFor('default', 'create', report);
    await cluster.waitFor('default', 'jsonpath={.results[?(@.policy=="require-team")].result}=fail', report);
  },
});
