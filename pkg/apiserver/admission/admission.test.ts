import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import { put, testDeps, user } from '../authentication/testdata/deps.ts';
import { buildAdmission } from './admission.ts';
import { admit, allow, config, namespaceWith, pod, refusal } from './testdata/admit.ts';
import { evaluatePod } from './pod-security-policy.ts';
import { recordedScenarios } from '../../base/testing/recorded.ts';

describe('a plain pod', () => {
  test('is not changed by a second round, which a webhook may request', async () => {
    const deps = await namespaceWith();
    const { object } = await admit(deps, pod('a', { automountServiceAccountToken: undefined }));
    expect((await admit(deps, object)).object).toEqual(object);
  });

  test('gets account, token volume, tolerations and priority', async () => {
    const deps = await namespaceWith();
    const { object } = await admit(
      deps,
      pod('a', { automountServiceAccountToken: undefined, initContainers: [{ name: 'i', image: 'x' }] }),
    );
    const spec = object['spec'] as {
      volumes: { name: string; projected: JsonObject }[];
      containers: JsonObject[];
      initContainers: JsonObject[];
    };
    expect(spec.volumes[0]?.name).toMatch(/^kube-api-access-[a-z0-9]{5}$/);
    expect(spec.volumes[0]?.projected).toEqual({
      sources: [
        { serviceAccountToken: { expirationSeconds: 3607, path: 'token' } },
        { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
        {
          downwardAPI: {
            items: [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }],
          },
        },
      ],
      defaultMode: 420,
    });
    const mount = {
      name: spec.volumes[0]?.name,
      readOnly: true,
      mountPath: '/var/run/secrets/kubernetes.io/serviceaccount',
    };
    expect([spec.containers[0]?.['volumeMounts'], spec.initContainers[0]?.['volumeMounts']]).toEqual([
      [mount],
      [mount],
    ]);
    expect(object['spec']).toMatchObject({
      serviceAccountName: 'default',
      serviceAccount: 'default',
      priority: 0,
      preemptionPolicy: 'PreemptLowerPriority',
    });
    expect(
      (object['spec'] as { tolerations: JsonObject[] }).tolerations.map((toleration) => toleration['key']),
    ).toEqual(['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable']);
  });

  test('without containers is rejected by validation, not by admission', async () => {
    const { object } = await admit(
      await namespaceWith(),
      pod('a', { containers: null, automountServiceAccountToken: true }),
    );
    expect(object['spec']).toMatchObject({ serviceAccountName: 'default' });
  });

  test('keeps priority and preemption policy when an update leaves them out', async () => {
    const { object } = await admit(await namespaceWith(), pod('a'), {
      old: pod('a', { priority: 7, preemptionPolicy: 'Never' }),
    });
    expect(object['spec']).toMatchObject({ priority: 7, preemptionPolicy: 'Never' });
  });

  test('is rejected when its account or class does not exist', async () => {
    const deps = await namespaceWith();
    await expect(admit(deps, pod('x', { serviceAccountName: 'absent' }))).rejects.toMatchObject(
      refusal('pods "x" is forbidden: error looking up service account ns/absent: serviceaccount "absent" not found'),
    );
    await expect(admit(deps, pod('x', { priorityClassName: 'absent' }))).rejects.toMatchObject(
      refusal('pods "x" is forbidden: no PriorityClass with name absent was found'),
    );
    await expect(admit(deps, pod('x', { priority: 5 }))).rejects.toMatchObject(
      refusal(
        'pods "x" is forbidden: the integer value of priority (5) must not be provided in pod spec; priority admission controller computed 0 from the given PriorityClass name',
      ),
    );
    await expect(admit(deps, pod('x', { runtimeClassName: 'absent' }))).rejects.toMatchObject(
      refusal('pods "x" is forbidden: pod rejected: RuntimeClass "absent" not found'),
    );
    await expect(admit(deps, pod('x'), { namespace: 'none' })).rejects.toMatchObject(
      refusal('namespaces "none" not found', 404),
    );
  });
});

