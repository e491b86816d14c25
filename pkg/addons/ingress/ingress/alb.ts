/** Reads the annotations of the AWS Load Balancer Controller, for an Ingress of the class `alb`. */
import { albAnnotation, albPrefix, hasAlbRedirect } from '../../../api/alb-annotations.ts';
import { parseFlag } from '../../../api/ingress-annotations.ts';
import type { Ingress } from '../../../generated/types/networking-v1.ts';

const appliedNames =
  /^(?:group\.(?:name|order)|listen-ports|certificate-arn|ssl-redirect|inbound-cidrs|backend-protocol(?:-version)?)$/;
/** These place, name and monitor the load balancer. */
const namesWithoutEffect =
  /^(?:scheme|target-type|tags|subnets|load-balancer-name|ip-address-type|ssl-policy|.*health.*|success-codes)$/;

/** Whether ignoring an annotation needs no event. */
export function isCoveredAlbAnnotation(key: string): boolean {
  const name = key.slice(albPrefix.length);
  return key.startsWith(albPrefix) && (appliedNames.test(name) || namesWithoutEffect.test(name));
}

function backendProtocol(ingress: Ingress): string | undefined {
  const protocol = albAnnotation(ingress, 'backend-protocol');
  const isHttp2 = ['HTTP2', 'GRPC'].includes(albAnnotation(ingress, 'backend-protocol-version') ?? '');
  if (!isHttp2) return protocol;
  return protocol === 'HTTPS' ? 'GRPCS' : 'GRPC';
}

/** Returns the annotations of ingress-nginx that have the same effect, by their names without the prefix. */
export function translateAlbAnnotations(ingress: Ingress): readonly (readonly [string, string])[] {
  const values = {
    'force-ssl-redirect': hasAlbRedirect(ingress) ? 'true' : undefined,
    'allowlist-source-range': albAnnotation(ingress, 'inbound-cidrs'),
    'backend-protocol': backendProtocol(ingress),
  };
  return Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]));
}

function serviceNames({ spec: { rules = [], defaultBackend } }: Ingress): readonly string[] {
  const backends = rules.flatMap(({ http }) => http?.paths ?? []).map(({ backend }) => backend);
  return [...backends, defaultBackend].flatMap((backend) => backend?.service?.name ?? []);
}

function needsAws(ingress: Ingress, name: string): boolean {
  const value = albAnnotation(ingress, name);
  if (value === undefined) return false;
  if (name === 'auth-type') return value !== 'none';
  if (name === 'use-regex-path-match') return parseFlag(value) === true;
  if (name === 'mutual-authentication' || name === 'jwt-validation') return true;
  // These apply only to the backend that they name.
  const service = /^(?:actions|conditions|transforms)\.(.+)$/.exec(name)?.[1];
  return service !== undefined && serviceNames(ingress).includes(service);
}

/** Returns the first annotation that changes access or the response, and that the controller cannot reproduce. */
export function rejectedAlbAnnotation(ingress: Ingress): string | undefined {
  const keys = Object.keys(ingress.metadata.annotations ?? {});
  return keys.find((key) => key.startsWith(albPrefix) && needsAws(ingress, key.slice(albPrefix.length)));
}
