/** Warnings of upstream about objects other than the containers of a pod. */
import type { JsonObject } from '../../../base/json.ts';
import { keyPairErrors } from '../../../base/crypto/key-pair.ts';
import { featuresOfVersion } from '../../features/features-of-version.ts';
import { defaultFeatures } from '../../testing/default-features.ts';
import { behaviorsWith } from '../behaviors.ts';

const behaviorOf = behaviorsWith(keyPairErrors);

const warnings = (group: string, kind: string, object: JsonObject, features = defaultFeatures): readonly string[] =>
  behaviorOf(group, 'v1', kind, features)?.warnings?.(object) ?? [];
const ofPod = (spec: JsonObject): readonly string[] =>
  warnings('', 'Pod', { metadata: { name: 'p' }, spec: { containers: [], ...spec } });

test('volume files with overlapping paths, and their sources', () => {
  const items = (...paths: readonly string[]): JsonObject => ({
    name: 'm',
    items: paths.map((path) => ({ key: 'k', path })),
  });
  expect(
    ofPod({
      volumes: [
        { name: 'v', configMap: items('a', 'a/b', 'ab', 'a/') },
        { name: 'w', projected: { sources: [{ configMap: items('t') }, { serviceAccountToken: { path: 't/x' } }] } },
      ],
    }),
  ).toEqual([
    'volume "v" (ConfigMap "m"): overlapping paths: "a/b" with "a"',
    'volume "v" (ConfigMap "m"): overlapping paths: "a" with "a"',
    'volume "v" (ConfigMap "m"): overlapping paths: "a" with "a/b"',
    'volume "w" (Projected): overlapping paths: "t/x" (ServiceAccountToken) with "t" (ConfigMap "m")',
  ]);
  // Slashes in the middle cost no more than other characters.
  expect(ofPod({ volumes: [{ name: 'v', configMap: items(`a${'/'.repeat(300_000)}b`) }] })).toEqual([]);
});

test('invalid node labels in preferred affinity are only a warning', () => {
  const preference = { matchExpressions: [{ key: 'a', operator: 'In', values: ['ok', '-'] }] };
  expect(
    ofPod({
      affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference }] } },
    }),
  ).toEqual([
    expect.stringMatching(
      /^spec\.affinity\.nodeAffinity\.preferredDuringSchedulingIgnoredDuringExecution\[0\]\.preference\.matchExpressions\[0\]\.values\[1\]: - is invalid, a valid label must be /,
    ),
  ]);
});

test('fractional bytes in the claims of a StatefulSet', () => {
  const claim = { metadata: { name: 'c' }, spec: { resources: { requests: { storage: '1500m' } } } };
  expect(
    warnings('apps', 'StatefulSet', { metadata: { name: 's' }, spec: { template: {}, volumeClaimTemplates: [claim] } }),
  ).toEqual([
    'spec.volumeClaimTemplates[0].resources.requests[storage]: fractional byte value "1500m" is invalid, must be an integer',
  ]);
});

test('a TLS secret without a certificate', () => {
  expect(warnings('', 'Secret', { type: 'kubernetes.io/tls', data: { 'tls.crt': '', 'tls.key': '' } })).toHaveLength(1);
});