describe('namespaces', () => {
  test('reject new objects while terminating, and three cannot be deleted', async () => {
    const deps = testDeps();
    await put(deps, '', 'namespaces', {
      kind: 'Namespace',
      apiVersion: 'v1',
      metadata: { name: 'ns', deletionTimestamp: '2026-03-01T11:59:00Z' } as never,
      status: { phase: 'Terminating' },
    });
    await expect(
      admit(deps, { kind: 'ConfigMap', metadata: { name: 'late' } }, { resource: 'configmaps' }),
    ).rejects.toMatchObject({
      ...refusal(
        'configmaps "late" is forbidden: unable to create new content in namespace ns because it is being terminated',
      ),
      details: {
        name: 'late',
        kind: 'configmaps',
        causes: [
          { reason: 'NamespaceTerminating', message: 'namespace ns is being terminated', field: 'metadata.namespace' },
        ],
      },
    });
    await expect(
      admit(
        deps,
        { kind: 'Namespace', metadata: { name: 'kube-system' } },
        { resource: 'namespaces', namespace: 'kube-system', operation: 'DELETE' },
      ),
    ).rejects.toMatchObject(refusal('namespaces "kube-system" is forbidden: this namespace may not be deleted'));
  });
});

describe('LimitRanger', () => {
  test('sets defaults and records them in an annotation', async () => {
    const deps = await namespaceWith();
    await put(deps, '', 'limitranges', {
      kind: 'LimitRange',
      apiVersion: 'v1',
      metadata: { namespace: 'ns', name: 'l' },
      spec: {
        limits: [
          {
            type: 'Container',
            default: { cpu: '500m', memory: '256Mi' },
            defaultRequest: { cpu: '100m', memory: '256Mi' },
          },
        ],
      },
    });
    const { object } = await admit(
      deps,
      pod('b', { containers: [{ name: 'c', image: 'x', resources: { requests: { cpu: '200m' } } }] }),
    );
    expect((object['metadata'] as { annotations: JsonObject }).annotations['kubernetes.io/limit-ranger']).toBe(
      'LimitRanger plugin set: memory request for container c; cpu, memory limit for container c',
    );
    expect((object['spec'] as { containers: JsonObject[] }).containers[0]?.['resources']).toEqual({
      limits: { cpu: '500m', memory: '256Mi' },
      requests: { cpu: '200m', memory: '256Mi' },
    });
  });

  test('checks pods and claims against their bounds', async () => {
    const deps = await namespaceWith();
    await put(deps, '', 'limitranges', {
      kind: 'LimitRange',
      apiVersion: 'v1',
      metadata: { namespace: 'ns', name: 'l' },
      spec: {
        limits: [
          { type: 'Pod', max: { cpu: '1' }, min: { memory: '100Mi' } },
          { type: 'PersistentVolumeClaim', max: { storage: '2Gi' }, min: { storage: '1Gi' } },
        ],
      },
    });
    await expect(admit(deps, pod('a'))).rejects.toMatchObject(
      refusal(
        'pods "a" is forbidden: [minimum memory usage per Pod is 100Mi.  No request is specified, maximum cpu usage per Pod is 1.  No limit is specified]',
      ),
    );
    const container = (name: string, limits: JsonObject) => ({
      name,
      image: 'x',
      resources: { limits, requests: limits },
    });
    await expect(
      admit(
        deps,
        pod('b', { containers: [container('a', { cpu: '700m', memory: '100Mi' }), container('b', { cpu: '700m' })] }),
      ),
    ).rejects.toMatchObject(refusal('pods "b" is forbidden: maximum cpu usage per Pod is 1, but limit is 1400m'));
    const claim = (storage: string) => ({
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'big' },
      spec: { storageClassName: 'x', resources: { requests: { storage } } },
    });
    await expect(admit(deps, claim('3Gi'), { resource: 'persistentvolumeclaims' })).rejects.toMatchObject(
      refusal(
        'persistentvolumeclaims "big" is forbidden: maximum storage usage per PersistentVolumeClaim is 2Gi, but request is 3Gi',
      ),
    );
  });
});

