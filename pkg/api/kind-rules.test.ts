/** Per-kind rules, as recorded from a real server. */
import type { JsonObject } from '../base/json.ts';
import { featuresOfVersion } from './features/features-of-version.ts';
import { behaviorOf } from './kinds/behaviors.ts';
import { defaultPullPolicy } from './kinds/core/pod-defaults.ts';
import { validateObjectMeta } from './meta/validate.ts';
import { validateApproval } from './kinds/certificates/certificate-signing-request.ts';
import { defaultFeatures } from './testing/default-features.ts';

const rules = (
  group: string,
  version: string,
  kind: string,
  features = defaultFeatures,
): NonNullable<ReturnType<typeof behaviorOf>> => behaviorOf(group, version, kind, features) ?? {};
const fields = (errors: readonly { readonly field: string }[] | undefined): readonly string[] =>
  (errors ?? []).map(({ field }) => field);

test('a CSR keeps its decision; a certificate is PEM and is set through /status', () => {
  const csr = rules('certificates.k8s.io', 'v1', 'CertificateSigningRequest');
  const approved = { type: 'Approved', status: 'True' };
  const request = (status: JsonObject): JsonObject => ({ metadata: { name: 'r' }, spec: {}, status });
  const messages = (errors: readonly { readonly message: string }[] | undefined): readonly string[] =>
    (errors ?? []).map(({ message }) => message);
  const old = request({ conditions: [approved] });
  expect(messages(validateApproval(request({}), old))).toEqual([
    'Forbidden: updates may not remove a condition of type "Approved"',
  ]);
  expect(messages(csr.validateStatusUpdate?.(old, request({})))).toEqual([
    'Forbidden: updates may not add a condition of type "Approved"',
  ]);
  expect(messages(csr.validateStatusUpdate?.(request({ conditions: [approved], certificate: 'eA==' }), old))).toEqual([
    'Invalid value: "<certificate data>": must contain at least one CERTIFICATE PEM block',
  ]);
  const through = (status: JsonObject): JsonObject => csr.prepareForStatusUpdate?.(request(status), old) ?? {};
  expect(through({ certificate: 'eA==', conditions: [{ ...approved, reason: 'Other' }] })['status']).toEqual({
    certificate: 'eA==',
    conditions: [approved],
  });
  expect(messages(csr.validateStatusUpdate?.(through({}), old))).toEqual([
    'Forbidden: updates may not remove a condition of type "Approved"',
  ]);
});

test('a write of /status does not change the metadata of some kinds', () => {
  const written = (group: string, kind: string): unknown =>
    (
      rules(group, 'v1', kind).prepareForStatusUpdate?.(
        { metadata: { labels: { a: 'new' } }, status: { conditions: [] } },
        { metadata: { labels: { a: 'old' } } },
      )['metadata'] as JsonObject
    )['labels'];
  for (const [group, kind] of [
    ['flowcontrol.apiserver.k8s.io', 'FlowSchema'],
    ['admissionregistration.k8s.io', 'ValidatingAdmissionPolicy'],
    ['networking.k8s.io', 'ServiceCIDR'],
    ['resource.k8s.io', 'ResourceClaim'],
  ] as const) {
    expect([kind, written(group, kind)]).toEqual([kind, { a: 'old' }]);
  }
  expect(written('networking.k8s.io', 'Ingress')).toEqual({ a: 'new' });
});

test('warnings of the type checker in the status of a policy need a field and a message', () => {
  const status = {
    typeChecking: { expressionWarnings: [{ fieldRef: ' ', warning: '' }] },
    conditions: [{ type: 'A', status: 'Maybe', reason: 'R', lastTransitionTime: '2026-01-01T00:00:00Z' }],
  };
  expect(
    fields(
      rules('admissionregistration.k8s.io', 'v1', 'ValidatingAdmissionPolicy').validateStatusUpdate?.(
        { metadata: {}, status },
        {},
      ),
    ),
  ).toEqual([
    'status.typeChecking.expressionWarnings[0].warning',
    'status.typeChecking.expressionWarnings[0].fieldRef',
    'status.conditions[0].status',
  ]);
  const warned = (fieldRef: string): unknown =>
    rules('admissionregistration.k8s.io', 'v1', 'ValidatingAdmissionPolicy')
      .validateStatusUpdate?.({ status: { typeChecking: { expressionWarnings: [{ fieldRef, warning: 'w' }] } } }, {})
      .map(({ message }) => message);
  expect([warned('spec.validations[0].expression'), warned('spec.validations[0')]).toEqual([
    [],
    ['Invalid value: "spec.validations[0": invalid JSONPath: unterminated array'],
  ]);
});

