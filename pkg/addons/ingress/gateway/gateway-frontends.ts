import { compareHostnames, compareRoutes, coversHost } from '../haproxy/route-table.ts';
import type { Frontend, Route, Stream } from '../model.ts';
import type { PlannedService } from './gateway-services.ts';
import { isHttp, type CheckedListener } from './listeners.ts';
import { withPublishedRedirects } from './redirect-ports.ts';

type RoutesOf = (listener: CheckedListener) => readonly Route[];

const hostnameOf = ({ listener }: CheckedListener): string => listener.hostname ?? '';

/** A server name belongs to the listener with the most specific hostname, and there to the oldest route. */
function streamsOf(listeners: readonly CheckedListener[], routesOf: RoutesOf): readonly Stream[] {
  const ordered = listeners.toSorted((a, b) => compareHostnames(hostnameOf(a), hostnameOf(b)));
  return listeners.flatMap((row): readonly Stream[] => {
    if (isHttp(row.listener)) return [{ hostname: hostnameOf(row), targets: 'http' }];
    const streams = new Map<string, Stream>();
    const { certificates } = row;
    for (const { hostname, targets } of routesOf(row).toSorted(compareRoutes))
      if (!streams.has(hostname) && ordered.find((each) => coversHost(hostnameOf(each), hostname, 'many')) === row)
        streams.set(hostname, { hostname, targets, ...(certificates.length > 0 && { certificates }) });
    return [...streams.values(), ...(streams.has(hostnameOf(row)) ? [] : [{ hostname: hostnameOf(row), targets: [] }])];
  });
}

/** Returns one frontend for each port of a Gateway. */
export function frontendsOf(
  { gateway: { gateway, listeners }, service, stored, proxyPorts }: PlannedService,
  routesOf: RoutesOf,
): readonly Frontend[] {
  const { namespace = '', name = '' } = gateway.metadata;
  // The name becomes part of file names, which have at most 255 bytes.
  const prefix = name.length <= 63 ? `${namespace}_${name}` : (service.metadata.name ?? '');
  const hostnames = new Set(
    listeners.flatMap((row) => [hostnameOf(row), ...routesOf(row).map(({ hostname }) => hostname)]),
  );
  return [...proxyPorts].map(([port, proxyPort]) => {
    const own = listeners.filter((row) => row.usable && row.listener.port === port);
    const http = own.filter(({ listener }) => isHttp(listener));
    const certificates = http.flatMap((row) => row.certificates);
    const portCa = http[0]?.portCa;
    const redirects = { service: stored, listenerPort: port, hostnames };
    return {
      name: `${prefix}_${port}`,
      ports: [
        {
          port: proxyPort,
          ...(certificates.length > 0 && { certificates }),
          ...(portCa !== undefined && { portCa }),
          ...(http.length < own.length && { streams: streamsOf(own, routesOf) }),
        },
      ],
      wildcardLabels: 'many',
      kind: 'gateway',
      sections: http.map((row) => ({
        hostname: hostnameOf(row),
        routes: routesOf(row).map((route) => withPublishedRedirects(route, redirects)),
      })),
    };
  });
}
