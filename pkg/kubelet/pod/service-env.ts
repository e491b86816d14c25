import type { Service } from '../../generated/types/core-v1.ts';

/**
 * Returns the environment variables with the addresses of services, in the format of Docker links: REDIS_SERVICE_HOST,
 * REDIS_PORT_6379_TCP_ADDR ...
 */
export function serviceEnvironment(services: readonly Service[]): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const service of services) {
    const host = service.spec?.clusterIP ?? '';
    const ports = service.spec?.ports ?? [];
    const [first] = ports;
    if (!hasClusterIp(service) || first === undefined) continue;
    const prefix = (service.metadata.name ?? '').toUpperCase().replaceAll('-', '_');
    values.set(`${prefix}_SERVICE_HOST`, host);
    values.set(`${prefix}_SERVICE_PORT`, String(first.port));
    for (const port of ports) {
      if ((port.name ?? '') !== '')
        values.set(
          `${prefix}_SERVICE_PORT_${(port.name as string).toUpperCase().replaceAll('-', '_')}`,
          String(port.port),
        );
    }
    const address = host.includes(':') ? `[${host}]` : host;
    values.set(`${prefix}_PORT`, `${(first.protocol ?? 'TCP').toLowerCase()}://${address}:${first.port}`);
    for (const port of ports) {
      const protocol = port.protocol ?? 'TCP';
      const portPrefix = `${prefix}_PORT_${port.port}_${protocol}`;
      values.set(portPrefix, `${protocol.toLowerCase()}://${address}:${port.port}`);
      values.set(`${portPrefix}_PROTO`, protocol.toLowerCase());
      values.set(`${portPrefix}_PORT`, String(port.port));
      values.set(`${portPrefix}_ADDR`, host);
    }
  }
  return values;
}

/**
 * Returns the services of the pod's namespace and the API's service `kubernetes` in `default`; only the latter without
 * `links`.
 */
export function servicesForPod(services: readonly Service[], namespace: string, links: boolean): readonly Service[] {
  const own = links ? services.filter(({ metadata }) => metadata.namespace === namespace) : [];
  const isApi = ({ metadata }: Service): boolean => metadata.name === 'kubernetes';
  // A service of that name in the pod's namespace takes its place.
  if (own.some((service) => isApi(service) && hasClusterIp(service))) return own;
  return [...services.filter((service) => isApi(service) && service.metadata.namespace === 'default'), ...own];
}

function hasClusterIp({ spec }: Service): boolean {
  return !['', 'None'].includes(spec?.clusterIP ?? '');
}
