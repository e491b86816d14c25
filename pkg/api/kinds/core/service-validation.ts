import { ipFamily } from '../../../base/ip-address.ts';
import type { Service, ServicePort, ServiceSpec } from '../../../generated/types/core-v1.ts';
import { checkCidr, checkIp, cidrWarnings, ipWarnings, specialIpMessages } from '../../addresses.ts';
import type { FieldError } from '../../behavior.ts';
import { duplicate, forbidden, invalid, invalidAll, oneOf, optionalOneOf, required } from '../../field-errors.ts';
import { checkDns1123Label, checkDns1123Subdomain, checkPortNumber, checkQualifiedName } from '../../names.ts';
import { validateLabels } from '../../meta/validate.ts';
import { isHeadless } from '../../service-backends.ts';
import { isExposed, needsHealthPort } from './service-update.ts';
import { portErrors } from './probe-validation.ts';
import type { Features } from '../../features/features.ts';

const types = ['ClusterIP', 'ExternalName', 'LoadBalancer', 'NodePort'];
const protocols = ['SCTP', 'TCP', 'UDP'];
const affinityTimeoutMax = 86400;

function portErrorsOf(port: ServicePort, field: string, needsName: boolean, names: Set<string>): readonly FieldError[] {
  const errors: FieldError[] = [];
  const name = port.name ?? '';
  if (needsName && name === '') errors.push(required(`${field}.name`));
  else if (name !== '') {
    errors.push(...invalidAll(`${field}.name`, name, checkDns1123Label(name)));
    if (names.has(name)) errors.push(duplicate(`${field}.name`, name));
    names.add(name);
  }
  errors.push(
    ...invalidAll(`${field}.port`, port.port, checkPortNumber(port.port)),
    ...oneOf(`${field}.protocol`, port.protocol, protocols),
    ...portErrors(`${field}.targetPort`, port.targetPort),
  );
  if (port.appProtocol !== undefined)
    errors.push(...invalidAll(`${field}.appProtocol`, port.appProtocol, checkQualifiedName(port.appProtocol)));
  return errors;
}

function portListErrors(spec: ServiceSpec): readonly FieldError[] {
  const ports = spec.ports ?? [];
  if (ports.length === 0) return isHeadless(spec) || spec.type === 'ExternalName' ? [] : [required('spec.ports')];
  const names = new Set<string>();
  return ports.flatMap((port, index) => portErrorsOf(port, `spec.ports[${String(index)}]`, ports.length > 1, names));
}

function portConflicts(spec: ServiceSpec): readonly FieldError[] {
  const errors: FieldError[] = [];
  const numbers = new Set<string>();
  const nodePorts = new Set<string>();
  (spec.ports ?? []).forEach((port, index) => {
    const field = `spec.ports[${String(index)}]`;
    const key = `${port.protocol ?? ''}/${String(port.port)}`;
    if (numbers.has(key))
      errors.push(
        duplicate(field, {
          Name: '',
          Protocol: port.protocol ?? '',
          AppProtocol: null,
          Port: port.port,
          TargetPort: 0,
          NodePort: 0,
        }),
      );
    numbers.add(key);
    const nodePort = port.nodePort ?? 0;
    if (nodePort === 0) return;
    const nodeKey = `${port.protocol ?? ''}/${String(nodePort)}`;
    if (nodePorts.has(nodeKey)) errors.push(duplicate(`${field}.nodePort`, nodePort));
    nodePorts.add(nodeKey);
  });
  return errors;
}

function affinityErrors(spec: ServiceSpec): readonly FieldError[] {
  const errors: FieldError[] = [...oneOf('spec.sessionAffinity', spec.sessionAffinity, ['ClientIP', 'None'])];
  if (spec.sessionAffinity === 'ClientIP') {
    const seconds = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds;
    if (seconds === undefined)
      errors.push(required('spec.sessionAffinityConfig.clientIP.timeoutSeconds', 'must not be nil'));
    else if (seconds <= 0 || seconds > affinityTimeoutMax)
      errors.push(
        invalid(
          'spec.sessionAffinityConfig.clientIP.timeoutSeconds',
          seconds,
          `must be greater than 0 and less than ${String(affinityTimeoutMax)}`,
        ),
      );
  }
  return errors;
}