describe('defaults of storage and ingress', () => {
  test('the newest default class applies; "" means no class', async () => {
    const deps = await namespaceWith();
    const classOf = (name: string, creationTimestamp: string) => ({
      kind: 'StorageClass',
      apiVersion: 'storage.k8s.io/v1',
      metadata: {
        name,
        creationTimestamp,
        annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
      } as never,
    });
    await put(deps, 'storage.k8s.io', 'storageclasses', classOf('new', '2026-03-01T11:00:00Z'));
    await put(deps, 'storage.k8s.io', 'storageclasses', classOf('old', '2026-01-01T11:00:00Z'));
    const claim = (spec: JsonObject) =>
      admit(
        deps,
        { kind: 'PersistentVolumeClaim', metadata: { name: 'c' }, spec },
        { resource: 'persistentvolumeclaims' },
      );
    expect((await claim({})).object).toMatchObject({
      spec: { storageClassName: 'new' },
      metadata: { finalizers: ['kubernetes.io/pvc-protection'] },
    });
    expect((await claim({ storageClassName: '' })).object).toMatchObject({ spec: { storageClassName: '' } });
  });
});

describe('NodeRestriction', () => {
  const w1 = user('system:node:w1-k8s', 'system:nodes');
  const node = (name: string, labels: JsonObject = {}, spec: JsonObject = {}) => ({
    kind: 'Node',
    apiVersion: 'v1',
    metadata: { name, labels },
    spec,
  });
  const write = async (object: JsonObject, old?: JsonObject) =>
    admit(testDeps(), object, { as: w1, resource: 'nodes', namespace: '', ...(old === undefined ? {} : { old }) });

  test('a kubelet writes its own node, but not the labels and taints that isolate it', async () => {
    await expect(write(node('w2-k8s'))).rejects.toMatchObject(
      refusal('nodes "w2-k8s" is forbidden: node "w1-k8s" is not allowed to modify node "w2-k8s"'),
    );
    await expect(write(node('w1-k8s', { 'kubernetes.io/bogus': 'y' }))).rejects.toMatchObject(
      refusal(
        'nodes "w1-k8s" is forbidden: node "w1-k8s" is not allowed to set the following labels: kubernetes.io/bogus',
      ),
    );
    const made = await write(
      node('w1-k8s', { 'kubernetes.io/hostname': 'w1-k8s', 'node.kubernetes.io/x': '1', plain: 'a' }),
    );
    expect(made.object).toMatchObject({
      spec: { taints: [{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }] },
    });
    await expect(
      write(node('w1-k8s', { 'node-restriction.kubernetes.io/x': 'y' }), node('w1-k8s')),
    ).rejects.toMatchObject(
      refusal('nodes "w1-k8s" is forbidden: is not allowed to modify labels: node-restriction.kubernetes.io/x'),
    );
    await expect(
      write(node('w1-k8s', {}, { taints: [] }), node('w1-k8s', {}, { taints: [{ key: 'a', effect: 'NoSchedule' }] })),
    ).rejects.toMatchObject(refusal('nodes "w1-k8s" is forbidden: node "w1-k8s" is not allowed to modify taints'));
  });

  test('creates mirror pods on its own node only', async () => {
    const deps = await namespaceWith();
    const as = { as: w1 };
    const mirror = (spec: JsonObject) => ({
      ...pod('m', spec),
      metadata: { name: 'm', annotations: { 'kubernetes.io/config.mirror': 'x' } },
    });
    await expect(admit(deps, pod('m', { nodeName: 'w1-k8s' }), as)).rejects.toMatchObject(
      refusal(
        'pods "m" is forbidden: pod does not have "kubernetes.io/config.mirror" annotation, node "w1-k8s" can only create mirror pods',
      ),
    );
    await expect(admit(deps, mirror({ nodeName: 'w2-k8s' }), as)).rejects.toMatchObject(
      refusal('pods "m" is forbidden: node "w1-k8s" can only create pods with spec.nodeName set to itself'),
    );
    await expect(
      admit(deps, mirror({ nodeName: 'w1-k8s', volumes: [{ name: 's', secret: { secretName: 's' } }] }), as),
    ).rejects.toMatchObject(refusal('pods "m" is forbidden: a mirror pod may not reference secrets'));
    await expect(admit(deps, mirror({ nodeName: 'w1-k8s' }), as)).rejects.toMatchObject(
      refusal('pods "m" is forbidden: node "w1-k8s" can only create pods with an owner reference set to itself'),
    );
    const { metadata } = await put(deps, '', 'nodes', node('w1-k8s'));
    const owned = (spec: JsonObject) => {
      const made = mirror({ nodeName: 'w1-k8s', ...spec });
      return {
        ...made,
        metadata: {
          ...made.metadata,
          ownerReferences: [
            {
              apiVersion: 'v1',
              kind: 'Node',
              name: 'w1-k8s',
              uid: (metadata as { uid: string }).uid,
              controller: true,
            },
          ],
        },
      };
    };
    await expect(admit(deps, owned({}), as)).resolves.toBeDefined();
    await expect(
      admit(deps, owned({ volumes: [{ name: 'c', persistentVolumeClaim: { claimName: 'c' } }] }), as),
    ).rejects.toMatchObject(
      refusal('pods "m" is forbidden: node "w1-k8s" can not create pods that reference persistentvolumeclaims'),
    );
  });

  test('cannot request pod certificates in 1.36, where their feature gate is off', async () => {
    const requested = admit(
      { ...(await namespaceWith()), features: featuresOfVersion('1.36') },
      { kind: 'PodCertificateRequest', metadata: { name: 'r' } },
      { as: w1, group: 'certificates.k8s.io', resource: 'podcertificaterequests' },
    );
    await expect(requested).rejects.toMatchObject(
      refusal(
        'podcertificaterequests.certificates.k8s.io "r" is forbidden: PodCertificateRequest feature gate is disabled',
      ),
    );
  });

  test('gets tokens for the audiences in the volumes of its pods', async () => {
    const deps = await namespaceWith();
    const deny: Authorizer = { ...allow, authorize: () => Promise.resolve({ allowed: undefined, reason: '' }) };
    const plugins = buildAdmission(config, { authorizer: deny }, deps).filter(({ name }) => name === 'NodeRestriction');
    const volumes = [
      { name: 't', projected: { sources: [{ serviceAccountToken: { path: 't', audience: 'vault' } }] } },
      { name: 'd', csi: { driver: 'd.example.com' } },
    ];
    const { metadata } = await put(deps, '', 'pods', {
      ...pod('p', { nodeName: 'w1-k8s', volumes }),
      metadata: { name: 'p', namespace: 'ns' },
    });
    await put(deps, 'storage.k8s.io', 'csidrivers', {
      kind: 'CSIDriver',
      metadata: { name: 'd.example.com' },
      spec: { tokenRequests: [{ audience: 'disk' }] },
    });
    const send = (...audiences: readonly string[]) =>
      admit(
        deps,
        {
          kind: 'TokenRequest',
          metadata: { name: 'default' },
          spec: {
            audiences,
            boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name: 'p', uid: (metadata as { uid: string }).uid },
          },
        },
        { as: w1, resource: 'serviceaccounts', subresource: 'token' },
        plugins,
      );
    await expect(send('vault')).resolves.toBeDefined();
    await expect(send('disk')).resolves.toBeDefined();
    await expect(send('bank')).rejects.toMatchObject(
      refusal(
        'serviceaccounts "default" is forbidden: audience "bank" not found in pod spec volume, system:node:w1-k8s is not authorized to request tokens for this audience',
      ),
    );
    await expect(send('vault', 'disk')).rejects.toMatchObject(
      refusal('serviceaccounts "default" is forbidden: node may only request 0 or 1 audiences'),
    );
  });
});