describe('warnings on update', () => {
  const template = (grace: number): JsonObject => ({
    metadata: {},
    spec: { containers: [], terminationGracePeriodSeconds: grace },
  });
  const advice =
    'spec.template.spec.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1';
  const claim = { metadata: { name: 'c' }, spec: { resources: { requests: { storage: '1500m' } } } };
  const of = (generation: number, spec: JsonObject): JsonObject => ({ metadata: { name: 'a.b', generation }, spec });
  const onUpdate = (group: string, kind: string, next: JsonObject, old: JsonObject): readonly string[] =>
    behaviorOf(group, 'v1', kind, defaultFeatures)?.warnings?.(next, old) ?? [];

  test.each([
    [
      'a ReplicationController not of its old template',
      '',
      'ReplicationController',
      of(2, { template: template(1) }),
      of(1, { template: template(-1) }),
      [],
    ],
    [
      'a ReplicationController of its new one',
      '',
      'ReplicationController',
      of(2, { template: template(-1) }),
      of(1, { template: template(1) }),
      [advice],
    ],
    [
      'a DaemonSet of its template when that changes',
      'apps',
      'DaemonSet',
      of(2, { template: template(-1) }),
      of(1, { template: template(1) }),
      [advice],
    ],
    [
      'a DaemonSet of nothing when something else does',
      'apps',
      'DaemonSet',
      of(2, { minReadySeconds: 1, template: template(-1) }),
      of(1, { template: template(-1) }),
      [],
    ],
    [
      'a StatefulSet of its claims and its history, changed or not',
      'apps',
      'StatefulSet',
      of(1, { template: template(-1), revisionHistoryLimit: -1, volumeClaimTemplates: [claim] }),
      of(1, {}),
      [
        'spec.volumeClaimTemplates[0].Spec.resources.requests[storage]: fractional byte value "1500m" is invalid, must be an integer',
        'spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended',
      ],
    ],
    [
      'a PodTemplate of nothing when it stays',
      '',
      'PodTemplate',
      { ...of(1, {}), template: template(-1) },
      of(1, {}),
      [],
    ],
    [
      'an EndpointSlice not of its type',
      'discovery.k8s.io',
      'EndpointSlice',
      { metadata: {}, addressType: 'FQDN' },
      { metadata: {}, addressType: 'FQDN' },
      [],
    ],
  ] as const)('%s', (_, group, kind, next, old, expected) => {
    expect(onUpdate(group, kind, next, old)).toEqual(expected);
  });
});

test('names that are not DNS labels cause a warning for workloads other than a StatefulSet', () => {
  const named = { metadata: { name: 'a.b' }, spec: { template: {} } };
  expect(
    ['ReplicaSet', 'Deployment', 'StatefulSet', 'DaemonSet'].map((kind) => warnings('apps', kind, named).length),
  ).toEqual([1, 1, 0, 0]);
});

test('AppArmor annotations alongside the profile of the pod', () => {
  const template = (annotation: string): JsonObject => ({
    metadata: { annotations: { 'container.apparmor.security.beta.kubernetes.io/c': annotation } },
    spec: { containers: [{ name: 'c' }], securityContext: { appArmorProfile: { type: 'RuntimeDefault' } } },
  });
  expect(
    ['runtime/default', 'unconfined'].map((annotation) =>
      warnings('apps', 'Deployment', { metadata: { name: 'd' }, spec: { template: template(annotation) } }),
    ),
  ).toEqual([
    [],
    [
      'spec.template.metadata.annotations[container.apparmor.security.beta.kubernetes.io/c]: deprecated since v1.30; use the "appArmorProfile" field instead',
    ],
  ]);
});

test('device driver names in upper case', () => {
  expect(warnings('resource.k8s.io', 'ResourceSlice', { metadata: {}, spec: { driver: 'Foo.com' } })).toEqual([
    'spec.driver: driver names should be lowercase; "Foo.com" contains uppercase characters',
  ]);
});

test('name suffixes that are reserved for static configuration', () => {
  const kinds = [
    'ValidatingWebhookConfiguration',
    'MutatingWebhookConfiguration',
    'ValidatingAdmissionPolicy',
    'ValidatingAdmissionPolicyBinding',
    'MutatingAdmissionPolicy',
    'MutatingAdmissionPolicyBinding',
  ];
  const of = (name: string): readonly (readonly string[])[] =>
    kinds.map((kind) =>
      warnings('admissionregistration.k8s.io', kind, { metadata: { name }, spec: {} }, featuresOfVersion('1.36')),
    );
  expect(of('a.static.k8s.io')).toEqual(
    kinds.map(() => [
      'metadata.name: names ending with ".static.k8s.io" are reserved for static manifest-based configurations and cannot be managed via the API',
    ]),
  );
  expect(of('a.k8s.io').flat()).toEqual([]);
});
