import { dateOf, dayMs, invalidSinceLabel, trackingConfigMap } from '../../../api/legacy-tokens.ts';
import {
  certificateSigningRequests,
  clusterRoles,
  configMaps,
  namespaces,
  nodes,
  secrets,
  serviceAccounts,
  validatingAdmissionPolicies,
} from '../../../client/resources.ts';
import { createSigningRequest } from '../../../base/pki/signing-requests.ts';
import { signers } from '../../csr/recognize.ts';
import type { ControllerTrial } from './controller-trial.ts';
import { change, create, inOrder, mark, remove, type Step } from '../../../client/testing/idempotence/steps.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const active = { status: { phase: 'Active' } };
const namespace = create(namespaces, 'default', active);
const tokenSecret = (account: string, more: object = {}): object => ({
  type: 'kubernetes.io/service-account-token',
  metadata: { annotations: { 'kubernetes.io/service-account.name': account }, ...more },
});
const startMs = Date.UTC(2030, 0, 9);
const oldToken = (labels: object): object =>
  tokenSecret('robot', { creationTimestamp: '2029-01-01T00:00:00Z', labels });
const bootstrapToken = (id: string, expiration: string): Step =>
  create(secrets, `bootstrap-token-${id}`, {
    metadata: { namespace: 'kube-system' },
    type: 'bootstrap.kubernetes.io/token',
    data: {
      'token-id': base64(id),
      'token-secret': base64('0123456789abcdef'),
      expiration: base64(expiration),
      'usage-bootstrap-signing': base64('true'),
    },
  });
const part = (name: string, verb: string): Step =>
  create(clusterRoles, name, {
    metadata: { labels: { 'example.com/part-of': 'all' } },
    rules: [{ apiGroups: [''], resources: ['pods'], verbs: [verb] }],
  });

const csrPem = createSigningRequest({
  commonName: 'system:node:w1',
  organizations: ['system:nodes'],
  ipAddresses: ['192.0.2.7'],
}).then((made) => made.csrPem);
const servingRequest = async (): Promise<object> => ({
  request: base64(await csrPem),
  signerName: signers.kubeletServing,
  usages: ['digital signature', 'server auth'],
  username: 'system:node:w1',
  groups: ['system:nodes'],
});

export const accountTrials: Readonly<Record<string, ControllerTrial>> = {
  'serviceaccount-controller': {
    start: namespace,
    then: { 'the account is deleted': remove(serviceAccounts, 'default') },
    keeps: { marks: mark(namespaces, serviceAccounts) },
  },
  'serviceaccount-token-controller': {
    start: inOrder(create(serviceAccounts, 'robot'), create(secrets, 'robot-token', tokenSecret('robot'))),
    then: {
      'the account is deleted': remove(serviceAccounts, 'robot'),
      'the account is recreated': inOrder(remove(serviceAccounts, 'robot'), create(serviceAccounts, 'robot')),
    },
    keeps: {
      marks: mark(serviceAccounts, secrets),
      'more data': change(secrets, 'robot-token', { data: { mine: base64('mine') } }),
    },
  },
  'legacy-serviceaccount-token-cleaner-controller': {
    start: inOrder(
      create(configMaps, trackingConfigMap, { metadata: { namespace: 'kube-system' }, data: { since: '2029-01-01' } }),
      create(serviceAccounts, 'robot', { secrets: [{ name: 'old' }, { name: 'marked' }] }),
      create(secrets, 'old', oldToken({})),
      create(secrets, 'marked', oldToken({ [invalidSinceLabel]: dateOf(startMs - 40 * dayMs) })),
    ),
    // The cleaner runs once a day.
    seconds: 90_000,
    keeps: { marks: mark(secrets, serviceAccounts) },
  },
  'root-ca-certificate-publisher-controller': {
    start: namespace,
    then: {
      'a user changes it': change(configMaps, 'kube-root-ca.crt', { data: { 'ca.crt': 'another' } }),
      'a user deletes it': remove(configMaps, 'kube-root-ca.crt'),
    },
    keeps: { marks: mark(namespaces, configMaps) },
  },
  'certificatesigningrequest-approving-controller': {
    start: async (cluster) => {
      create(nodes, 'w1', { status: {} })(cluster);
      create(certificateSigningRequests, 'serving', { spec: await servingRequest(), status: {} })(cluster);
    },
    then: {
      'its node reports its addresses': change(nodes, 'w1', {
        status: { addresses: [{ type: 'InternalIP', address: '192.0.2.7' }] },
      }),
    },
    keeps: { marks: mark(nodes, certificateSigningRequests) },
  },
  'certificatesigningrequest-signing-controller': {
    start: async (cluster) => {
      const status = { conditions: [{ type: 'Approved', status: 'True' }] };
      create(certificateSigningRequests, 'serving', { spec: await servingRequest(), status })(cluster);
    },
    keeps: { marks: mark(certificateSigningRequests) },
  },
  'certificatesigningrequest-cleaner-controller': {
    start: inOrder(
      create(certificateSigningRequests, 'old', { metadata: { creationTimestamp: '2030-01-01T00:00:00Z' }, spec: {} }),
      create(certificateSigningRequests, 'new', { spec: {} }),
    ),
    keeps: { marks: mark(certificateSigningRequests) },
  },
  'clusterrole-aggregation-controller': {
    start: inOrder(
      create(clusterRoles, 'all', {
        aggregationRule: { clusterRoleSelectors: [{ matchLabels: { 'example.com/part-of': 'all' } }] },
      }),
      part('reader', 'get'),
    ),
    then: { 'a matching role is added': part('writer', 'update') },
    keeps: { marks: mark(clusterRoles) },
  },
  'validatingadmissionpolicy-status-controller': {
    start: create(validatingAdmissionPolicies, 'few', {
      spec: {
        matchConstraints: {
          resourceRules: [
            { apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['deployments'] },
          ],
        },
        validations: [{ expression: 'object.replicas > 1' }],
      },
    }),
    then: {
      'it is corrected': change(validatingAdmissionPolicies, 'few', {
        spec: { validations: [{ expression: 'object.spec.replicas > 1' }] },
      }),
    },
    keeps: { marks: mark(validatingAdmissionPolicies) },
  },
  'bootstrap-signer-controller': {
    start: inOrder(
      create(configMaps, 'cluster-info', { metadata: { namespace: 'kube-public' }, data: { kubeconfig: 'text' } }),
      bootstrapToken('aaaaaa', '2031-01-01T00:00:00Z'),
    ),
    then: { 'a token is added': bootstrapToken('bbbbbb', '2031-01-01T00:00:00Z') },
    keeps: { marks: mark(configMaps, secrets) },
  },
  'token-cleaner-controller': {
    start: inOrder(bootstrapToken('aaaaaa', '2030-01-09T12:00:10Z'), bootstrapToken('bbbbbb', '2031-01-01T00:00:00Z')),
    keeps: { marks: mark(secrets) },
  },
};