test('an update of a Job is validated as a new Job and as a change', () => {
  const job = (selector: JsonObject | undefined): JsonObject => ({
    metadata: { uid: 'u' },
    status: {},
    spec: {
      suspend: true,
      ...(selector === undefined ? {} : { selector }),
      template: {
        metadata: {},
        spec: {
          restartPolicy: 'Never',
          containers: [{ name: 'c', image: 'i', imagePullPolicy: 'Always', terminationMessagePolicy: 'File' }],
          dnsPolicy: 'Default',
        },
      },
    },
  });
  const found = fields(rules('batch', 'v1', 'Job').validateUpdate?.(job(undefined), job({ matchLabels: { a: 'b' } })));
  expect(found).toEqual([
    'spec.selector',
    'spec.template.metadata.labels',
    'spec.selector',
    'spec.template.metadata.labels',
    'spec.selector',
  ]);
});

test('a Job that turns off manualSelector may lack the prefixed labels', () => {
  const job = (manualSelector: boolean, labels: JsonObject): JsonObject => ({
    metadata: { name: 'j', uid: 'u' },
    status: {},
    spec: {
      manualSelector,
      selector: { matchLabels: { 'job-name': 'j' } },
      template: {
        metadata: { labels },
        spec: {
          restartPolicy: 'Never',
          containers: [{ name: 'c', image: 'i', imagePullPolicy: 'Always', terminationMessagePolicy: 'File' }],
          dnsPolicy: 'Default',
        },
      },
    },
  });
  const found = (labels: JsonObject): readonly string[] =>
    fields(rules('batch', 'v1', 'Job').validateUpdate?.(job(false, labels), job(true, labels)));
  expect([found({ 'job-name': 'j', 'controller-uid': 'u' }), found({ 'job-name': 'j' })]).toEqual([
    [],
    ['spec.template.metadata.labels[controller-uid]'],
  ]);
});

test('the collision count never decreases; an absent count is less than zero', () => {
  const found = (status: JsonObject, old: JsonObject): readonly string[] =>
    fields(rules('apps', 'v1', 'StatefulSet').validateStatusUpdate?.({ status }, { status: old }));
  expect([found({}, {}), found({ collisionCount: 0 }, {}), found({}, { collisionCount: 0 })]).toEqual([
    [],
    [],
    ['status.collisionCount'],
  ]);
});

test('an autoscaler in the newest version has no annotations for older ones', () => {
  const kept = (annotations: JsonObject): unknown =>
    rules('autoscaling', 'v2', 'HorizontalPodAutoscaler').defaults?.({ metadata: { annotations } })['metadata'];
  expect([
    kept({ 'autoscaling.alpha.kubernetes.io/metrics': '[]', a: 'b' }),
    kept({ 'autoscaling.alpha.kubernetes.io/behavior': '' }),
  ]).toEqual([{ annotations: { a: 'b' } }, {}]);
});

test('a Job with explicit labels in its template gets the generated ones too', () => {
  const { defaults, prepareForCreate } = rules('batch', 'v1', 'Job');
  const labels = (own: JsonObject): unknown => {
    const object: JsonObject = {
      metadata: { name: 'j', uid: 'u', ...own },
      spec: { template: { metadata: { labels: { a: 'b' } }, spec: { containers: [] } } },
    };
    return (prepareForCreate?.(defaults?.(object) ?? object)['metadata'] as JsonObject)['labels'];
  };
  expect(labels({})).toMatchObject({ a: 'b', 'batch.kubernetes.io/controller-uid': 'u', 'job-name': 'j' });
  expect(labels({ labels: { c: 'd' } })).toEqual({ c: 'd' });
});

