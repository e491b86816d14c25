import type { JsonObject } from '../../../base/json.ts';
import { defaultFeatures } from '../../testing/default-features.ts';
import { keepAllocatedValues } from './service-update.ts';
import { service as serviceWith } from './service.ts';

const service = serviceWith(defaultFeatures);

const made = (spec: JsonObject, more: JsonObject = {}): JsonObject => {
  const given = { metadata: { name: 's' }, spec: { ports: [{ port: 80 }], ...spec }, ...more };
  return service.defaults?.(given) ?? given;
};
const specOf = (object: JsonObject | undefined): JsonObject => (object?.['spec'] ?? {}) as JsonObject;
const updated = (next: JsonObject, old: JsonObject): JsonObject =>
  keepAllocatedValues(service.prepareForUpdate?.(next, old) ?? next, old);
const texts = (object: JsonObject): readonly string[] =>
  (service.validate?.(object) ?? []).map(({ field, message }) => `${field}: ${message}`);
const one = { clusterIP: '10.96.0.7', clusterIPs: ['10.96.0.7'] };

describe('an update', () => {
  test('with clusterIP alone keeps clusterIPs, and one with neither keeps both', () => {
    const old = made(one);
    expect(specOf(updated(made({ clusterIP: '10.96.0.7' }), old))).toMatchObject(one);
    expect(specOf(updated(made({}), old))).toMatchObject(one);
    expect(specOf(updated(made({ clusterIP: 'None', clusterIPs: ['10.96.0.7'] }), old))['clusterIPs']).toEqual([
      'None',
    ]);
  });

  test('keeps node ports by port name, also when no new ones are allocated', () => {
    const old = made({ ...one, type: 'LoadBalancer', ports: [{ name: 'a', port: 80, nodePort: 30080 }] });
    const ports = (spec: JsonObject): unknown => specOf(updated(made({ type: 'LoadBalancer', ...spec }), old))['ports'];
    expect(ports({ ports: [{ name: 'a', port: 81 }] })).toMatchObject([{ port: 81, nodePort: 30080 }]);
    expect(
      ports({ allocateLoadBalancerNodePorts: false, ports: [{ name: 'a', port: 80, nodePort: 30080 }] }),
    ).toMatchObject([{ nodePort: 30080 }]);
    expect(specOf(updated(made({ ports: [{ name: 'a', port: 80, nodePort: 30080 }] }), old))['ports']).toEqual([
      { name: 'a', port: 80, targetPort: 80, protocol: 'TCP' },
    ]);
  });

  test('from type LoadBalancer clears the load balancer status', () => {
    const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
    const old = made({ ...one, type: 'LoadBalancer' }, { status });
    expect(old['status']).toEqual({ loadBalancer: { ingress: [{ ip: '192.0.2.1', ipMode: 'VIP' }] } });
    expect(updated(made({ type: 'NodePort' }), old)['status']).toEqual({ loadBalancer: {} });
  });
});

test('errors that depend on the type', () => {
  expect(texts(made({ type: 'LoadBalancer', ports: [{ port: 10250 }] }))).toEqual([]);
  expect(
    texts(made({ type: 'ExternalName', externalName: 'a.example', ports: [{ port: 80, nodePort: 30001 }] })),
  ).toEqual([]);
  expect(texts(made({ ports: [{ port: 80, nodePort: 30001 }] }))).toEqual([
    "spec.ports[0].nodePort: Forbidden: may not be used when `type` is 'ClusterIP'",
  ]);
  expect(
    texts(
      made({
        type: 'NodePort',
        ports: [
          { name: 'a', port: 80, nodePort: 30001 },
          { name: 'b', port: 81, nodePort: 30001 },
        ],
      }),
    ),
  ).toEqual(['spec.ports[1].nodePort: Duplicate value: 30001']);
});

test('warnings, in field order', () => {
  const warnings = (spec: JsonObject): readonly string[] => service.warnings?.(made(spec)) ?? [];
  expect(warnings({ externalIPs: ['2001:db8:0::1'], externalName: 'x', loadBalancerIP: '010.1.1.1' })).toEqual([
    'spec.externalIPs[0]: IPv6 address "2001:db8:0::1" should be in RFC 5952 canonical format ("2001:db8::1")',
    'spec.externalIPs is deprecated and may no longer be implemented in some clusters',
    'spec.loadBalancerIP: non-standard IP address "010.1.1.1" is invalid: use "10.1.1.1"',
    'spec.externalName is ignored when spec.type is not "ExternalName"',
  ]);
  expect(warnings({ type: 'ExternalName', externalIPs: ['192.0.2.1'] })).toEqual([
    'spec.externalIPs is ignored when spec.type is "ExternalName"',
  ]);
});

test('the table shows the full host name of a load balancer', () => {
  const hostname = 'a-long-name.balancer.example.com';
  expect(
    service.row?.(
      made({ type: 'LoadBalancer' }, { status: { loadBalancer: { ingress: [{ hostname }, { ip: '192.0.2.1' }] } } }),
      0,
    ).cells[3],
  ).toBe(`192.0.2.1,${hostname}`);
});