/** Validates addresses and IP families before allocation. */
export function clusterIpErrors(spec: ServiceSpec): readonly FieldError[] {
  const errors: FieldError[] = [];
  const list = spec.clusterIPs ?? [];
  if (spec.type === 'ExternalName') {
    if ((spec.ipFamilies ?? []).length > 0)
      errors.push(forbidden('spec.ipFamilies', 'may not be set for ExternalName services'));
    if (spec.ipFamilyPolicy !== undefined)
      errors.push(forbidden('spec.ipFamilyPolicy', 'may not be set for ExternalName services'));
    if (list.length > 0) errors.push(forbidden('spec.clusterIPs', 'may not be set for ExternalName services'));
    return errors;
  }
  if ((spec.clusterIP ?? '') === '' && list.length > 0)
    errors.push(invalid('spec.clusterIPs', list, 'must be empty when `clusterIP` is not specified'));
  else if ((spec.clusterIP ?? '') !== '' && list.length === 0) errors.push(required('spec.clusterIPs'));
  else if (list.length > 0 && list[0] !== spec.clusterIP)
    errors.push(invalid('spec.clusterIPs', list, 'first value must match `clusterIP`'));
  errors.push(...familyErrors(spec));
  const problems = addressProblems(list);
  errors.push(...problems);
  if (isHeadless(spec) && (spec.type === 'NodePort' || spec.type === 'LoadBalancer'))
    errors.push(invalid('spec.clusterIPs[0]', 'None', `may not be set to 'None' for ${spec.type} services`));
  if (list.length > 2) errors.push(invalid('spec.clusterIPs', list, 'may only hold up to 2 values'));
  // Invalid addresses have no IP family to compare.
  return problems.length > 0 ? errors : [...errors, ...familyMatchErrors(spec, list)];
}

function addressProblems(list: readonly string[]): readonly FieldError[] {
  return list.flatMap((ip, index) => {
    if (index > 0 || ip !== 'None') return invalidAll(`spec.clusterIPs[${String(index)}]`, ip, checkIp(ip));
    return list.length > 1 ? [invalid('spec.clusterIPs', list, "'None' must be the first and only value")] : [];
  });
}

function familyMatchErrors(spec: ServiceSpec, list: readonly string[]): readonly FieldError[] {
  const families = list.map(ipFamily);
  const oneEach = new Set(families).size === families.length || (list.length > 2 && new Set(families).size === 2);
  const errors: FieldError[] =
    list.length > 1 && !oneEach
      ? [invalid('spec.clusterIPs', list, 'may specify no more than one IP for each IP family')]
      : [];
  if (isHeadless(spec)) return errors;
  list.forEach((ip, index) => {
    const wanted = spec.ipFamilies?.[index];
    if ((wanted === 'IPv4' || wanted === 'IPv6') && families[index] !== wanted)
      errors.push(
        invalid(
          `spec.clusterIPs[${String(index)}]`,
          ip,
          `expected an ${wanted} value as indicated by \`ipFamilies[${String(index)}]\``,
        ),
      );
  });
  return errors;
}

function familyErrors(spec: ServiceSpec): readonly FieldError[] {
  const seen = new Set<string>();
  return [
    ...(spec.ipFamilies ?? []).flatMap((family, index): readonly FieldError[] => {
      const field = `spec.ipFamilies[${String(index)}]`;
      const errors: FieldError[] = [...optionalOneOf(field, family, ['IPv4', 'IPv6'])];
      if (seen.has(family)) errors.push(duplicate(field, family));
      seen.add(family);
      return errors;
    }),
    ...optionalOneOf('spec.ipFamilyPolicy', spec.ipFamilyPolicy, [
      'PreferDualStack',
      'RequireDualStack',
      'SingleStack',
    ]),
  ];
}