test('a namespace is Active until it is deleted', () => {
  const validate = rules('', 'v1', 'Namespace').validateStatusUpdate;
  expect(fields(validate?.({ metadata: {}, status: { phase: 'Bogus' } }, {}))).toEqual(['status.Phase']);
  expect(
    fields(
      validate?.({ metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' }, status: { phase: 'Terminating' } }, {}),
    ),
  ).toEqual([]);
  expect(rules('', 'v1', 'Namespace').defaults?.({ metadata: {}, status: {} })['status']).toEqual({ phase: 'Active' });
});

test('a namespace with a generated name gets its name as a label; a node status does not gain a config', () => {
  expect(rules('', 'v1', 'Namespace').prepareForCreate?.({ metadata: { name: 'a-x7' } })['metadata']).toEqual({
    name: 'a-x7',
    labels: { 'kubernetes.io/metadata.name': 'a-x7' },
  });
  const old: JsonObject = { metadata: {}, spec: {}, status: {} };
  expect(
    rules('', 'v1', 'Node').prepareForStatusUpdate?.(
      { ...old, status: { phase: 'Running', config: { assigned: {} } } },
      old,
    ),
  ).toEqual({ ...old, status: { phase: 'Running' } });
});

test('scopes of a quota apply only to pods, and are immutable', () => {
  const quota = (scopes?: readonly string[]): JsonObject => ({
    metadata: {},
    spec: { hard: { 'requests.storage': '1Gi' }, ...(scopes === undefined ? {} : { scopes }) },
  });
  const messages = (rules('', 'v1', 'ResourceQuota').validateUpdate?.(quota(['BestEffort']), quota()) ?? []).map(
    ({ message }) => message,
  );
  expect(messages).toEqual([
    'Invalid value: ["BestEffort"]: unsupported scope applied to resource',
    'Invalid value: ["BestEffort"]: field is immutable',
  ]);
});

test('an event of events.k8s.io/v1 is immutable; a core event is hardly validated', () => {
  const of = (changes: JsonObject): JsonObject => ({
    apiVersion: 'events.k8s.io/v1',
    kind: 'Event',
    metadata: { name: 'e', namespace: 'a' },
    eventTime: '2026-01-01T00:00:00.000000Z',
    reportingController: 'x.io/c',
    reportingInstance: 'c-1',
    action: 'Do',
    reason: 'R',
    type: 'Normal',
    regarding: { kind: 'Pod', name: 'p', namespace: 'b' },
    ...changes,
  });
  const { validate, validateUpdate } = rules('events.k8s.io', 'v1', 'Event');
  expect(validate?.(of({}))).toEqual([]);
  expect(fields(validate?.(of({ eventTime: null, type: '', series: { count: 1 } })))).toEqual([
    'involvedObject.namespace',
    'series.count',
    'series.lastObservedTime',
    'eventTime',
    'type',
  ]);
  // Limits are in bytes.
  expect(
    fields(
      validate?.(
        of({ note: 'é'.repeat(600), reason: 'é'.repeat(64), regarding: { kind: 'Pod', name: 'p', namespace: 'a' } }),
      ),
    ),
  ).toEqual(['message']);
  expect(
    (validateUpdate?.(of({ reason: 'S', regarding: { kind: 'Pod', name: 'q', namespace: 'b' } }), of({})) ?? []).map(
      ({ message }) => message,
    ),
  ).toEqual([
    'Invalid value: {"Kind":"Pod","Namespace":"b","Name":"q","UID":"","APIVersion":"","ResourceVersion":"","FieldPath":""}: field is immutable',
    'Invalid value: "S": field is immutable',
    'Invalid value: "S": field is immutable',
  ]);
  const old: JsonObject = {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: 'e', namespace: 'a' },
    involvedObject: { namespace: 'a' },
    series: { count: 1 },
  };
  expect([validate?.(old), validateUpdate?.({ ...old, reason: 'S' }, old)]).toEqual([[], []]);
});

test('the generation counts changes of metadata for some kinds, and no changes for others', () => {
  const generation = (group: string, kind: string, metadata: JsonObject, members: JsonObject = {}): unknown => {
    const next = { metadata: { generation: 3, ...metadata }, ...members };
    return (
      rules(group, 'v1', kind).prepareForUpdate?.(next, { metadata: { generation: 3 } })['metadata'] as JsonObject
    )['generation'];
  };
  const [labels, annotations] = [{ labels: { a: 'b' } }, { annotations: { a: 'b' } }];
  expect([labels, annotations].map((metadata) => generation('discovery.k8s.io', 'EndpointSlice', metadata))).toEqual([
    4, 3,
  ]);
  expect([labels, annotations].map((metadata) => generation('apps', 'Deployment', metadata))).toEqual([3, 4]);
  expect([labels, annotations].map((metadata) => generation('apps', 'ReplicaSet', metadata))).toEqual([3, 3]);
  expect(generation('scheduling.k8s.io', 'PriorityClass', {}, { description: 'new' })).toBe(3);
});

test('fields of disabled features are dropped from new objects', () => {
  expect(
    rules('coordination.k8s.io', 'v1', 'Lease').prepareForCreate?.({
      metadata: {},
      spec: { holderIdentity: 'x', strategy: 'S', preferredHolder: 'y' },
    }),
  ).toEqual({ metadata: {}, spec: { holderIdentity: 'x' } });
});

test('warnings', () => {
  expect(rules('', 'v1', 'Service').warnings?.({ spec: { type: 'ClusterIP', externalName: 'a.example.com' } })).toEqual(
    ['spec.externalName is ignored when spec.type is not "ExternalName"'],
  );
  expect(
    rules('', 'v1', 'Pod').warnings?.({ metadata: { name: 'p' }, spec: { topologySpreadConstraints: [{}] } }),
  ).toEqual(['spec.topologySpreadConstraints[0].labelSelector: a null labelSelector results in matching no pod']);
  expect(
    rules('apps', 'v1', 'DaemonSet').warnings?.({
      metadata: { name: 'a.b' },
      spec: { template: { spec: { containers: [] } } },
    }),
  ).toEqual([]);
});

test('images without a tag or with the tag latest are always pulled; invalid references are not', () => {
  expect(
    ['nginx', 'r.example.com:5000/a/b:latest', 'nginx:1.25', 'nginx@sha256:' + 'a'.repeat(64), 'UPPER', ''].map(
      defaultPullPolicy,
    ),
  ).toEqual(['Always', 'Always', 'IfNotPresent', 'IfNotPresent', 'IfNotPresent', 'IfNotPresent']);
});

test('the single podCIDR of a node becomes its podCIDRs', () => {
  expect(
    rules('', 'v1', 'Node').defaults?.({ spec: { podCIDR: '10.0.0.0/24', podCIDRs: ['10.1.0.0/24'] } })['spec'],
  ).toEqual({ podCIDR: '10.0.0.0/24', podCIDRs: ['10.0.0.0/24'] });
});

test('kinds of storage: mutable fields and warnings', () => {
  const storageClass = rules('storage.k8s.io', 'v1', 'StorageClass');
  const old = { provisioner: 'a', parameters: { x: '1' }, reclaimPolicy: 'Delete', volumeBindingMode: 'Immediate' };
  const changes =
    storageClass.validateUpdate?.({ provisioner: 'b', reclaimPolicy: 'Retain', volumeBindingMode: 'Immediate' }, old) ??
    [];
  expect(changes.map(({ field, message }) => `${field}: ${message}`)).toEqual([
    'parameters: Invalid value: null: field is immutable',
    'provisioner: Invalid value: "b": field is immutable',
    'reclaimPolicy: Invalid value: "Retain": field is immutable',
  ]);
  const driver = rules('storage.k8s.io', 'v1', 'CSIDriver');
  const withTokens: JsonObject = { metadata: {}, spec: { attachRequired: true, tokenRequests: [{ audience: '' }] } };
  expect(driver.warnings?.(withTokens)).toHaveLength(1);
  expect(driver.warnings?.(withTokens, withTokens)).toEqual([]);
  expect(driver.prepareForUpdate?.(withTokens, { metadata: {}, spec: {} })['metadata']).toEqual({ generation: 1 });
  const volume = rules('', 'v1', 'PersistentVolume');
  const bound = (key: string): JsonObject => ({
    metadata: {},
    spec: {
      capacity: { storage: '1' },
      accessModes: ['ReadWriteOnce'],
      hostPath: { path: '/x' },
      nodeAffinity: {
        required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: ['a'] }] }] },
      },
    },
  });
  expect(volume.warnings?.(bound('beta.kubernetes.io/os'))).toEqual([
    'spec.nodeAffinity.required.nodeSelectorTerms[0].matchExpressions[0].key: beta.kubernetes.io/os is deprecated since v1.14; use "kubernetes.io/os" instead',
  ]);
  expect(fields(volume.validateUpdate?.(bound('kubernetes.io/os'), bound('beta.kubernetes.io/os')))).toEqual([]);
  expect(fields(volume.validateUpdate?.(bound('beta.kubernetes.io/os'), bound('kubernetes.io/os')))).toEqual([
    'nodeAffinity',
  ]);
});

