/** Per-kind validation errors, as recorded from a real server. */
import type { JsonObject } from '../base/json.ts';
import { behaviorOf } from './kinds/behaviors.ts';
import { defaultFeatures } from './testing/default-features.ts';

type Case = readonly [
  what: string,
  object: JsonObject,
  /** "field: message" of each error. */
  errors: readonly unknown[],
  /** The stored object, when this is a change of it. */
  old?: JsonObject,
];

/** `kind` is "GROUP/VERSION KIND", or "VERSION KIND" of the core group. */
function rejections(kind: string, cases: readonly Case[]): void {
  const [apiVersion = '', name = ''] = kind.split(' ');
  const [group = '', version = ''] = apiVersion.includes('/') ? apiVersion.split('/') : ['', apiVersion];
  describe(kind, () => {
    test.each(cases.map((row) => [row[0], row] as const))('%s', (_, [, object, errors, old]) => {
      const behavior = behaviorOf(group, version, name, defaultFeatures);
      const found =
        old === undefined
          ? behavior?.validate?.({ metadata: {}, ...object })
          : behavior?.validateUpdate?.({ metadata: {}, ...object }, { metadata: {}, ...old });
      expect(found?.map(({ field, message }) => `${field}: ${message}`)).toEqual(errors);
    });
  });
}

const noted = (name: string, value: string): JsonObject => ({
  metadata: { annotations: { [`scheduler.alpha.kubernetes.io/${name}`]: value } },
  spec: {},
  status: {},
});
const nodeStatus = (status: JsonObject): JsonObject => ({ spec: {}, status });
rejections('v1 Node', [
  ['taints in an annotation', noted('taints', '[{"key":"a","value":"b","effect":"NoSchedule"}]'), []],
  [
    'a taint in an annotation with an unknown effect',
    noted('taints', '[{"key":"a","effect":"Bad"}]'),
    [
      'metadata.annotations.scheduler.alpha.kubernetes.io/taints[0].effect: Unsupported value: "Bad": supported values: "NoSchedule", "PreferNoSchedule", "NoExecute"',
    ],
  ],
  [
    'taints in an annotation that are no list',
    noted('taints', '{}'),
    [
      'metadata.annotations: Invalid value: "scheduler.alpha.kubernetes.io/taints": json: cannot unmarshal object into Go value of type []core.Taint',
    ],
  ],
  [
    'pods to avoid without a controller',
    noted('preferAvoidPods', '{"preferAvoidPods":[{},{"podSignature":{"podController":{"controller":false}}}]}'),
    [
      'metadata.annotations.scheduler.alpha.kubernetes.io/preferAvoidPods[0].PodSignature: Required value',
      'metadata.annotations.scheduler.alpha.kubernetes.io/preferAvoidPods[1].PodSignature.PodController.Controller: Invalid value: false: must point to a controller',
    ],
  ],
  ['declared features', nodeStatus({ declaredFeatures: ['Alpha', 'Beta/sub'] }), []],
  [
    'declared features without an order',
    nodeStatus({ declaredFeatures: ['B', 'A', 'A', 'low'] }),
    [
      'status.declaredFeatures[1]: Invalid value: "A": list must be sorted alphabetically',
      'status.declaredFeatures[2]: Duplicate value: "A"',
      expect.stringContaining(
        'status.declaredFeatures[3]: Invalid value: "low": invalid feature name "low": must start with an UpperCamelCase segment',
      ),
    ],
  ],
  [
    'a swap without capacity',
    nodeStatus({ nodeInfo: { swap: { capacity: 0 } } }),
    ['metadata.nodeSwapStatus.capacity: Invalid value: 0: must be greater than zero'],
  ],
]);

