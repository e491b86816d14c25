/** Upstream's warnings for pods and templates: valid settings that are rarely intended. */
import type { Container, ContainerPort, PodSpec } from '../../../generated/types/core-v1.ts';
import { ipWarnings } from '../../addresses.ts';
import { isWholeQuantity } from '../../quantity.ts';
import { sortedKeys } from '../../text.ts';
import { appArmorPrefix, profileOf } from './app-armor.ts';
import { seccompPod, seccompPrefix } from './pod-annotations.ts';
import { nodeKeyWarnings, nodeLabelAdvice, nodeTermWarnings } from './node-label-warnings.ts';
import { volumeWarnings } from './volume-warnings.ts';
import { sameTyped } from '../../../base/same-json.ts';
import { firstIndex } from '../../list-search.ts';

interface PodLike {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> | undefined } | undefined;
  readonly spec?: PodSpec | undefined;
}

type Placed = readonly [container: Container, path: string];

/** `prefix` is '' for a pod and `spec.template.` for a template. */
export function podWarnings({ metadata, spec }: PodLike, prefix: string): readonly string[] {
  const {
    containers = [],
    initContainers = [],
    ephemeralContainers = [],
    terminationGracePeriodSeconds: grace = 0,
    overhead,
  } = spec ?? { containers: [] };
  const field = `${prefix}spec`;
  const annotations = metadata?.annotations ?? {};
  const placed = (
    [
      ['initContainers', initContainers],
      ['containers', containers],
      ['ephemeralContainers', ephemeralContainers as readonly Container[]],
    ] as const
  ).flatMap(([name, list]) =>
    list.map((container, index): Placed => [container, `${field}.${name}[${String(index)}]`]),
  );
  if (spec === undefined) return [];
  return [
    ...placementWarnings(spec, field),
    ...annotationWarnings(annotations, `${prefix}metadata.annotations`),
    ...volumeWarnings(spec.volumes, `${field}.volumes`),
    ...listWarnings(spec, field),
    ...byteWarnings({ [`${field}.overhead`]: overhead }),
    ...profileWarnings(annotations, seccompPod, [spec.securityContext?.seccompProfile], prefix),
    ...placed.flatMap(([container, path]) => [
      ...containerProfileWarnings(annotations, spec, container, prefix),
      ...containerWarnings(container, path),
    ]),
    ...portWarnings(placed),
    ...portNameWarnings(placed),
    ...(grace < 0
      ? [`${field}.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1`]
      : []),
    ...affinityWarnings(spec, `${field}.affinity`),
    ...(spec.dnsConfig?.nameservers ?? []).flatMap((ip, index) =>
      ipWarnings(ip, `${field}.dnsConfig.nameservers[${String(index)}]`),
    ),
    ...(spec.hostAliases ?? []).flatMap(({ ip }, index) => ipWarnings(ip, `${field}.hostAliases[${String(index)}].ip`)),
  ];
}

const matchesNothing = 'a null labelSelector results in matching no pod';

/** Warns about deprecated node labels, and about label selectors that match no pod. */
function placementWarnings(
  { nodeSelector, affinity, topologySpreadConstraints = [] }: PodSpec,
  field: string,
): readonly string[] {
  const {
    requiredDuringSchedulingIgnoredDuringExecution: required,
    preferredDuringSchedulingIgnoredDuringExecution: preferred = [],
  } = affinity?.nodeAffinity ?? {};
  const path = `${field}.affinity.nodeAffinity`;
  return [
    ...sortedKeys(nodeSelector ?? {}).flatMap((key) => {
      const advice = nodeLabelAdvice(key);
      return advice === undefined ? [] : [`${field}.nodeSelector[${key}]: ${advice}`];
    }),
    ...(required?.nodeSelectorTerms ?? []).flatMap((term, index) =>
      nodeTermWarnings(
        term,
        `${path}.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[${String(index)}]`,
      ),
    ),
    ...preferred.flatMap(({ preference }, index) =>
      nodeTermWarnings(
        preference,
        `${path}.preferredDuringSchedulingIgnoredDuringExecution[${String(index)}].preference`,
        true,
      ),
    ),
    ...topologySpreadConstraints.flatMap(({ topologyKey, labelSelector }, index) => {
      const at = `${field}.topologySpreadConstraints[${String(index)}]`;
      return [
        ...nodeKeyWarnings(topologyKey, `${at}.topologyKey`),
        ...(labelSelector === undefined ? [`${at}.labelSelector: ${matchesNothing}`] : []),
      ];
    }),
  ];
}