test('a node keeps its podCIDRs and its providerID, and an update is validated as a new node too', () => {
  const node = (spec: JsonObject): JsonObject => ({ metadata: { name: 'n' }, spec });
  const found = rules('', 'v1', 'Node').validateUpdate?.(
    node({ podCIDRs: ['10.0.1.0/24'], taints: [{ key: 'a', effect: 'Bogus' }] }),
    node({ podCIDRs: ['10.0.0.0/24'], providerID: 'x' }),
  );
  expect(fields(found)).toEqual([
    'metadata.taints[0].effect',
    'spec.podCIDRs',
    'spec.providerID',
    'metadata.taints[0].effect',
  ]);
});

test('a service account names its secrets', () => {
  expect(rules('', 'v1', 'ServiceAccount').prepareForCreate?.({ secrets: [{ name: 'a', namespace: 'b' }] })).toEqual({
    secrets: [{ name: 'a' }],
  });
});

test.each([
  ['coordination.k8s.io', 'Lease'],
  ['policy', 'PodDisruptionBudget'],
  ['node.k8s.io', 'RuntimeClass'],
  ['storage.k8s.io', 'CSIDriver'],
  ['storage.k8s.io', 'CSINode'],
  ['storage.k8s.io', 'CSIStorageCapacity'],
  ['storage.k8s.io', 'VolumeAttachment'],
  ['admissionregistration.k8s.io', 'ValidatingWebhookConfiguration'],
  ['admissionregistration.k8s.io', 'ValidatingAdmissionPolicy'],
  ['apiextensions.k8s.io', 'CustomResourceDefinition'],
  ['apiregistration.k8s.io', 'APIService'],
])('an update of %s %s needs a resourceVersion', (group, kind) => {
  expect(rules(group, 'v1', kind).allowUnconditionalUpdate).toBe(false);
});