function trafficErrors(spec: ServiceSpec): readonly FieldError[] {
  const errors: FieldError[] = [];
  const external = spec.externalTrafficPolicy;
  if (isExposed(spec)) errors.push(...oneOf('spec.externalTrafficPolicy', external, ['Cluster', 'Local']));
  else if (external !== undefined)
    errors.push(invalid('spec.externalTrafficPolicy', external, 'may only be set for externally-accessible services'));
  const health = spec.healthCheckNodePort ?? 0;
  if (needsHealthPort(spec)) {
    errors.push(
      ...(health === 0
        ? [required('spec.healthCheckNodePort')]
        : invalidAll('spec.healthCheckNodePort', health, checkPortNumber(health))),
    );
  } else if (health !== 0)
    errors.push(
      invalid(
        'spec.healthCheckNodePort',
        health,
        "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'",
      ),
    );
  const internal = spec.internalTrafficPolicy;
  if (internal === undefined && (spec.type === 'ClusterIP' || spec.type === 'NodePort' || spec.type === 'LoadBalancer'))
    errors.push(required('spec.internalTrafficPolicy'));
  errors.push(...optionalOneOf('spec.internalTrafficPolicy', internal, ['Cluster', 'Local']));
  errors.push(
    ...optionalOneOf('spec.trafficDistribution', spec.trafficDistribution, [
      'PreferClose',
      'PreferSameZone',
      'PreferSameNode',
    ]),
  );
  return errors;
}

function loadBalancerErrors(spec: ServiceSpec): readonly FieldError[] {
  const errors: FieldError[] = [];
  const balancer = spec.type === 'LoadBalancer';
  const only = "may only be used when `type` is 'LoadBalancer'";
  const ranges = spec.loadBalancerSourceRanges ?? [];
  if (ranges.length > 0) {
    if (!balancer) errors.push(forbidden('spec.LoadBalancerSourceRanges', only));
    ranges.forEach((range, index) =>
      errors.push(...invalidAll(`spec.LoadBalancerSourceRanges[${String(index)}]`, range, checkCidr(range.trim()))),
    );
  }
  if (balancer && spec.allocateLoadBalancerNodePorts === undefined)
    errors.push(required('spec.allocateLoadBalancerNodePorts'));
  if (!balancer && spec.allocateLoadBalancerNodePorts !== undefined)
    errors.push(forbidden('spec.allocateLoadBalancerNodePorts', only));
  return [...errors, ...classErrors(spec)];
}

function classErrors({ type, loadBalancerClass: name }: ServiceSpec): readonly FieldError[] {
  if (name === undefined) return [];
  return type === 'LoadBalancer'
    ? invalidAll('spec.loadBalancerClass', name, checkQualifiedName(name))
    : [forbidden('spec.loadBalancerClass', "may only be used when `type` is 'LoadBalancer'")];
}

/** Checked only for ClusterIP. An ExternalName service may keep node ports. */
function nodePortErrors(spec: ServiceSpec): readonly FieldError[] {
  if (spec.type !== 'ClusterIP') return [];
  return (spec.ports ?? []).flatMap((port, index) =>
    (port.nodePort ?? 0) === 0
      ? []
      : [forbidden(`spec.ports[${String(index)}].nodePort`, "may not be used when `type` is 'ClusterIP'")],
  );
}

export function validateService(service: Service): readonly FieldError[] {
  const { spec } = service;
  const errors: FieldError[] = [
    ...annotationErrors(service),
    ...portListErrors(spec),
    ...validateLabels('spec.selector', spec.selector),
    ...affinityErrors(spec),
  ];
  if (((spec.type as string | undefined) ?? '') === '') errors.push(required('spec.type'));
  else errors.push(...optionalOneOf('spec.type', spec.type, types));
  errors.push(...clusterIpErrors(spec));
  (spec.externalIPs ?? []).forEach((ip, index) => {
    const field = `spec.externalIPs[${String(index)}]`;
    const messages = checkIp(ip);
    errors.push(...invalidAll(field, ip, messages.length > 0 ? messages : specialIpMessages(ip)));
  });
  if (spec.type === 'ExternalName') {
    const name = (spec.externalName ?? '').replace(/\.$/, '');
    errors.push(
      ...(name === ''
        ? [required('spec.externalName')]
        : invalidAll('spec.externalName', name, checkDns1123Subdomain(name))),
    );
  }
  return [
    ...errors,
    ...nodePortErrors(spec),
    ...portConflicts(spec),
    ...loadBalancerErrors(spec),
    ...trafficErrors(spec),
  ];
}