const endpoint = (addressType: string, address: string, hints: JsonObject = {}): JsonObject => ({
  addressType,
  endpoints: [{ addresses: [address], hints }],
});
rejections('discovery.k8s.io/v1 EndpointSlice', [
  [
    'an IPv6 address that is not canonical',
    endpoint('IPv6', '2001:DB8::1'),
    ['endpoints[0].addresses[0]: Invalid value: "2001:DB8::1": must be in canonical form ("2001:db8::1")'],
  ],
  ['a name', endpoint('FQDN', 'example.com.'), []],
  [
    'a name of one segment',
    endpoint('FQDN', 'example'),
    [
      'endpoints[0].addresses[0]: Invalid value: "example": should be a domain with at least two segments separated by dots',
    ],
  ],
  [
    'too many hints, and one twice',
    endpoint('IPv4', '10.0.0.1', {
      forZones: [{ name: 'a' }, { name: 'a' }],
      forNodes: Array.from({ length: 9 }, (_, index) => ({ name: `n${String(index)}` })),
    }),
    [
      'endpoints[0].hints.forZones[1].name: Duplicate value: "a"',
      'endpoints[0].hints.forNodes: Too many: 9: must have at most 8 items',
    ],
  ],
  [
    'another type of address; unchanged endpoints may be invalid',
    endpoint('IPv6', '10.0.0.1'),
    ['addressType: Invalid value: "IPv6": field is immutable'],
    endpoint('IPv4', '10.0.0.1'),
  ],
  [
    'a port with an empty protocol',
    { addressType: 'IPv4', ports: [{ name: '', protocol: '' }] },
    ['ports[0].protocol: Unsupported value: "": supported values: "SCTP", "TCP", "UDP"'],
  ],
]);

const topologies = (...terms: readonly JsonObject[][]): JsonObject => ({
  provisioner: 'x',
  reclaimPolicy: 'Delete',
  volumeBindingMode: 'Immediate',
  allowedTopologies: terms.map((matchLabelExpressions) => ({ matchLabelExpressions })),
});
rejections('storage.k8s.io/v1 StorageClass', [
  [
    'one topology twice, in another order',
    topologies([{ key: 'zone', values: ['a', 'b'] }], [{ key: 'zone', values: ['b', 'a'] }]),
    ['allowedTopologies[1].matchLabelExpressions: Duplicate value: ""'],
  ],
  [
    'one key twice in a topology',
    topologies([
      { key: 'a', values: ['1'] },
      { key: 'a', values: ['2'] },
    ]),
    ['allowedTopologies[0].matchLabelExpressions[1].key: Duplicate value: "a"'],
  ],
  [
    'an empty binding mode',
    { provisioner: 'p', reclaimPolicy: '', volumeBindingMode: '' },
    ['volumeBindingMode: Unsupported value: "": supported values: "Immediate", "WaitForFirstConsumer"'],
  ],
]);

const toleration = { key: 'a', operator: 'Exists', effect: 'NoExecute' };
rejections('node.k8s.io/v1 RuntimeClass', [
  [
    'one toleration twice, with another duration',
    { handler: 'h', scheduling: { tolerations: [toleration, { ...toleration, tolerationSeconds: 5 }] } },
    [
      'scheduling.tolerations[1]: Duplicate value: {"Key":"a","Operator":"Exists","Value":"","Effect":"NoExecute","TolerationSeconds":5}',
    ],
  ],
  [
    'an overhead of huge pages only',
    { handler: 'h', overhead: { podFixed: { 'hugepages-2Mi': '2Mi' } } },
    ['overhead: Forbidden: HugePages require cpu or memory'],
  ],
]);

rejections('flowcontrol.apiserver.k8s.io/v1 FlowSchema', [
  [
    'a distinguisher without a type',
    { spec: { matchingPrecedence: 2, priorityLevelConfiguration: { name: 'p' }, distinguisherMethod: {} } },
    ['spec.distinguisherMethod.type: Unsupported value: {"Type":""}: supported values: "ByNamespace", "ByUser"'],
  ],
]);

