/**
 * Causes that a v1.36 API server names for pods, one row per rule: the spec, then field and message of every cause in
 * order.
 */
import type { JsonObject } from '../../../base/json.ts';
import type { Pod, PodTemplateSpec } from '../../../generated/types/core-v1.ts';
import { featuresOfVersion } from '../../features/features-of-version.ts';
import { Features } from '../../features/features.ts';
import { defaultFeatures } from '../../testing/default-features.ts';
import { behaviorOf } from '../behaviors.ts';
import { podOptions } from './pod-options.ts';
import { resizedSpec, validatePodResize } from './pod-resize.ts';
import { validateTemplate } from './template-validation.ts';
import { at, type KindBehavior } from '../../behavior.ts';

const pods = behaviorOf('', 'v1', 'Pod', defaultFeatures) ?? {};
const container: JsonObject = { name: 'c', image: 'i' };
const podOf = (spec: JsonObject, metadata: JsonObject = {}): JsonObject => {
  const object: JsonObject = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'x', ...metadata },
    spec: { containers: [container], ...spec },
  };
  return pods.prepareForCreate?.(pods.defaults?.(object) ?? object) ?? object;
};
const textsOf = (
  errors: readonly { readonly field: string; readonly message: string }[] | undefined,
): readonly string[] => (errors ?? []).map(({ field, message }) => `${field}: ${message}`);
const created = (spec: JsonObject, metadata?: JsonObject): readonly string[] =>
  textsOf(pods.validate?.(podOf(spec, metadata)));
const withContainer = (more: JsonObject): JsonObject => ({ containers: [{ ...container, ...more }] });
const projected = (...sources: readonly JsonObject[]): JsonObject => ({
  volumes: [{ name: 'v', projected: { sources } }],
});
const debug = 'Forbidden: cannot be set for an Ephemeral Container';

