import type { Container, EnvVar, Pod, PodSpec, Volume } from '../../../../pkg/generated/types/core-v1.ts';
import { Choices } from './choices.ts';
import { generatePlan, type Plan, type Role } from './generate-lifecycle.ts';
import { type Edition, generateMounts, generateVolumes } from './generate-volumes.ts';

/** A mistake in the pod's only container, by the reason with which the kubelet reports it. */
export type Fault = 'FailedMount' | 'CreateContainerConfigError' | 'ErrImageNeverPull';

export interface GeneratedPod {
  readonly name: string;
  readonly pod: Pod;
  /** In the order in which the containers start. */
  readonly plans: readonly Plan[];
  readonly fault: Fault | undefined;
}

export function podMetadata(edition: Edition): Pick<Pod['metadata'], 'labels' | 'annotations'> {
  return { labels: { edition, valueOf: 'label' }, annotations: { note: `"${edition}"\n\té\\` } };
}

function environment(choose: Choices, pod: string): Pick<Container, 'env' | 'envFrom'> {
  const field = (name: string, fieldPath: string): EnvVar => ({ name, valueFrom: { fieldRef: { fieldPath } } });
  return {
    env: [
      { name: 'PLAIN', value: 'plain' },
      { name: 'EMPTY', value: '' },
      field('POD_NAME', 'metadata.name'),
      ...choose.some<EnvVar>(
        0.3,
        { name: 'EXPANDED', value: '$(PLAIN) $$(PLAIN) $(LATER) $(toString) $(KUBERNETES_SERVICE_PORT) $(' },
        { name: 'LATER', value: 'later' },
        { name: '__proto__', value: 'own' },
        { name: 'KUBERNETES_PORT', value: 'overridden' },
        field('POD_IP', 'status.podIP'),
        field('HOST_IPS', 'status.hostIPs'),
        field('NODE', 'spec.nodeName'),
        field('ACCOUNT', 'spec.serviceAccountName'),
        field('LABEL', "metadata.labels['valueOf']"),
        field('NO_LABEL', "metadata.labels['constructor']"),
        { name: 'MEMORY', valueFrom: { resourceFieldRef: { resource: 'limits.memory', divisor: '1Mi' } } },
        { name: 'CPU', valueFrom: { resourceFieldRef: { resource: 'requests.cpu' } } },
        { name: 'FROM_MAP', valueFrom: { configMapKeyRef: { name: pod, key: '__proto__' } } },
        { name: 'FROM_SECRET', valueFrom: { secretKeyRef: { name: pod, key: 'constructor' } } },
        { name: 'NO_KEY', valueFrom: { configMapKeyRef: { name: pod, key: 'toString', optional: true } } },
        { name: 'NO_SECRET_KEY', valueFrom: { secretKeyRef: { name: pod, key: 'valueOf', optional: true } } },
      ),
    ],
    envFrom: choose.some(
      0.25,
      { configMapRef: { name: pod } },
      { secretRef: { name: pod }, ...choose.maybe(0.5, { prefix: 'S_' }) },
      { configMapRef: { name: 'missing', optional: true } },
    ),
  };
}

function podSettings(choose: Choices): Partial<PodSpec> {
  const hostNetwork = choose.chance(0.15);
  const dnsPolicy = choose.one('ClusterFirst', 'ClusterFirst', 'ClusterFirstWithHostNet', 'Default', 'None');
  const dnsConfig = {
    nameservers: ['192.0.2.1', ...choose.some(0.5, '192.0.2.2', '192.0.2.3')],
    searches: choose.some(0.5, 'example.com', 'svc.cluster.local', 'example.org.'),
    options: choose.some(0.5, { name: 'ndots', value: '2' }, { name: 'edns0' }),
  };
  return {
    hostNetwork,
    dnsPolicy,
    ...(dnsPolicy === 'None' ? { dnsConfig } : choose.maybe(0.3, { dnsConfig })),
    ...choose.maybe(0.3, { hostAliases: [{ ip: '192.0.2.9', hostnames: ['a.example', 'b.example'] }] }),
    ...choose.maybe(0.3, { hostname: 'named', ...choose.maybe(0.6, { subdomain: 'sub' }) }),
    ...(!hostNetwork && choose.maybe(0.2, { setHostnameAsFQDN: true })),
    ...choose.maybe(0.2, { automountServiceAccountToken: false }),
    ...choose.maybe(0.15, { shareProcessNamespace: true }),
    ...choose.maybe(0.1, { readinessGates: [{ conditionType: 'example.com/gate' }] }),
    securityContext: {
      ...choose.maybe(0.4, { fsGroup: 2000 }),
      ...choose.maybe(0.4, { runAsUser: 1000, ...choose.maybe(0.5, { runAsGroup: 3000 }) }),
      ...choose.maybe(0.2, { supplementalGroups: [4000] }),
    },
  };
}

