import { expect, test } from '@jest/globals';
import type { GatewayView } from './ca-bundles.ts';
import { planServices } from './gateway-services.ts';
import { gatewayStatus } from './gateway-status.ts';
import { checkListeners, rejectionOf } from './listeners.ts';
import type { Gateway, GatewayClass } from './types.ts';

/** Returns the conditions, as "Type=Status Reason", of a Gateway whose Service has this address. */
function conditionsFor(spec: object, assigned: string, status: object = {}): readonly string[] {
  const listeners = [{ name: 'http', port: 80, protocol: 'HTTP' }];
  const gateway = {
    metadata: { namespace: 'a', name: 'b' },
    spec: { listeners, ...spec },
    status,
  } as unknown as Gateway;
  const rejection = rejectionOf(gateway, { spec: {} } as GatewayClass, undefined);
  const checked = {
    gateway,
    rejection,
    listeners: checkListeners(gateway, {} as GatewayView, [], rejection === undefined),
  };
  const planned = planServices([checked], [], { namespace: 'x', selector: {}, firstPort: 10_000 });
  const services = planned.map(({ service }) => ({
    ...service,
    status: { loadBalancer: { ingress: [{ ip: assigned }] } },
  }));
  const { conditions = [] } = gatewayStatus(checked, planned, services as never, new Map(), 'now');
  return conditions.map(({ type, status, reason }) => `${type}=${status} ${reason}`);
}

test('gateway-static-addresses, gateway-optional-address-value', () => {
  const good = ['Accepted=True Accepted', 'Programmed=True Programmed'];
  const [unusable, usable] = [{ value: '192.0.2.1' }, { type: 'IPAddress', value: '192.168.1.9' }];
  const conditionsOf = (...addresses: readonly object[]): unknown => conditionsFor({ addresses }, '192.168.1.9');
  expect(conditionsOf({ type: 'test/fake', value: 'x' }, unusable, usable)).toContain(
    'Accepted=False UnsupportedAddress',
  );
  expect(conditionsOf(unusable, usable)).toEqual(['Accepted=True Accepted', 'Programmed=False AddressNotUsable']);
  expect(conditionsOf(usable)).toEqual(good);
  expect(conditionsOf({ type: 'IPAddress' })).toEqual(good);
});

test('unsupported parameters make a Gateway invalid', () => {
  const parametersRef = { group: '', kind: 'ConfigMap', name: 'c' };
  expect(conditionsFor({ infrastructure: { parametersRef } }, '192.168.1.9')).toContain(
    'Accepted=False InvalidParameters',
  );
});

test('the warning about insecure validation is written once, and removed with its cause', () => {
  const tls = { frontend: { default: { validation: { mode: 'AllowInsecureFallback', caCertificateRefs: [] } } } };
  const status = { conditions: [{ type: 'InsecureFrontendValidationMode', status: 'True', reason: 'Former' }] };
  const warnings = (spec: object): unknown => conditionsFor(spec, '192.168.1.9', status).slice(2);
  expect(warnings({ tls })).toEqual(['InsecureFrontendValidationMode=True ConfigurationChanged']);
  expect(warnings({})).toEqual([]);
});