const rows: readonly (readonly [name: string, spec: JsonObject, ...causes: readonly string[]])[] = [
  [
    'files of a projected volume do not collide',
    projected({ secret: { name: 's', items: [{ key: 'a', path: 'p' }] } }, { downwardAPI: { items: [{ path: 'p' }] } }),
    'spec.volumes[0].projected.sources[1].downwardAPI: Required value: one of fieldRef and resourceFieldRef is required',
    'spec.volumes[0].projected: Invalid value: "p": conflicting duplicate paths',
  ],
  [
    'one kind per projected source',
    projected({ secret: { name: 's' }, configMap: { name: 'm' } }),
    'spec.volumes[0].projected.sources[0]: Forbidden: may not specify more than 1 volume type per source',
  ],
  [
    'two dots are named twice',
    { volumes: [{ name: 'v', configMap: { name: 'm', items: [{ key: 'k', path: '..' }] } }] },
    'spec.volumes[0].configMap.items[0].path: Invalid value: "..": must not contain \'..\'',
    'spec.volumes[0].configMap.items[0].path: Invalid value: "..": must not start with \'..\'',
  ],
  [
    'a disk has another name',
    { volumes: [{ name: 'v', gcePersistentDisk: {} }] },
    'spec.volumes[0].persistentDisk.pdName: Required value',
  ],
  [
    'claims of ephemeral volumes are not shared',
    {
      volumes: [
        {
          name: 'e',
          ephemeral: {
            volumeClaimTemplate: {
              spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
            },
          },
        },
        { name: 'v', persistentVolumeClaim: { claimName: 'x-e' } },
      ],
    },
    'spec.volumes[1].persistentVolumeClaim.claimName: Invalid value: "x-e": must not reference a PVC that gets created for an ephemeral volume',
  ],
  [
    'restart rules',
    withContainer({ restartPolicyRules: [{ action: 'Bogus', exitCodes: { operator: 'Eq', values: [1] } }] }),
    'spec.containers[0].restartPolicy: Required value: must specify restartPolicy when restart rules are used',
    'spec.containers[0].restartPolicyRules[0].action: Unsupported value: "Bogus": supported values: "Restart", "RestartAllContainers"',
    'spec.containers[0].restartPolicyRules[0].exitCodes.operator: Unsupported value: "Eq": supported values: "In", "NotIn"',
  ],
  [
    'container policies',
    withContainer({ restartPolicy: 'Bogus' }),
    'spec.containers[0].restartPolicy: Unsupported value: "Bogus": supported values: "Always", "Never", "OnFailure"',
  ],
  [
    'init containers are not restarted to be resized',
    {
      initContainers: [
        { name: 'i', image: 'i', resizePolicy: [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }] },
      ],
    },
    'spec.initContainers[0].resizePolicy[0].restartPolicy: Invalid value: "RestartContainer": must not be set to \'RestartContainer\' for non-sidecar initContainers',
  ],
  [
    'nothing restarts in a pod that never does',
    {
      restartPolicy: 'Never',
      ...withContainer({ resizePolicy: [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }] }),
    },
    "spec.containers[0].resizePolicy: Invalid value: \"RestartContainer\": must be 'NotRequired' when pod `restartPolicy` is 'Never'",
  ],
  [
    'debug containers are judged, and come later',
    { ephemeralContainers: [{ name: 'c', image: 'i', ports: [{ containerPort: 1, protocol: 'TCP' }] }] },
    'spec.ephemeralContainers[0].name: Duplicate value: "c"',
    `spec.ephemeralContainers[0].ports: ${debug}`,
    'spec.ephemeralContainers: Forbidden: cannot be set on create',
  ],
  [
    'host names',
    { hostnameOverride: 'A', setHostnameAsFQDN: true, hostNetwork: true },
    'spec.hostnameOverride: Forbidden: may not be specified when setHostnameAsFQDN is true',
    'spec.hostnameOverride: Forbidden: may not be specified when hostNetwork is true',
    expect.stringMatching(/^spec.hostnameOverride: Invalid value: "A": a lowercase RFC 1123 subdomain/) as string,
  ],
  [
    'user namespaces',
    { hostUsers: false, hostNetwork: true, hostPID: true },
    'spec.hostNetwork: Forbidden: when `hostUsers` is false',
    'spec.HostPID: Forbidden: when `hostUsers` is false',
  ],
  [
    'user namespaces and raw devices',
    {
      hostUsers: false,
      hostIPC: true,
      ...withContainer({ volumeDevices: [{ name: 'v', devicePath: '/dev/a' }] }),
      volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }],
    },
    'spec.HostIPC: Forbidden: when `hostUsers` is false',
    'spec.containers[0].volumeDevices: Forbidden: when `hostUsers` is false',
  ],
  [
    'files of variables are in an emptyDir',
    {
      volumes: [{ name: 'v', configMap: { name: 'm' } }],
      ...withContainer({
        env: [{ name: 'A', valueFrom: { fileKeyRef: { volumeName: 'v', path: '../a', key: 'K' } } }],
      }),
    },
    'spec.containers[0].env[0].valueFrom.fileKeyRef.path: Invalid value: "../a": must not contain \'..\'',
    'spec.containers[0].env[0].valueFrom.fileKeyRef.volumeName: Invalid value: "v": referenced volume must be of type emptyDir',
  ],
  [
    'claims of devices',
    {
      resourceClaims: [
        { name: 'b', resourceClaimName: 'b' },
        { name: 'a', resourceClaimName: 'a' },
      ],
      ...withContainer({ resources: { claims: [{ name: 'a', request: 'r' }, { name: 'a' }, { name: 'z' }] } }),
    },
    'spec.containers[0].resources.claims[1]: Duplicate value: "a"',
    'spec.containers[0].resources.claims[2]: Not found: "z": must be one of the names in pod.spec.resourceClaims: a, b',
  ],
  [
    'labels that no node has',
    {
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: [{ matchExpressions: [{ key: 'k', operator: 'In', values: ['-'] }] }],
          },
        },
      },
    },
    expect.stringMatching(
      /nodeSelectorTerms\[0\]\.matchExpressions\[0\]\.values\[0\]: Invalid value: "-": a valid label must be/,
    ) as string,
  ],
  [
    'the system comes first',
    { os: { name: 'windows' }, hostPID: true, securityContext: { runAsUser: 1, seLinuxOptions: {} } },
    'spec.securityContext.seLinuxOptions: Forbidden: cannot be set for a windows pod',
    'spec.hostPID: Forbidden: cannot be set for a windows pod',
    'spec.securityContext.runAsUser: Forbidden: cannot be set for a windows pod',
  ],
  [
    'without servers there is no need to look at the rest',
    { dnsPolicy: 'None', dnsConfig: { searches: ['-'] } },
    'spec.dnsConfig.nameservers: Required value: must provide at least one DNS nameserver when `dnsPolicy` is None',
  ],
];

