import { expect, test } from '@jest/globals';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { fromGrpc, routeOf, routesOf } from './route-rules.ts';
import { httpRoutes, type GrpcRoute, type HttpRoute } from './types.ts';

test('gRPC uses HTTP/2, with TLS if the port requires it', () => {
  const protocolsOf = (appProtocol: string | undefined): readonly unknown[] => {
    const service = { metadata: {}, spec: { ports: [{ port: 80, appProtocol }] } };
    const view = { service: () => service } as unknown as ClusterView;
    const object = { metadata: { namespace: 'a' }, spec: { rules: [{ backendRefs: [{ name: 'b', port: 80 }] }] } };
    return [routeOf(httpRoutes, object as unknown as HttpRoute), fromGrpc(object as unknown as GrpcRoute)].map(
      (route) => {
        const policies = { all: [], byPort: new Map() };
        const context = { kind: route.resource.kind, namespace: 'a', view, grants: [], policies };
        const [found] = routesOf(
          route,
          { route: undefined, rules: [] },
          [''],
          { name: 'l', port: 80, protocol: 'HTTP' },
          context,
          [],
        );
        return found?.targets[0]?.backend.protocol;
      },
    );
  };
  expect([undefined, 'kubernetes.io/h2c', 'https'].map(protocolsOf)).toEqual([
    ['http', 'h2c'],
    ['h2c', 'h2c'],
    ['https', 'h2'],
  ]);
});
