import type { JsonObject } from '../../../base/json.ts';
import type { Service, ServiceSpec } from '../../../generated/types/core-v1.ts';
import { ipWarnings } from '../../addresses.ts';
import { behaviorFor } from '../../behavior.ts';
import { age, cells, columnsOf, nameOf, stringAt } from '../../columns.ts';
import { formatLabels } from '../../selectors/label-selector.ts';
import { mapItems, setAbsent, strategy, withMembers, mapMember, withSpec } from '../../strategy.ts';
import { dropUnneeded, isExposed } from './service-update.ts';
import {
  serviceWarnings,
  validateService,
  validateServiceStatus,
  validateServiceUpdate,
} from './service-validation.ts';
import { perFeatures } from '../../features/features.ts';
import { checkDns1035Label } from '../../names.ts';

/** An address of a load balancer has the mode VIP by default. */
function balancerDefaults(status: JsonObject): JsonObject {
  return mapMember(status, 'loadBalancer', (balancer) =>
    mapItems(balancer, 'ingress', (entry) =>
      typeof entry['ip'] === 'string' && entry['ip'] !== '' ? setAbsent(entry, { ipMode: 'VIP' }) : entry,
    ),
  );
}

/**
 * Sets all defaults except allocated values, which the registry sets: clusterIP, ipFamilies, nodePort,
 * healthCheckNodePort.
 */
function defaults(object: JsonObject): JsonObject {
  const balanced =
    stringAt(object, 'spec', 'type') === 'LoadBalancer' ? mapMember(object, 'status', balancerDefaults) : object;
  return mapMember(balanced, 'spec', (given) => {
    let spec = setAbsent(given, { type: 'ClusterIP', sessionAffinity: 'None' });
    const type = spec['type'];
    if (spec['sessionAffinity'] === 'None') spec = withMembers(spec, { sessionAffinityConfig: undefined });
    if (spec['sessionAffinity'] === 'ClientIP') {
      const config = (spec['sessionAffinityConfig'] ?? {}) as JsonObject;
      spec = {
        ...spec,
        sessionAffinityConfig: {
          ...config,
          clientIP: setAbsent(config['clientIP'] as JsonObject | undefined, { timeoutSeconds: 10800 }),
        },
      };
    }
    spec = mapItems(spec, 'ports', (port) => {
      const target = port['targetPort'];
      return setAbsent(
        target === undefined || target === 0 || target === '' ? { ...port, targetPort: port['port'] } : port,
        { protocol: 'TCP' },
      );
    });
    if (isExposed(spec as ServiceSpec)) spec = setAbsent(spec, { externalTrafficPolicy: 'Cluster' });
    if (type === 'LoadBalancer') spec = setAbsent(spec, { allocateLoadBalancerNodePorts: true });
    if (type === 'ClusterIP' || type === 'NodePort' || type === 'LoadBalancer')
      spec = setAbsent(spec, { internalTrafficPolicy: 'Cluster' });
    return spec;
  });
}

const base = strategy({ status: true, initialStatus: { loadBalancer: {} } });

/** Upstream stores an internalTrafficPolicy and a lone clusterIP that a client has given an ExternalName Service. */
function whenRead(object: Service): JsonObject {
  const { type, internalTrafficPolicy, clusterIP } = object.spec;
  if (type !== 'ExternalName' || (internalTrafficPolicy ?? clusterIP) === undefined) return object;
  return withSpec(object, { internalTrafficPolicy: undefined, clusterIPs: clusterIP && [clusterIP] });
}

function externalIps(service: Service): string {
  const { spec, status } = service;
  const external = spec.externalIPs ?? [];
  const listed = external.length > 0 ? external.join(',') : '<none>';
  if (spec.type === 'ExternalName') return spec.externalName ?? '';
  if (spec.type !== 'LoadBalancer') return listed;
  const ingress = (status?.loadBalancer?.ingress ?? [])
    .map((entry) => entry.ip ?? entry.hostname ?? '')
    .filter((text) => text !== '');
  const shown = [...[...new Set(ingress)].sort(), ...external];
  return shown.length === 0 ? '<pending>' : shown.join(',');
}

function portsCell(spec: ServiceSpec): string {
  const ports = spec.ports ?? [];
  if (ports.length === 0) return '<none>';
  return ports
    .map((port) =>
      (port.nodePort ?? 0) > 0
        ? `${String(port.port)}:${String(port.nodePort)}/${port.protocol ?? 'TCP'}`
        : `${String(port.port)}/${port.protocol ?? 'TCP'}`,
    )
    .join(',');
}

const common = behaviorFor<Service>({
  ...base,
  prepareForUpdate: (object, old) => dropUnneeded((base.prepareForUpdate?.(object, old) ?? object) as Service, old),
  whenRead,
  allowUnconditionalUpdate: true,
  allowCreateOnUpdate: true,
  defaults,
  validate: (object) => validateService(object),
  validateUpdate: (object, old) => validateServiceUpdate(object, old),
  validateStatusUpdate: (object) => validateServiceStatus(object),
  statusWarnings: (object) =>
    (object.status?.loadBalancer?.ingress ?? []).flatMap(({ ip = '' }, index) =>
      ipWarnings(ip, `status.loadBalancer.ingress[${String(index)}]`),
    ),
  columns: columnsOf('Name', 'Type', 'Cluster-IP', 'External-IP', 'Port(s)', 'Age', '*Selector'),
  row: (service, nowMs) => {
    const clusterIp = service.spec.clusterIPs?.[0] ?? service.spec.clusterIP ?? '';
    return cells(
      nameOf(service),
      service.spec.type ?? '',
      clusterIp === '' ? '<none>' : clusterIp,
      externalIps(service),
      portsCell(service.spec),
      age(service, nowMs),
      formatLabels(service.spec.selector),
    );
  },
  selectableFields: (object) => ({
    'spec.clusterIP': stringAt(object, 'spec', 'clusterIP'),
    'spec.type': stringAt(object, 'spec', 'type'),
  }),
});

export const service = perFeatures((features) =>
  behaviorFor<Service>({
    ...common,
    warnings: (object) => serviceWarnings(object, features),
    ...(!features.enabled('RelaxedServiceNameValidation') && { checkName: checkDns1035Label }),
  }),
);