test.each(rows.map(([name, spec, ...causes]) => ({ name, spec, causes })))('$name', ({ spec, causes }) => {
  expect(created(spec)).toEqual(causes);
});

test('1.36 drops the sources whose gates are off', () => {
  const older = behaviorOf('', 'v1', 'Pod', featuresOfVersion('1.36'));
  const pod = podOf(projected({ clusterTrustBundle: { path: '/' } }, { podCertificate: {} }));
  expect(older?.validate?.(older.prepareForCreate?.(pod) ?? pod)).toEqual([]);
});

test('static pods have no claims', () => {
  expect(
    created(
      { nodeName: 'n', resourceClaims: [{ name: 'a', resourceClaimName: 'a' }] },
      { annotations: { 'kubernetes.io/config.mirror': 'x' } },
    ),
  ).toEqual(['[]: Forbidden: static pods do not support resource claims']);
});

test('an AppArmor annotation becomes a field, with a warning', () => {
  const pod = podOf({}, { annotations: { 'container.apparmor.security.beta.kubernetes.io/c': 'localhost/p' } });
  expect(pod['spec']).toMatchObject({
    containers: [{ securityContext: { appArmorProfile: { type: 'Localhost', localhostProfile: 'p' } } }],
  });
  expect(pods.warnings?.(pod)).toEqual([
    'metadata.annotations[container.apparmor.security.beta.kubernetes.io/c]: deprecated since v1.30; use the "appArmorProfile" field instead',
  ]);
  expect(pods.warnings?.(pod, pod)).toEqual([]);
});

test('templates and pods have different required fields', () => {
  const spec = {
    volumes: [{ name: 'v', image: {} }],
    ...withContainer({ securityContext: { appArmorProfile: { type: 'Unconfined' } } }),
  };
  const annotations = { 'container.apparmor.security.beta.kubernetes.io/c': 'runtime/default' };
  const mismatch =
    'spec.containers[0].securityContext.appArmorProfile.type: Forbidden: apparmor type in annotation and field must match';
  const template = podOf(spec, { annotations }) as unknown as PodTemplateSpec;
  expect(textsOf(validateTemplate(template, 'template', podOptions(featuresOfVersion('1.36'))))).toEqual([
    `template.${mismatch}`,
  ]);
  expect(created(spec, { annotations })).toEqual(['spec.volumes[0].image.reference: Required value', mismatch]);
});

test("warnings come in upstream's order", () => {
  const port = (containerPort: number): JsonObject => ({ ports: [{ name: 'web', containerPort, protocol: 'TCP' }] });
  const spec = {
    hostAliases: [{ ip: '::ffff:1.2.3.4' }],
    containers: [
      { ...container, ...port(80), resources: { limits: { memory: '1500m' } } },
      { ...container, name: 'd', ...port(81) },
    ],
  };
  expect(pods.warnings?.(podOf(spec))).toEqual([
    'spec.containers[0].resources.limits[memory]: fractional byte value "1500m" is invalid, must be an integer',
    'spec.containers[0].resources.requests[memory]: fractional byte value "1500m" is invalid, must be an integer',
    'spec.containers[1].ports[0]: duplicate port name "web" with spec.containers[0].ports[0], services and probes that select ports by name will use spec.containers[0].ports[0]',
    expect.stringMatching(/^spec\.hostAliases\[0\]\.ip: /),
  ]);
});

test('missing requests of a pod come from its containers, then from its limits', () => {
  const spec = {
    resources: { limits: { cpu: '2' } },
    ...withContainer({ resources: { requests: { memory: '1Gi' }, limits: { 'hugepages-2Mi': '4Mi' } } }),
  };
  expect((podOf(spec)['spec'] as JsonObject)['resources']).toEqual({
    limits: { cpu: '2', 'hugepages-2Mi': '4Mi' },
    requests: { cpu: '2', memory: '1Gi', 'hugepages-2Mi': '4Mi' },
  });
});