test('an Ingress: its class is set in one place, its addresses are listed once and sorted', () => {
  const ingress = rules('networking.k8s.io', 'v1', 'Ingress');
  const defaultBackend = { service: { name: 's', port: { number: 80 } } };
  expect(ingress.defaults?.({ spec: { rules: [], defaultBackend } })).toEqual({ spec: { defaultBackend } });
  const object = (spec: JsonObject): JsonObject => ({
    metadata: { name: 'i', annotations: { 'kubernetes.io/ingress.class': 'old' } },
    spec,
    status: { loadBalancer: { ingress: [{ ip: '10.0.0.2' }, { ip: '10.0.0.1' }, { ip: '10.0.0.2' }] } },
  });
  expect(ingress.row?.(object({}), 0).cells.slice(1, 4)).toEqual(['<none>', '*', '10.0.0.1,10.0.0.2']);
  expect(ingress.warnings?.(object({}))).toHaveLength(1);
  expect(ingress.warnings?.(object({ ingressClassName: 'new' }))).toEqual([]);
});

/** Returns "field: message" for every error of a new object, or of a change. */
function problems(
  kind: NonNullable<ReturnType<typeof behaviorOf>>,
  object: JsonObject,
  old?: JsonObject,
): readonly string[] {
  return ((old === undefined ? kind.validate?.(object) : kind.validateUpdate?.(object, old)) ?? []).map(
    ({ field, message }) => `${field}: ${message}`,
  );
}

