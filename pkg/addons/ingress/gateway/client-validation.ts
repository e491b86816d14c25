import type { PortCa } from '../model.ts';
import { caBundleOf, type GatewayView } from './ca-bundles.ts';
import type { Finding } from './conditions.ts';
import { isPermitted } from './reference-grants.ts';
import type { Gateway, Listener, ReferenceGrant } from './types.ts';

export interface ClientValidation {
  readonly ca?: PortCa;
  /** No reference is valid, so the listener must not be served. */
  readonly lacksCa?: boolean;
  readonly fault?: Finding | undefined;
}

/** Reads the Gateway's `tls.frontend` for a listener. It applies only to HTTPS. */
export function readClientValidation(
  { metadata: { namespace = '' }, spec }: Gateway,
  { protocol, port }: Listener,
  view: GatewayView,
  grants: readonly ReferenceGrant[],
): ClientValidation {
  const { default: usual, perPort = [] } = spec.tls?.frontend ?? {};
  const { validation } = perPort.find((row) => row.port === port)?.tls ?? usual ?? {};
  if (protocol !== 'HTTPS' || validation === undefined) return {};
  const reject = (reason: string, message: string): Finding => ({
    type: 'ResolvedRefs',
    status: false,
    reason,
    message,
  });
  const results = validation.caCertificateRefs.map(({ group = '', kind, name, ...ref }): string | Finding => {
    const to = { kind: 'ConfigMap', namespace: ref.namespace ?? namespace, name } as const;
    if (group !== '' || kind !== 'ConfigMap') return reject('InvalidCACertificateKind', `${name} is not a ConfigMap`);
    if (!isPermitted(grants, { kind: 'Gateway', namespace }, to))
      return reject('RefNotPermitted', `no ReferenceGrant in ${to.namespace} permits the use of ConfigMap ${name}`);
    const found = caBundleOf(view, to.namespace, name);
    return 'fault' in found ? reject('InvalidCACertificateRef', found.fault) : found.value;
  });
  const authorities = results.filter((result) => typeof result === 'string').join('');
  const fault = results.find((result) => typeof result !== 'string');
  if (authorities === '') return { lacksCa: true, fault };
  return { ca: { authorities, isRequired: validation.mode !== 'AllowInsecureFallback' }, fault };
}