describe('status', () => {
  const withStatus = (status: JsonObject, spec: JsonObject = {}): JsonObject => ({
    ...podOf(spec),
    status: { qosClass: 'BestEffort', ...status },
  });
  const changed = (next: JsonObject, old: JsonObject, spec?: JsonObject): readonly string[] =>
    textsOf(pods.validateStatusUpdate?.(withStatus(next, spec), withStatus(old, spec)));

  test('podIP has priority over podIPs, and observed generations are kept', () => {
    const old = withStatus({
      observedGeneration: 2,
      podIP: '10.0.0.1',
      podIPs: [{ ip: '10.0.0.1' }],
      conditions: [{ type: 'Ready', status: 'True', observedGeneration: 2 }],
    });
    const next = {
      ...old,
      status: {
        podIP: '10.0.0.2',
        podIPs: [{ ip: '10.0.0.1' }],
        nodeAllocatableResourceClaimStatuses: [{}],
        conditions: [{ type: 'Ready', status: 'False' }],
      },
    };
    expect(pods.prepareForStatusUpdate?.(pods.defaults?.(next) ?? next, old)['status']).toEqual({
      qosClass: 'BestEffort',
      observedGeneration: 2,
      podIP: '10.0.0.2',
      podIPs: [{ ip: '10.0.0.2' }],
      conditions: [{ type: 'Ready', status: 'False', observedGeneration: 2 }],
    });
  });

  test('invalid statuses', () => {
    expect(
      changed({ qosClass: 'Burstable', observedGeneration: -1, conditions: [{ type: 'a b', status: 'True' }] }, {}),
    ).toEqual([
      expect.stringMatching(/^status\.conditions\[0\]\.Type: Invalid value: "a b"/),
      'status.observedGeneration: Invalid value: -1: must be a non-negative integer',
      'status.qosClass: Invalid value: "Burstable": field is immutable',
    ]);
    expect(changed({ nominatedNodeName: 'm' }, {}, { nodeName: 'n' })).toEqual([
      'status.nominatedNodeName: Forbidden: may not be set on pods that are already bound to a node',
    ]);
    expect(changed({ resourceClaimStatuses: [{ name: 'z' }] }, {})).toEqual([
      'status.resourceClaimStatuses[0].name: Invalid value: "z": must match the name of an entry in `spec.resourceClaims`',
    ]);
    expect(
      changed(
        { resourceClaimStatuses: [{ name: 'a', resourceClaimName: '' }] },
        {},
        { resourceClaims: [{ name: 'a', resourceClaimName: 'b' }] },
      ),
    ).toEqual([expect.stringMatching(/^status\.resourceClaimStatuses\[0\]\.name: Invalid value: ""/)]);
  });

  test('only restartable containers leave the terminated state', () => {
    const status = (state: JsonObject): JsonObject => ({
      containerStatuses: [{ name: 'c', image: 'i', imageID: '', ready: false, restartCount: 0, state }],
    });
    const back = (spec: JsonObject): readonly string[] =>
      changed(status({ running: {} }), status({ terminated: { exitCode: 3 } }), spec);
    expect(back({ restartPolicy: 'Never' })).toEqual([
      'status.containerStatuses[0].state: Forbidden: may not be transitioned to non-terminated state',
    ]);
    expect(back({ restartPolicy: 'OnFailure' })).toEqual([]);
    expect(
      back({
        restartPolicy: 'Never',
        ...withContainer({
          restartPolicy: 'Never',
          restartPolicyRules: [{ action: 'Restart', exitCodes: { operator: 'In', values: [3] } }],
        }),
      }),
    ).toEqual([]);
  });
});

describe('resize', () => {
  const sized = (cpu: string, more: JsonObject = {}): JsonObject =>
    podOf({ containers: [{ ...container, resources: { requests: { cpu } }, ...more }] });
  const errors = (next: JsonObject, old: JsonObject): readonly string[] =>
    textsOf(validatePodResize(next as never, old as never, defaultFeatures));
  test('CPU changes, the policy does not', () => {
    expect(errors(sized('2'), sized('1'))).toEqual([]);
    expect(
      errors(sized('1', { resizePolicy: [{ resourceName: 'cpu', restartPolicy: 'NotRequired' }] }), sized('1')),
    ).toEqual(['spec: Forbidden: only cpu and memory resources are mutable']);
  });
  test('containers cannot be added, removed or reordered', () => {
    expect(errors(sized('1', { name: 'd' }), sized('1'))).toEqual([
      'spec.containers[0].name: Forbidden: containers may not be renamed or reordered on resize',
    ]);
  });
});