const rangesAnnotation = 'service.beta.kubernetes.io/load-balancer-source-ranges';
const [hintsAnnotation, modeAnnotation] = [
  'service.kubernetes.io/topology-aware-hints',
  'service.kubernetes.io/topology-mode',
];

function annotationErrors({ metadata, spec }: Service): readonly FieldError[] {
  const annotations: Readonly<Record<string, string | undefined>> = metadata?.annotations ?? {};
  const [hints, mode, ranges] = [
    annotations[hintsAnnotation],
    annotations[modeAnnotation],
    annotations[rangesAnnotation],
  ];
  const errors: FieldError[] = [];
  if (mode !== undefined && hints !== undefined && mode !== hints)
    errors.push(
      invalid(
        `metadata.annotations[${modeAnnotation}]`,
        mode,
        `must match annotations[${hintsAnnotation}] when both are specified`,
      ),
    );
  if (ranges === undefined || (spec.loadBalancerSourceRanges ?? []).length > 0) return errors;
  const field = `metadata.annotations[${rangesAnnotation}]`;
  if (spec.type !== 'LoadBalancer') errors.push(forbidden(field, "may only be used when `type` is 'LoadBalancer'"));
  for (const range of ranges.trim() === '' ? [] : ranges.split(','))
    errors.push(...invalidAll(field, range.trim(), checkCidr(range.trim())));
  return errors;
}

/** The first address is immutable. A second one may be added, and removed with the policy SingleStack. */
function addressChangeErrors(next: ServiceSpec, before: ServiceSpec): readonly FieldError[] {
  const [list, old] = [next.clusterIPs ?? [], before.clusterIPs ?? []];
  const shown = next.clusterIPs ?? null;
  if (isHeadless(next) && isHeadless(before)) return [];
  const fixed = (index: number): FieldError =>
    invalid(`spec.clusterIPs[${String(index)}]`, shown, 'may not change once set');
  if (old.length === list.length) return old.flatMap((ip, index) => (ip === list[index] ? [] : [fixed(index)]));
  const errors: FieldError[] = old.length > 0 && list.length > 0 && list[0] !== old[0] ? [fixed(0)] : [];
  if (old.length < list.length) return errors;
  if (list.length === 0) errors.push(invalid('spec.clusterIPs[0]', shown, 'primary clusterIP can not be unset'));
  if (list.length === 1 && next.ipFamilyPolicy !== 'SingleStack')
    errors.push(
      invalid(
        'spec.ipFamilyPolicy',
        next.ipFamilyPolicy ?? null,
        "must be set to 'SingleStack' when releasing the secondary clusterIP",
      ),
    );
  return errors;
}

function familyChangeErrors(next: ServiceSpec, before: ServiceSpec): readonly FieldError[] {
  const [list, old] = [next.ipFamilies ?? [], before.ipFamilies ?? []];
  const field = 'spec.ipFamilies[0]';
  const shown = next.ipFamilies ?? null;
  if (isHeadless(next) || isHeadless(before)) return [];
  if (old.length === list.length)
    return old.flatMap((family, index) =>
      family === list[index] ? [] : [invalid(field, shown, 'may not change once set')],
    );
  const errors: FieldError[] =
    old.length > 0 && list.length > 0 && list[0] !== old[0]
      ? [invalid(field, next.clusterIPs ?? null, 'may not change once set')]
      : [];
  if (old.length < list.length) return errors;
  if ((next.clusterIPs ?? []).length === 0) errors.push(invalid(field, shown, 'primary ipFamily can not be unset'));
  if (list.length === 1 && next.ipFamilyPolicy !== 'SingleStack')
    errors.push(
      invalid(
        'spec.ipFamilyPolicy',
        next.ipFamilyPolicy ?? null,
        "must be set to 'SingleStack' when releasing the secondary ipFamily",
      ),
    );
  return errors;
}