test("a driver's error message is limited to 1024 bytes, though the error of 1.36 names another limit", () => {
  const found = (message: string): unknown =>
    rules('storage.k8s.io', 'v1', 'VolumeAttachment', featuresOfVersion('1.36'))
      .validateStatusUpdate?.({ status: { attachError: { message }, detachError: { errorCode: -1 } } }, {})
      .map((error) => `${error.field}: ${error.message}`);
  const code = 'status.detachError.errorCode: Invalid value: -1: must be between 0 and 2147483647, inclusive';
  expect([found('a'.repeat(1024)), found('a'.repeat(1025))]).toEqual([
    [code],
    ['status.attachError.message: Too long: may not be more than 262144 bytes', code],
  ]);
});

test("the spec of a VolumeAttachment is immutable, and the error uses upstream's field names", () => {
  const attachment = (nodeName: string): JsonObject => ({
    spec: { attacher: 'a.example.com', nodeName, source: { persistentVolumeName: 'pv' } },
  });
  expect(rules('storage.k8s.io', 'v1', 'VolumeAttachment').validateUpdate?.(attachment('n'), attachment('m'))).toEqual([
    {
      reason: 'FieldValueInvalid',
      field: 'spec',
      message:
        'Invalid value: {"Attacher":"a.example.com","Source":{"PersistentVolumeName":"pv","InlineVolumeSpec":null},"NodeName":"n"}: field is immutable',
    },
  ]);
});

test('a storage migration finishes once', () => {
  const of = (...types: readonly string[]): JsonObject => ({
    status: {
      resourceVersion: '5',
      conditions: types.map((type) => ({
        type,
        status: 'True',
        reason: 'R',
        lastTransitionTime: '2026-01-01T00:00:00Z',
      })),
    },
  });
  const found = (next: JsonObject, old: JsonObject): unknown =>
    rules('storagemigration.k8s.io', 'v1beta1', 'StorageVersionMigration', featuresOfVersion('1.36'))
      .validateStatusUpdate?.(next, old)
      .map(({ message }) => message.replace(/^Invalid value: .*?: /, ''));
  expect(found(of('Running'), {})).toEqual([]);
  expect(found(of('Running', 'Succeeded', 'Failed'), of('Running'))).toEqual([
    'Both success and failed conditions cannot be true at the same time',
    'Running condition cannot be true when success condition is true',
    'Running condition cannot be true when failed condition is true',
  ]);
  expect(found(of('Running'), of('Succeeded'))).toEqual(['Success condition cannot be set to false once it is true']);
  expect(found({ status: { resourceVersion: '05' } }, of('Failed'))).toEqual([
    'resource version is not well formed: 05',
    'field is immutable',
    'Failed condition cannot be set to false once it is true',
  ]);
});

test('a stored StatefulSet with an invalid template may keep it', () => {
  const statefulSet = rules('apps', 'v1', 'StatefulSet');
  const of = (image: string, replicas = 1): JsonObject => {
    const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image }] } };
    const object = { metadata: {}, spec: { replicas, selector: { matchLabels: { a: 'b' } }, template } };
    return statefulSet.defaults?.(object) ?? object;
  };
  expect(problems(statefulSet, of(''), of('i'))).toEqual(['spec.template.spec.containers[0].image: Required value']);
  expect(problems(statefulSet, of('', 2), of(''))).toEqual([]);
});

test('a StatefulSet with an explicit update strategy gets no defaults for its details', () => {
  const strategyOf = (updateStrategy: JsonObject): unknown =>
    (rules('apps', 'v1', 'StatefulSet').defaults?.({ spec: { updateStrategy } })['spec'] as JsonObject)[
      'updateStrategy'
    ];
  const type = 'RollingUpdate';
  expect([{}, { type: '' }, { type }, { type, rollingUpdate: {} }, { type: 'OnDelete' }].map(strategyOf)).toEqual([
    { type, rollingUpdate: { partition: 0, maxUnavailable: 1 } },
    { type, rollingUpdate: { partition: 0, maxUnavailable: 1 } },
    { type },
    { type, rollingUpdate: { partition: 0, maxUnavailable: 1 } },
    { type: 'OnDelete' },
  ]);
});