describe('changes of 1.37', () => {
  const versions = [new Features('1.36'), new Features('1.37')];
  const behavior = (features: Features, kind = 'Pod'): KindBehavior => behaviorOf('', 'v1', kind, features) ?? {};
  const prepared = (features: Features, spec: JsonObject): JsonObject => {
    const object = { metadata: { name: 'x' }, spec: { containers: [container], ...spec } };
    return behavior(features).prepareForCreate?.(behavior(features).defaults?.(object) ?? {}) ?? {};
  };
  const template = (features: Features, spec: JsonObject): JsonObject => ({
    metadata: { name: 'x' },
    template: { spec: prepared(features, spec)['spec'] },
  });
  const limited = withContainer({ resources: { limits: { cpu: '1', memory: '1Gi' } } });

  test('seLinuxChangePolicy can be MountOption', () => {
    const spec = { securityContext: { seLinuxChangePolicy: 'MountOption' } };
    expect(versions.map((features) => textsOf(behavior(features).validate?.(prepared(features, spec))))).toEqual([
      ['spec.securityContext.seLinuxChangePolicy: Unsupported value: "MountOption": supported values: "Recursive"'],
      [],
    ]);
  });

  test('a template needs an image reference, unless it had none before', () => {
    const results = versions.map((features) => {
      const { validate, validateUpdate } = behavior(features, 'PodTemplate');
      const empty = template(features, { volumes: [{ name: 'v', image: {} }] });
      return [validate?.(empty), validateUpdate?.(empty, template(features, {})), validateUpdate?.(empty, empty)];
    });
    const missing = ['template.spec.volumes[0].image.reference: Required value'];
    expect(results.map((each) => each.map(textsOf))).toEqual([
      [[], [], []],
      [missing, missing, []],
    ]);
  });

  test('an update can keep CAP_SYS_ADMIN without privilege escalation', () => {
    const securityContext = { allowPrivilegeEscalation: false, capabilities: { add: ['CAP_SYS_ADMIN'] } };
    const counts = versions.map((features) => {
      const pod = prepared(features, withContainer({ securityContext }));
      return [behavior(features).validate?.(pod).length, behavior(features).validateUpdate?.(pod, pod).length];
    });
    expect(counts).toEqual([
      [1, 1],
      [1, 0],
    ]);
  });

  test.each([
    [2 ** 32 - 1, ['must be between 0 and 2147483647, inclusive', undefined]],
    [2 ** 32, ['must be between 0 and 2147483647, inclusive', 'must be between 0 and 4294967295, inclusive']],
  ])('the reported uid %d', (uid, expected) => {
    const messages = versions.map((features) => {
      const old = prepared(features, {});
      const status = { qosClass: 'BestEffort', containerStatuses: [{ name: 'c', user: { linux: { uid, gid: 0 } } }] };
      return behavior(features)
        .validateStatusUpdate?.({ ...old, status }, old)[0]
        ?.message.split(': ')[2];
    });
    expect(messages).toEqual(expected);
  });

  test('a status update without resource claims keeps them', () => {
    const resourceClaimStatuses = [{ name: 'a' }];
    const kept = versions.map((features) => {
      const pod = prepared(features, {});
      const updated = behavior(features).prepareForStatusUpdate?.(pod, { ...pod, status: { resourceClaimStatuses } });
      return at(updated, 'status', 'resourceClaimStatuses');
    });
    expect(kept).toEqual([undefined, resourceClaimStatuses]);
  });

  test('empty pod-level resources do not count for the QoS class', () => {
    const spec = { ...limited, resources: { requests: {} } };
    const classes = versions.map((features) => at(prepared(features, spec), 'status', 'qosClass'));
    expect(classes).toEqual(['BestEffort', 'Guaranteed']);
  });

  test.each([
    [limited, { limits: { cpu: '2', memory: '1Gi' }, requests: { cpu: '2', memory: '1Gi' } }],
    [{ ...limited, initContainers: [{ name: 'i', image: 'i' }] }, { requests: { cpu: '2', memory: '1Gi' } }],
  ])('pod-level limits are derived if every container has them (%#)', (spec, expected) => {
    const resources = { requests: { cpu: '2' } };
    const results = versions.map((features) => at(prepared(features, { ...spec, resources }), 'spec', 'resources'));
    expect(results).toEqual([resources, expected]);
  });

  test('pod-level resources are defaulted after admission, and survive a client that omits them', () => {
    const resources = { limits: { cpu: '2' } };
    const results = versions.map((features) => {
      const [old, without] = [prepared(features, { ...limited, resources }), prepared(features, limited)];
      return [
        at(behavior(features).defaults?.({ spec: { ...limited, resources } }), 'spec', 'resources', 'requests', 'cpu'),
        at(behavior(features).prepareForUpdate?.(without, old), 'spec', 'resources', 'limits', 'cpu'),
        at(resizedSpec(without as Pod, old as Pod, features), 'resources', 'limits', 'cpu'),
      ];
    });
    expect(results).toEqual([
      ['1', undefined, undefined],
      [undefined, '2', '2'],
    ]);
  });
});