export function validateServiceUpdate(service: Service, old: Service): readonly FieldError[] {
  const errors: FieldError[] = [];
  const next = service.spec;
  const before = old.spec;
  if (before.type !== 'ExternalName' && next.type !== 'ExternalName')
    errors.push(...addressChangeErrors(next, before), ...familyChangeErrors(next, before));
  if (
    before.type === 'LoadBalancer' &&
    next.type === 'LoadBalancer' &&
    before.loadBalancerClass !== next.loadBalancerClass
  ) {
    errors.push(invalid('spec.loadBalancerClass', next.loadBalancerClass ?? null, 'may not change once set'));
  }
  if (
    needsHealthPort(before) &&
    needsHealthPort(next) &&
    (before.healthCheckNodePort ?? 0) !== (next.healthCheckNodePort ?? 0)
  )
    errors.push(forbidden('spec.healthCheckNodePort', 'field is immutable'));
  // Upstream validates the class twice.
  return [...errors, ...classErrors(next), ...validateService(service)];
}

/** Validates the status set by a load balancer: addresses with a mode, or DNS names. */
export function validateServiceStatus({ spec, status }: Service): readonly FieldError[] {
  const list = status?.loadBalancer?.ingress ?? [];
  const field = 'status.loadBalancer.ingress';
  if (spec.type !== 'LoadBalancer' && list.length > 0)
    return [forbidden(field, "may only be used when `spec.type` is 'LoadBalancer'")];
  return list.flatMap(({ ip = '', ipMode, hostname = '' }, index) => {
    const path = `${field}[${String(index)}]`;
    const errors: FieldError[] = ip === '' ? [] : [...invalidAll(`${path}.ip`, ip, checkIp(ip))];
    if (ipMode === undefined && ip !== '')
      errors.push(required(`${path}.ipMode`, 'must be specified when `ip` is set'));
    else if (ipMode !== undefined && ip === '')
      errors.push(forbidden(`${path}.ipMode`, 'may not be specified when `ip` is not set'));
    else errors.push(...optionalOneOf(`${path}.ipMode`, ipMode, ['Proxy', 'VIP']));
    if (hostname === '') return errors;
    errors.push(...invalidAll(`${path}.hostname`, hostname, checkDns1123Subdomain(hostname)));
    return ipFamily(hostname) === undefined
      ? errors
      : [...errors, invalid(`${path}.hostname`, hostname, 'must be a DNS name, not an IP address')];
  });
}

export function serviceWarnings({ metadata, spec }: Service, features: Features): readonly string[] {
  const {
    type,
    externalName = '',
    clusterIP,
    clusterIPs = [],
    externalIPs = [],
    loadBalancerIP = '',
    loadBalancerSourceRanges = [],
    sessionAffinity,
    trafficDistribution,
  } = spec;
  const headless = type === 'ClusterIP' && clusterIP === 'None';
  const when = (holds: boolean, text: string): readonly string[] => (holds ? [text] : []);
  const given = externalIPs.length > 0;
  return [
    ...when(
      metadata?.annotations?.[hintsAnnotation] !== undefined,
      `annotation ${hintsAnnotation} is deprecated, please use ${modeAnnotation} instead`,
    ),
    ...clusterIPs.flatMap((ip, index) => ipWarnings(ip, `spec.clusterIPs[${String(index)}]`)),
    ...when(headless && loadBalancerIP !== '', 'spec.loadBalancerIP is ignored for headless services'),
    ...when(headless && given, 'spec.externalIPs is ignored for headless services'),
    ...when(headless && sessionAffinity !== 'None', 'spec.SessionAffinity is ignored for headless services'),
    ...externalIPs.flatMap((ip, index) => ipWarnings(ip, `spec.externalIPs[${String(index)}]`)),
    ...when(
      !headless && type !== 'ExternalName' && given && features.atLeast('1.36'),
      'spec.externalIPs is deprecated and may no longer be implemented in some clusters',
    ),
    ...ipWarnings(loadBalancerIP, 'spec.loadBalancerIP'),
    ...loadBalancerSourceRanges.flatMap((range, index) =>
      cidrWarnings(range, `spec.loadBalancerSourceRanges[${String(index)}]`),
    ),
    ...when(type === 'ExternalName' && given, 'spec.externalIPs is ignored when spec.type is "ExternalName"'),
    ...when(
      type !== 'ExternalName' && externalName !== '',
      'spec.externalName is ignored when spec.type is not "ExternalName"',
    ),
    ...when(
      trafficDistribution === 'PreferClose' && features.atLeast('1.35'),
      'spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"',
    ),
  ];
}