describe('PodSecurity, compared with responses of a real server', () => {
  interface Step {
    readonly id: string;
    readonly method?: string;
    readonly path: string;
    readonly body?: JsonObject;
    readonly expect: { readonly status: number; readonly warnings?: readonly string[]; readonly body?: JsonObject };
  }
  interface Scenario {
    readonly name: string;
    readonly namespaceLabels: JsonObject;
    readonly steps: readonly Step[];
  }
  for (const scenario of recordedScenarios<Scenario>()) {
    if (!['podsecurity-baseline', 'podsecurity-warn-and-audit'].includes(scenario.name)) continue;
    test(scenario.name, async () => {
      const deps = await namespaceWith(scenario.namespaceLabels);
      for (const step of scenario.steps.filter((candidate) => candidate.method === 'POST')) {
        const group = /^\/apis\/([^/]+)/.exec(step.path)?.[1] ?? '';
        const resource = /\/([a-z]+)(\?.*)?$/.exec(step.path)?.[1] ?? '';
        const response = await admit(deps, step.body as JsonObject, { group, resource }).then(
          ({ warnings }) => ({ status: 201, message: null, warnings }),
          (err: { status: number; message: string }) => ({ status: err.status, message: err.message, warnings: [] }),
        );
        expect([
          step.id,
          response.status,
          response.message,
          response.warnings.map((text) => `299 - ${JSON.stringify(text)}`),
        ]).toEqual([step.id, step.expect.status, step.expect.body?.['/message'] ?? null, step.expect.warnings ?? []]);
      }
    });
  }

  test('invalid labels are rejected, stricter ones warn about existing pods', async () => {
    const deps = await namespaceWith();
    for (const name of ['bad', 'bad2'])
      await put(deps, '', 'pods', { ...pod(name, { hostNetwork: true }), metadata: { namespace: 'ns', name } });
    const label = (labels: JsonObject) =>
      admit(
        deps,
        { kind: 'Namespace', metadata: { name: 'ns', labels } },
        { resource: 'namespaces', old: { kind: 'Namespace', metadata: { name: 'ns' } } },
      );
    await expect(label({ 'pod-security.kubernetes.io/enforce': 'bogus' })).rejects.toMatchObject(
      refusal(
        'Namespace "ns" is invalid: metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: "bogus": must be one of privileged, baseline, restricted',
        422,
      ),
    );
    const owner = {
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'r', uid: 'r', controller: true }],
    };
    for (const name of ['r-2', 'r-1'])
      await put(deps, '', 'pods', {
        ...pod(name, {
          hostPID: true,
          hostNetwork: true,
          containers: [{ name: 'c', image: 'x', ports: [{ containerPort: 80, hostPort: 80 }] }],
        }),
        metadata: { namespace: 'ns', name, ...owner } as never,
      });
    expect((await label({ 'pod-security.kubernetes.io/enforce': 'baseline' })).warnings).toEqual([
      'existing pods in namespace "ns" violate the new PodSecurity enforce level "baseline:latest"',
      'bad (and 1 other pod): host namespaces',
      'r-1 (and 1 other pod): host namespaces, hostPort',
    ]);
  });

  test('requirements depend on the version of the policy', () => {
    const reasons = (spec: JsonObject, level: 'baseline' | 'restricted', version: string) =>
      evaluatePod(pod('a', spec) as never, { level, version }, '1.36').map(({ reason }) => reason);
    const sysctl = (name: string): JsonObject => ({ securityContext: { sysctls: [{ name, value: '1' }] } });
    expect([
      reasons(sysctl('net.ipv4.tcp_rmem'), 'baseline', 'v1.31'),
      reasons(sysctl('net.ipv4.tcp_rmem'), 'baseline', 'v1.32'),
    ]).toEqual([['forbidden sysctls'], []]);
    const unmasked = {
      hostUsers: false,
      containers: [{ name: 'c', image: 'x', securityContext: { procMount: 'Unmasked', runAsUser: 0 } }],
    };
    expect([reasons(unmasked, 'baseline', 'v1.34'), reasons(unmasked, 'baseline', 'latest')]).toEqual([
      ['procMount'],
      [],
    ]);
    expect(reasons(unmasked, 'restricted', 'latest')).toEqual([
      'allowPrivilegeEscalation != false',
      'unrestricted capabilities',
      'procMount',
      'seccompProfile',
    ]);
    expect(reasons({ os: { name: 'windows' } }, 'restricted', 'v1.24')).toContain('allowPrivilegeEscalation != false');
  });
});

describe('the plugin list', () => {
  test("is in upstream's order and rejects missing plugins", async () => {
    const names = buildAdmission(config, { authorizer: allow }, testDeps()).map((plugin) => plugin.name);
    expect(names.indexOf('NamespaceLifecycle')).toBe(0);
    expect(names.indexOf('ResourceQuota')).toBe(names.length - 1);
    expect(names).not.toContain('AlwaysPullImages');
    expect(() => buildAdmission({ ...config, enable: ['EventRateLimit'] }, { authorizer: allow }, testDeps())).toThrow(
      'admission plugin EventRateLimit needs its limits',
    );
    expect(() => buildAdmission({ ...config, disable: ['Bogus'] }, { authorizer: allow }, testDeps())).toThrow(
      'disable-admission-plugins plugin "Bogus" is unknown',
    );
    expect(() =>
      buildAdmission({ ...config, disable: ['NodeRestriction'] }, { authorizer: allow }, testDeps()),
    ).toThrow('[NodeRestriction] in enable-admission-plugins and disable-admission-plugins overlapped');
  });
});