describe('trust bundle and pod certificate sources', () => {
  const enabled = behaviorOf('', 'v1', 'Pod', new Features('1.37')) ?? {};
  const withSources = (...sources: readonly JsonObject[]): JsonObject => ({
    ...podOf({}),
    spec: { ...(podOf({})['spec'] as JsonObject), ...projected(...sources) },
  });
  const bundle = (more: JsonObject): JsonObject => ({ clusterTrustBundle: { path: 'ca', ...more } });
  const certificate = (more: JsonObject): JsonObject => ({
    podCertificate: { signerName: 'a.b/c', keyType: 'ED25519', keyPath: 'key', ...more },
  });

  test.each<[JsonObject, ...string[]]>([
    [bundle({ name: 'a.b:c:d' })],
    [bundle({ signerName: 'a.b/c', labelSelector: {} })],
    [bundle({}), 'clusterTrustBundle: Required value: either name or signerName must be specified'],
    [bundle({ name: 'a', signerName: 'a.b/c' }), 'only one of name and signerName may be used'],
    [bundle({ name: 'a.b:c:D' }), 'name: Invalid value: "a.b:c:D": not a valid clustertrustbundlename: a lowercase'],
    [bundle({ name: 'a', labelSelector: {} }), 'labelSelector must be unset if name is specified'],
    [bundle({ name: 'a', path: '/ca' }), 'clusterTrustBundle.path: Invalid value: "/ca": must be a relative path'],
    [certificate({ maxExpirationSeconds: 3600, userAnnotations: { 'spiffe/Path': '/a' } })],
    [certificate({ maxExpirationSeconds: 3599 }), 'if provided, maxExpirationSeconds must be >= 3600'],
    [certificate({ maxExpirationSeconds: 7_862_401 }), 'if provided, maxExpirationSeconds must be <= 7862400'],
    [certificate({ keyType: 'RSA2048' }), 'keyType: Unsupported value: "RSA2048"'],
    [certificate({ userAnnotations: { a: '' } }), 'must be a domain-prefixed key (such as "acme.io/foo")'],
    [certificate({ keyPath: '' }), 'specify at least one of credentialBundlePath, keyPath, and certificateChainPath'],
    [certificate({ certificateChainPath: 'key' }), 'projected: Invalid value: "key": conflicting duplicate paths'],
  ])('validates %j', (...[source, ...expected]) => {
    const pod = enabled.prepareForCreate?.(withSources(source)) ?? {};
    expect(textsOf(enabled.validate?.(pod))).toEqual(expected.map((text) => expect.stringContaining(text)));
  });

  test('without the gates, a template keeps only a source that it already uses', () => {
    const cronJobs = behaviorOf('batch', 'v1', 'CronJob', featuresOfVersion('1.36')) ?? {};
    const cronJob = (...sources: readonly JsonObject[]): JsonObject => ({
      metadata: {},
      spec: { jobTemplate: { spec: { template: { spec: projected(...sources) } } } },
    });
    const both = cronJob(bundle({ name: 'a' }), certificate({}));
    expect(cronJobs.prepareForCreate?.(both)['spec']).toEqual(cronJob({}, {})['spec']);
    expect(cronJobs.prepareForUpdate?.(both, cronJob(bundle({ name: 'b' })))['spec']).toEqual(
      cronJob(bundle({ name: 'a' }), {})['spec'],
    );
  });
});

test('the field path spec.host stands for spec.nodeName', () => {
  const fieldRef = { fieldPath: 'spec.host' };
  expect(created(withContainer({ env: [{ name: 'NODE', valueFrom: { fieldRef } }] }))).toEqual([]);
  expect(created({ volumes: [{ name: 'v', downwardAPI: { items: [{ path: 'node', fieldRef }] } }] })).toEqual([
    expect.stringContaining('Unsupported value: "spec.nodeName"'),
  ]);
});