test('a NetworkPolicy warns about ranges that are not in canonical form', () => {
  const policy: JsonObject = {
    metadata: {},
    spec: {
      podSelector: {},
      ingress: [{ from: [{ ipBlock: { cidr: '2001:DB8::/32', except: ['2001:db8:1::/48'] } }] }],
    },
  };
  expect(rules('networking.k8s.io', 'v1', 'NetworkPolicy').warnings?.(policy)).toEqual([
    'spec.ingress[0].from[0].ipBlock.cidr: IPv6 CIDR value "2001:DB8::/32" should be in RFC 5952 canonical format ("2001:db8::/32")',
  ]);
});

test('table cells: defaults, missing numbers, and the count of further items', () => {
  const line = (group: string, kind: string, object: JsonObject): readonly unknown[] =>
    (rules(group, 'v1', kind).row?.({ metadata: { name: 'a' }, ...object }, 0).cells ?? []).slice(0, -1);
  expect(
    line('networking.k8s.io', 'IngressClass', {
      metadata: { name: 'a', annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' } },
      spec: { controller: 'c' },
    }),
  ).toEqual(['a (default)', 'c', '<none>']);
  expect(
    line('networking.k8s.io', 'Ingress', { spec: { rules: [{ host: 'a' }, {}, { host: 'b' }, { host: 'c' }, {}] } })[2],
  ).toBe('a,b,c + 2 more...');
  expect(
    line('discovery.k8s.io', 'EndpointSlice', { addressType: 'IPv4', ports: [{ name: 'x' }, { port: 1 }] })[2],
  ).toBe('x,1');
  expect(
    line('apiregistration.k8s.io', 'APIService', { status: { conditions: [{ type: 'Available', status: 'False' }] } }),
  ).toEqual(['a', 'Local', 'False']);
  const paramRef = {
    selector: { matchLabels: { b: '1', a: '2' }, matchExpressions: [{ key: 'k', operator: 'In', values: ['x', 'y'] }] },
  };
  expect(
    line('admissionregistration.k8s.io', 'ValidatingAdmissionPolicyBinding', {
      spec: { policyName: 'p', paramRef },
    })[2],
  ).toBe(
    '&LabelSelector{MatchLabels:map[string]string{a: 2,b: 1,},MatchExpressions:[]LabelSelectorRequirement{LabelSelectorRequirement{Key:k,Operator:In,Values:[x y],},},}',
  );
});

test('annotations and finalizers must be qualified names, and errors say so', () => {
  const errors = (metadata: JsonObject): readonly string[] =>
    validateObjectMeta(
      { metadata: { name: 'a', ...metadata } },
      { group: '', kind: 'ConfigMap', namespaced: false },
    ).map(({ message }) => message);
  expect(errors({ annotations: { 'a/b/c': '' } })[0]).toMatch(
    /^Invalid value: "a\/b\/c": a valid label key must consist of alphanumeric characters/,
  );
  expect(errors({ finalizers: ['a/b/c'] })[0]).toMatch(
    /^Invalid value: "a\/b\/c": a valid label key must consist of alphanumeric characters/,
  );
  expect(errors({ annotations: { ['x'.repeat(64)]: '' } })).toEqual([
    `Invalid value: "${'x'.repeat(64)}": name part must be no more than 63 bytes`,
  ]);
});

test('a revision keeps the bytes of its template when an update is equal in content', () => {
  const revision = rules('apps', 'v1', 'ControllerRevision');
  const old = { data: { a: 1, b: 2 } };
  expect(revision.prepareForUpdate?.({ data: { b: 2, a: 1 }, revision: 2 }, old)['data']).toBe(old.data);
  expect(revision.prepareForUpdate?.({ data: { b: 3 } }, old)['data']).toEqual({ b: 3 });
});
