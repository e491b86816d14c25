import { describe, expect, test } from '@jest/globals';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { CheckedGateway } from './attach-routes.ts';
import { planServices } from './gateway-services.ts';

const gateway = (namespace: string, name: string): CheckedGateway =>
  ({
    gateway: { metadata: { namespace, name }, spec: {} },
    listeners: [{ usable: true, listener: { port: 80 } }],
  }) as unknown as CheckedGateway;

const options = { namespace: 'kube-system', selector: {}, firstPort: 9000 };
const plan = (gateways: readonly CheckedGateway[], existing: readonly Service[] = []): readonly Service[] =>
  planServices(gateways, existing, options).map(({ service }) => service as Service);
const namesOf = (services: readonly Service[]): readonly string[] =>
  services.map(({ metadata }) => metadata.name ?? '');

describe('the name of a Service', () => {
  test('is unique to one Gateway, and stable', () => {
    const [one, other] = [gateway('a', 'b-c'), gateway('a-b', 'c')];
    const services = plan([one, other]);
    expect(namesOf(services)).toEqual(['gateway-a-b-c', expect.stringMatching(/^gateway-a-b-c-[0-9a-f]{10}$/)]);
    expect(namesOf(plan([other, one], services))).toEqual([...namesOf(services)].reverse());
    expect(namesOf(plan([other], services))).toEqual(namesOf(services).slice(1));
    expect(services.map(({ spec }) => spec.ports?.[0]?.targetPort)).toEqual([9000, 9001]);
  });

  test('and its labels are valid for a Gateway with a long name', () => {
    const [service] = plan([gateway('shop', `${'x'.repeat(62)}-${'y'.repeat(40)}`)]);
    expect(service?.metadata.name).toMatch(/^gateway-shop-x+-[0-9a-f]{10}$/);
    expect(service?.metadata.name).toHaveLength(63);
    expect(service?.metadata.labels?.['gateway.networking.k8s.io/gateway-name']).toBe('x'.repeat(62));
  });
});