rejections('certificates.k8s.io/v1 CertificateSigningRequest', [
  [
    'an unknown usage, twice',
    { spec: { signerName: 'a.b/c', usages: ['x', 'x'] } },
    [
      expect.anything(),
      expect.stringMatching(/^spec\.usages\[0\]: Unsupported value: "/),
      expect.stringMatching(/^spec\.usages\[1\]: Unsupported value: "/),
      'spec.usages[1]: Duplicate value: "x"',
    ],
  ],
]);

const service = { name: 's', port: { number: 80 } };
const to = (defaultBackend: JsonObject): JsonObject => ({ spec: { defaultBackend } });
const classed = (spec: JsonObject): JsonObject => ({
  metadata: { annotations: { 'kubernetes.io/ingress.class': 'a' } },
  spec: { defaultBackend: { service }, ...spec },
});
const twoClasses = classed({ ingressClassName: 'b' });
const invalidParts = classed({ tls: [{ secretName: 'Bad' }], rules: [{ host: '*.example.com', http: {} }] });
rejections('networking.k8s.io/v1 Ingress', [
  [
    'a resource without kind and name',
    to({ resource: { apiGroup: 'a.example.com' } }),
    ['spec.defaultBackend.resource.kind: Required value', 'spec.defaultBackend.resource.name: Required value'],
  ],
  [
    'a backend of two types',
    to({ resource: { kind: 'K', name: 'n' }, service }),
    ['spec.defaultBackend: Invalid value: "": cannot set both resource and service backends'],
  ],
  ['a backend of no type', to({}), ['spec.defaultBackend: Invalid value: "": resource or service backend is required']],
  [
    'a service without a port',
    to({ service: { name: '1s', port: {} } }),
    ['spec.defaultBackend: Required value: port name or number is required'],
  ],
  [
    'neither backend nor rules',
    { spec: { rules: [] } },
    ['spec: Invalid value: []: either `defaultBackend` or `rules` must be specified'],
  ],
  [
    'one class in the annotation and another in the field',
    twoClasses,
    [
      'annotations.kubernetes.io/ingress.class: Invalid value: "a": must match `ingressClassName` when both are specified',
    ],
  ],
  ['two classes that were there before', twoClasses, [], twoClasses],
  [
    'a rule without paths, and an invalid name of a secret',
    invalidParts,
    [expect.stringMatching(/^spec\.rules\[0\]\.http\.paths:/), expect.stringMatching(/^spec\.tls\[0\]\.secretName:/)],
  ],
  ['invalid parts that were there before', invalidParts, [], invalidParts],
  [
    'a new rule without paths',
    classed({ rules: [{ host: 'a.example.com', http: {} }] }),
    ['spec.rules[0].http.paths: Required value'],
    invalidParts,
  ],
]);
rejections('networking.k8s.io/v1 IngressClass', [
  [
    'parameters without a kind',
    { spec: { controller: 'a.io/b', parameters: { name: 'n', scope: 'Cluster' } } },
    ['spec.parameters.kind: Required value'],
  ],
]);

const ranges = (...cidrs: readonly string[]): JsonObject => ({ spec: { cidrs } });
const clash = 'may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64';
rejections('networking.k8s.io/v1 ServiceCIDR', [
  [
    'two ranges of one family',
    ranges('10.0.0.0/24', '10.1.0.0/24'),
    [`spec.cidrs: Invalid value: ["10.0.0.0/24","10.1.0.0/24"]: ${clash}`],
  ],
  [
    'an address in place of a range',
    ranges('10.0.0.1/24', '10.1.0.0/24'),
    [
      'spec.cidrs[0]: Invalid value: "10.0.0.1/24": must not have bits set beyond the prefix length',
      expect.stringContaining(clash),
    ],
  ],
  [
    'other texts',
    ranges('x', 'y'),
    [expect.stringMatching(/^spec\.cidrs\[0\]/), expect.stringMatching(/^spec\.cidrs\[1\]/)],
  ],
  ['a second family for an existing one', ranges('10.0.0.0/24', '2001:db8::/64'), [], ranges('10.0.0.0/24')],
  [
    'another range',
    ranges('10.1.0.0/24'),
    ['spec.cidrs[0]: Invalid value: "10.1.0.0/24": field is immutable'],
    ranges('10.0.0.0/24'),
  ],
  [
    'one range less',
    ranges('10.0.0.0/24'),
    ['spec.cidrs: Invalid value: ["10.0.0.0/24"]: field is immutable'],
    ranges('10.0.0.0/24', '2001:db8::/64'),
  ],
]);

rejections('coordination.k8s.io/v1 Lease', [
  [
    'a preferred holder without a strategy',
    { spec: { preferredHolder: 'a' } },
    ['spec.preferredHolder: Forbidden: may only be specified if `strategy` is defined'],
  ],
  [
    'an unknown strategy',
    { spec: { strategy: 'Newest', preferredHolder: 'a' } },
    ['spec.strategy.strategy: Unsupported value: "Newest": supported values: "OldestEmulationVersion"'],
  ],
  ["somebody's own strategy", { spec: { strategy: 'example.com/newest', preferredHolder: 'a' } }, []],
]);

const candidate = (spec: JsonObject): JsonObject => ({
  spec: {
    leaseName: 'l',
    binaryVersion: '1.36.0',
    emulationVersion: '1.35.0',
    strategy: 'OldestEmulationVersion',
    ...spec,
  },
});
rejections('coordination.k8s.io/v1beta1 LeaseCandidate', [
  ['a complete one', candidate({}), []],
  [
    'an empty one',
    { spec: {} },
    ['spec.leaseName: Required value', 'spec.binaryVersion: Required value', 'spec.strategy: Required value'],
  ],
  [
    'a program older than what it emulates',
    candidate({ binaryVersion: '1.35.0-rc.1' }),
    ['spec.binaryVersion: Invalid value: "1.35.0-rc.1": must be greater than or equal to `emulationVersion`'],
  ],
  [
    'a version of two numbers',
    candidate({ emulationVersion: '1.35' }),
    [
      'spec.emulationVersion: Invalid value: "1.35": must be a valid semantic version',
      "spec.emulationVersion: Required value: must be specified when `strategy` is 'OldestEmulationVersion'",
    ],
  ],
  [
    'another lease',
    candidate({ leaseName: 'm' }),
    ['spec.leaseName: Invalid value: "m": field is immutable'],
    candidate({}),
  ],
]);

const webhookTarget = (operation: string): JsonObject => ({
  spec: {
    policyName: 'p',
    matchResources: {
      matchPolicy: 'Equivalent',
      namespaceSelector: {},
      objectSelector: {},
      resourceRules: [
        { apiGroups: [''], apiVersions: ['v1'], resources: ['pods'], operations: [operation], scope: '*' },
      ],
    },
  },
});
rejections('admissionregistration.k8s.io/v1 MutatingAdmissionPolicyBinding', [
  ['a match of UPDATE', webhookTarget('UPDATE'), []],
  [
    'a match of DELETE',
    webhookTarget('DELETE'),
    [expect.stringMatching(/^spec\.matchResources\.resourceRules\.operations: /)],
  ],
]);

rejections('scheduling.k8s.io/v1 PriorityClass', [
  [
    'an unknown preemption policy',
    { metadata: { name: 'p' }, value: 1, preemptionPolicy: 'Bogus' },
    [expect.stringMatching(/: Unsupported value: "Bogus": supported values: "PreemptLowerPriority", "Never"$/)],
  ],
]);
rejections('v1 ResourceQuota', [
  [
    'a limit of plain storage',
    { spec: { hard: { storage: '1', 'requests.storage': '1' } } },
    [expect.stringMatching(/^spec\.hard\[storage\]: /)],
  ],
]);
rejections('apps/v1 ControllerRevision', [
  [
    'data that is no object',
    { revision: 1, data: 'x' },
    [expect.stringMatching(/: Required value: data must be a valid JSON object$/)],
  ],
  ['data', { revision: 1, data: { a: 1 } }, []],
  ['invalid data that was there before', { revision: 1, data: 'x' }, [], { revision: 1, data: 'x' }],
]);