function affinityWarnings({ affinity }: PodSpec, field: string): readonly string[] {
  return (['podAffinity', 'podAntiAffinity'] as const).flatMap((kind) => {
    const {
      requiredDuringSchedulingIgnoredDuringExecution: required = [],
      preferredDuringSchedulingIgnoredDuringExecution: preferred = [],
    } = affinity?.[kind] ?? {};
    const missing = (term: { readonly labelSelector?: unknown }, path: string): readonly string[] =>
      term.labelSelector === undefined ? [`${path}.labelSelector: ${matchesNothing}`] : [];
    return [
      ...required.flatMap((term, index) =>
        missing(term, `${field}.${kind}.requiredDuringSchedulingIgnoredDuringExecution[${String(index)}]`),
      ),
      ...preferred.flatMap(({ podAffinityTerm }, index) =>
        missing(
          podAffinityTerm,
          `${field}.${kind}.preferredDuringSchedulingIgnoredDuringExecution[${String(index)}].podAffinityTerm`,
        ),
      ),
    ];
  });
}

type Annotations = Readonly<Record<string, string>>;

const sysctlsInstead = 'non-functional in v1.11+; use the "sysctls" field instead';
const replaced: Readonly<Record<string, string>> = {
  'scheduler.alpha.kubernetes.io/critical-pod': 'non-functional in v1.16+; use the "priorityClassName" field instead',
  'security.alpha.kubernetes.io/sysctls': sysctlsInstead,
  'security.alpha.kubernetes.io/unsafe-sysctls': sysctlsInstead,
};

function annotationWarnings(annotations: Annotations, field: string): readonly string[] {
  return Object.entries(replaced).flatMap(([key, text]) =>
    Object.hasOwn(annotations, key) ? [`${field}[${key}]: ${text}`] : [],
  );
}

const seccompInstead = 'non-functional in v1.27+; use the "seccompProfile" field instead';

/** Warns about a profile annotation when no field sets the same profile. */
function profileWarnings(
  annotations: Annotations,
  key: string,
  fields: readonly unknown[],
  prefix: string,
  text = seccompInstead,
): readonly string[] {
  return Object.hasOwn(annotations, key) && fields.every((one) => one === undefined)
    ? [`${prefix}metadata.annotations[${key}]: ${text}`]
    : [];
}

/**
 * AppArmor annotations of pods are already converted to fields. In a template, an equal profile of the whole pod
 * suppresses the warning.
 */
function containerProfileWarnings(
  annotations: Annotations,
  spec: PodSpec,
  { name, securityContext }: Container,
  prefix: string,
): readonly string[] {
  const key = `${appArmorPrefix}${name}`;
  const shared = spec.securityContext?.appArmorProfile;
  const appArmor = [
    securityContext?.appArmorProfile,
    sameTyped(shared, profileOf(annotations[key] ?? '')) ? shared : undefined,
  ];
  return [
    ...profileWarnings(annotations, `${seccompPrefix}${name}`, [securityContext?.seccompProfile], prefix),
    ...(prefix === ''
      ? []
      : profileWarnings(
          annotations,
          key,
          appArmor,
          prefix,
          'deprecated since v1.30; use the "appArmorProfile" field instead',
        )),
  ];
}

