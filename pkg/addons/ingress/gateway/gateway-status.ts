import type { Service } from '../../../generated/types/core-v1.ts';
import { addressesOf } from '../cluster/write-status.ts';
import type { Attached, CheckedGateway } from './attach-routes.ts';
import { conditionsOf, type Finding } from './conditions.ts';
import type { PlannedService } from './gateway-services.ts';
import type { CheckedListener } from './listeners.ts';
import type { Gateway, GatewayAddress } from './types.ts';

/** Computes a Gateway's status from the existing Services. */
export function gatewayStatus(
  { gateway, rejection, listeners }: CheckedGateway,
  planned: readonly PlannedService[],
  present: readonly Service[],
  routesAt: ReadonlyMap<CheckedListener, readonly Attached[]>,
  now: string,
): NonNullable<Gateway['status']> {
  const { generation = 0 } = gateway.metadata;
  const wanted = planned.find((row) => row.gateway.gateway === gateway)?.service.metadata.name;
  const service = present.find(({ metadata }) => metadata.name === wanted);
  const addresses = service === undefined ? [] : addressesOf(service);
  return {
    addresses,
    conditions: conditionsOf(
      rejection === undefined
        ? [
            acceptedFinding(listeners),
            programmedFinding(gateway.spec, listeners, addresses),
            ...tlsFindings(gateway.spec),
          ]
        : [rejection, { ...rejection, type: 'Programmed', reason: 'Invalid' }],
      gateway.status?.conditions,
      generation,
      now,
    ),
    listeners: listeners.map((row) => {
      const previous = gateway.status?.listeners?.find(({ name }) => name === row.listener.name);
      return {
        name: row.listener.name,
        supportedKinds: row.supportedKinds,
        attachedRoutes: (routesAt.get(row) ?? []).filter(({ isAccepted }) => isAccepted).length,
        conditions: conditionsOf(row.findings, previous?.conditions, generation, now),
      };
    }),
  };
}

function tlsFindings({ tls: { backend, frontend } = {} }: Gateway['spec']): readonly Finding[] {
  const settings = [frontend?.default, ...(frontend?.perPort ?? []).map(({ tls }) => tls)];
  const isInsecure = settings.some((row) => row?.validation?.mode === 'AllowInsecureFallback');
  const message = 'tls.backend.clientCertificateRef is not supported';
  const findings: Finding[] = [];
  if (isInsecure)
    findings.push({ type: 'InsecureFrontendValidationMode', status: true, reason: 'ConfigurationChanged' });
  if (backend?.clientCertificateRef !== undefined)
    findings.push({ type: 'ResolvedRefs', status: false, reason: 'InvalidClientCertificateRef', message });
  return findings;
}

function acceptedFinding(listeners: readonly CheckedListener[]): Finding {
  const accepted = (status: boolean, reason: string, message?: string): Finding => ({
    type: 'Accepted',
    status,
    reason,
    ...(message !== undefined && { message }),
  });
  const rejected = listeners.filter(({ findings }) => !findings.some((row) => row.type === 'Accepted' && row.status));
  if (rejected.length === 0) return accepted(true, 'Accepted');
  const names = rejected.map(({ listener }) => listener.name).join(', ');
  return accepted(rejected.length < listeners.length, 'ListenersNotValid', `not accepted: ${names}`);
}

function programmedFinding(
  { addresses = [] }: Gateway['spec'],
  listeners: readonly CheckedListener[],
  assigned: readonly GatewayAddress[],
): Finding {
  const reject = (reason: string, message: string): Finding => ({ type: 'Programmed', status: false, reason, message });
  if (!listeners.some(({ usable }) => usable)) return reject('Invalid', 'no listener is valid');
  if (assigned.length === 0) return reject('AddressNotAssigned', 'the Service of this Gateway has no address yet');
  const missing = addresses.find(({ value }) => value !== undefined && !assigned.some((row) => row.value === value));
  if (missing !== undefined) return reject('AddressNotUsable', `address ${missing.value ?? ''} was not assigned`);
  return { type: 'Programmed', status: true, reason: 'Programmed' };
}