function withFault(choose: Choices, fault: Fault, spec: PodSpec, pod: string): PodSpec {
  const [main] = spec.containers as readonly [Container];
  switch (fault) {
    case 'ErrImageNeverPull':
      return { ...spec, containers: [{ ...main, image: 'missing', imagePullPolicy: 'Never' }] };
    case 'CreateContainerConfigError': {
      const valueFrom = choose.one(
        { configMapKeyRef: { name: pod, key: 'toString' } },
        { secretKeyRef: { name: 'missing', key: 'a' } },
      );
      const mistake = choose.one<Partial<Container>>(
        { env: [...(main.env ?? []), { name: 'WRONG', valueFrom }] },
        { volumeMounts: [{ name: 'state', mountPath: '/state', subPathExpr: '$(constructor)' }] },
      );
      return { ...spec, containers: [{ ...main, ...mistake }] };
    }
    case 'FailedMount': {
      const missing = { name: 'missing', items: [] };
      const source = choose.one<Omit<Volume, 'name'>>(
        { configMap: missing },
        { secret: { secretName: pod, items: [{ key: 'valueOf', path: 'a' }] } },
        { projected: { sources: [{ configMap: missing }, { secret: missing }] } },
        { hostPath: { path: '/etc/hosts', type: 'Directory' } },
      );
      const volumeMounts = [...(main.volumeMounts ?? []), { name: 'wrong', mountPath: '/wrong' }];
      const volumes = [...(spec.volumes ?? []), { name: 'wrong', ...source }];
      return { ...spec, volumes, containers: [{ ...main, volumeMounts }] };
    }
  }
}

/** Returns the same pod for the same seed. */
export function generatePod(seed: number): GeneratedPod {
  const choose = new Choices(seed);
  const name = `seed-${seed}`;
  const fault = choose.chance(0.12)
    ? choose.one('FailedMount', 'FailedMount', 'CreateContainerConfigError', 'ErrImageNeverPull')
    : undefined;
  const settings = podSettings(choose);
  const podPolicy = choose.one('Always', 'Always', 'OnFailure', 'Never');
  const finishes = choose.chance(0.3);
  const volumes = generateVolumes(choose, name);
  const roles: readonly Role[] =
    fault === undefined
      ? [...choose.some(0.35, 'init', 'sidecar', 'init', 'sidecar'), 'main', ...choose.some(0.35, 'main')]
      : ['main'];
  const plans: Plan[] = [];
  for (const [index, role] of roles.entries()) {
    const named = (wanted: Role): readonly string[] => plans.filter((p) => p.role === wanted).map((p) => p.name);
    const port = settings.hostNetwork === true ? undefined : 8000 + index;
    const place = { name: `${role}${named(role).length}`, role, podPolicy, finishes, sidecars: named('sidecar'), port };
    plans.push(generatePlan(choose, place));
  }
  const container = ({ name: own, fields }: Plan): Container => ({
    name: own,
    image: 'busybox',
    imagePullPolicy: 'IfNotPresent',
    ...fields,
    ...environment(choose, name),
    ...choose.maybe(0.4, { resources: { requests: { cpu: '5m', memory: '8Mi' }, limits: { memory: '64Mi' } } }),
    ...choose.maybe(0.15, { securityContext: { runAsUser: 1001 } }),
    ...choose.maybe(0.2, { workingDir: '/tmp' }),
    volumeMounts: [{ name: 'state', mountPath: '/state' }, ...generateMounts(choose, volumes)],
  });
  const spec: PodSpec = {
    ...settings,
    restartPolicy: podPolicy,
    // Long enough that no container is killed, and that the order of termination is kept.
    terminationGracePeriodSeconds: 600,
    initContainers: plans.filter(({ role }) => role !== 'main').map(container),
    containers: plans.filter(({ role }) => role === 'main').map(container),
    volumes: [{ name: 'state', emptyDir: {} }, ...volumes],
  };
  // The finalizer keeps the pod's last status readable.
  const metadata = { name, finalizers: ['example.com/compare'], ...podMetadata('first-edition') };
  const whole = fault === undefined ? spec : withFault(choose, fault, spec, name);
  return { name, pod: { apiVersion: 'v1', kind: 'Pod', metadata, spec: whole, status: {} }, plans, fault };
}