function listWarnings({ hostAliases = [], imagePullSecrets = [] }: PodSpec, field: string): readonly string[] {
  const [addresses, secrets] = [hostAliases.map(({ ip }) => ip), imagePullSecrets.map(({ name }) => name ?? '')];
  const repeated = (list: readonly string[], path: string, member: string): readonly string[] =>
    list.flatMap((text, index) =>
      firstIndex(list, text) < index
        ? [`${path}[${String(index)}].${member}: duplicate ${member} ${JSON.stringify(text)}`]
        : [],
    );
  return [
    ...repeated(addresses, `${field}.hostAliases`, 'ip'),
    ...repeated(secrets, `${field}.imagePullSecrets`, 'name'),
    ...secrets.flatMap((name, index) =>
      name === '' ? [`${field}.imagePullSecrets[${String(index)}].name: invalid empty name ""`] : [],
    ),
  ];
}

/** Warns about fractional bytes. */
function byteWarnings(lists: Readonly<Record<string, object | undefined>>): readonly string[] {
  return ['memory', 'ephemeral-storage'].flatMap((name) =>
    Object.entries(lists).flatMap(([field, list]) => {
      const value = (list as Readonly<Record<string, string>> | undefined)?.[name];
      return value === undefined || isWholeQuantity(value)
        ? []
        : [`${field}[${name}]: fractional byte value "${value}" is invalid, must be an integer`];
    }),
  );
}

function containerWarnings({ resources, env = [] }: Container, field: string): readonly string[] {
  const names = new Set<string>();
  const hidden = env.flatMap(({ name, value = '', valueFrom }, index) => {
    const again = names.has(name);
    names.add(name);
    const reference = `$(${name})`;
    const bad = again && (valueFrom !== undefined || value === reference || !value.includes(reference));
    return bad
      ? [
          `${field}.env[${String(index)}]: hides previous definition of "${name}", which may be dropped when using apply`,
        ]
      : [];
  });
  return [
    ...byteWarnings({
      [`${field}.resources.limits`]: resources?.limits,
      [`${field}.resources.requests`]: resources?.requests,
    }),
    ...hidden,
  ];
}

function portWarnings(containers: readonly Placed[]): readonly string[] {
  const warnings: string[] = [];
  const known = new Map<string, (readonly [port: ContainerPort, path: string])[]>();
  for (const [container, path] of containers) {
    for (const [index, port] of (container.ports ?? []).entries()) {
      const field = `${path}.ports[${String(index)}]`;
      const { name = '', hostPort = 0, containerPort, protocol = '', hostIP = '' } = port;
      if (hostIP !== '' && hostPort === 0)
        warnings.push(
          `${field}: hostIP set without hostPort: {Name:${name} HostPort:0 ContainerPort:${String(containerPort)} Protocol:${protocol} HostIP:${hostIP}}`,
        );
      const key = `${String(containerPort)}/${protocol}`;
      const others = known.get(key) ?? [];
      for (const [other, at] of others) {
        const relation = portRelation(port, other);
        if (relation !== undefined) warnings.push(`${field}: ${relation} port definition with ${at}`);
      }
      known.set(key, [...others, [port, field]]);
    }
  }
  return warnings;
}

/** A lookup by name finds only the first port. */
function portNameWarnings(containers: readonly Placed[]): readonly string[] {
  const first = new Map<string, string>();
  return containers.flatMap(([{ ports = [] }, path]) =>
    ports.flatMap(({ name = '' }, index) => {
      const field = `${path}.ports[${String(index)}]`;
      const other = first.get(name);
      if (name === '') return [];
      if (other === undefined) first.set(name, field);
      return other === undefined
        ? []
        : [
            `${field}: duplicate port name ${JSON.stringify(name)} with ${other}, services and probes that select ports by name will use ${other}`,
          ];
    }),
  );
}

function portRelation(port: ContainerPort, other: ContainerPort): string | undefined {
  const [host, otherHost, ip, otherIp] = [
    port.hostPort ?? 0,
    other.hostPort ?? 0,
    port.hostIP ?? '',
    other.hostIP ?? '',
  ];
  if (host === otherHost && ip === otherIp) return 'duplicate';
  if (host === 0 || otherHost === 0) return 'overlapping';
  return host === otherHost && (ip === '') !== (otherIp === '') ? 'dangerously ambiguous' : undefined;
}
