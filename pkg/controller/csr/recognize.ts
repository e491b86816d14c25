import type { ParsedSigningRequest } from '../../base/pki/signing-requests.ts';
import type { CertificateSigningRequestSpec } from '../../generated/types/certificates-v1.ts';
import type { Node } from '../../generated/types/core-v1.ts';

export const signers = {
  client: 'kubernetes.io/kube-apiserver-client',
  kubeletClient: 'kubernetes.io/kube-apiserver-client-kubelet',
  kubeletServing: 'kubernetes.io/kubelet-serving',
  legacy: 'kubernetes.io/legacy-unknown',
} as const;

const nodePrefix = 'system:node:';
const notNodeName = `subject common name does not begin with ${nodePrefix}`;
const clientUsages = ['digital signature', 'client auth'];
const servingUsages = ['digital signature', 'server auth'];

/** Checks that the usages are exactly the wanted ones, with or without key encipherment (which RSA keys need). */
function usagesFault(spec: CertificateSigningRequestSpec, wanted: readonly string[]): string | undefined {
  const given = new Set<string>(spec.usages ?? []);
  given.delete('key encipherment');
  if (given.size === wanted.length && wanted.every((usage) => given.has(usage))) return undefined;
  return `usages did not match [${[...wanted, 'key encipherment'].sort().join(' ')}]`;
}

function hasNodeSubject(request: ParsedSigningRequest): boolean {
  return (
    request.commonName.startsWith(nodePrefix) &&
    request.organizations.length === 1 &&
    request.organizations[0] === 'system:nodes'
  );
}

/** Returns why the request is not a valid one for a kubelet's client certificate; undefined when it is valid. */
export function validateKubeletClientCsr(
  spec: CertificateSigningRequestSpec,
  request: ParsedSigningRequest,
): string | undefined {
  if (request.organizations.length !== 1 || request.organizations[0] !== 'system:nodes')
    return 'subject organization is not system:nodes';
  if (request.dnsNames.length > 0) return 'DNS subjectAltNames are not allowed';
  if (request.emailAddresses.length > 0) return 'Email subjectAltNames are not allowed';
  if (request.ipAddresses.length > 0) return 'IP subjectAltNames are not allowed';
  if (request.uris.length > 0) return 'URI subjectAltNames are not allowed';
  if (!request.commonName.startsWith(nodePrefix)) return notNodeName;
  return usagesFault(spec, clientUsages);
}

export function validateKubeletServingCsr(
  spec: CertificateSigningRequestSpec,
  request: ParsedSigningRequest,
): string | undefined {
  if (request.organizations.length !== 1 || request.organizations[0] !== 'system:nodes')
    return 'subject organization is not system:nodes';
  if (request.dnsNames.length === 0 && request.ipAddresses.length === 0) return 'DNS or IP subjectAltName is required';
  if (request.emailAddresses.length > 0) return 'Email subjectAltNames are not allowed';
  if (request.uris.length > 0) return 'URI subjectAltNames are not allowed';
  return usagesFault(spec, servingUsages) ?? (request.commonName.startsWith(nodePrefix) ? undefined : notNodeName);
}

/** Returns why the signer rejects the request, or undefined if it accepts it. */
export function validateForSigner(
  spec: CertificateSigningRequestSpec,
  request: ParsedSigningRequest,
): string | undefined {
  switch (spec.signerName) {
    case signers.kubeletClient:
      return validateKubeletClientCsr(spec, request);
    case signers.kubeletServing:
      return validateKubeletServingCsr(spec, request);
    case signers.client:
      return clientCertificateError(spec);
    default:
      return undefined;
  }
}

function clientCertificateError({ usages = [] }: CertificateSigningRequestSpec): string | undefined {
  const unexpected = usages.find((usage) => !['digital signature', 'key encipherment', 'client auth'].includes(usage));
  if (unexpected !== undefined) return `invalid usage for client certificate: ${unexpected}`;
  return usages.includes('client auth') ? undefined : 'missing required usage for client certificate: client auth';
}

/**
 * Returns the permissions that allow automatic approval: `selfnodeclient` when a node renews its own certificate,
 * `nodeclient` for a first certificate. One of them is enough.
 */
export function approvalPermissions(
  spec: CertificateSigningRequestSpec,
  request: ParsedSigningRequest,
): readonly ('selfnodeclient' | 'nodeclient')[] {
  if (spec.signerName !== signers.kubeletClient || validateKubeletClientCsr(spec, request) !== undefined) return [];
  return spec.username === request.commonName ? ['selfnodeclient', 'nodeclient'] : ['nodeclient'];
}

/** Returns whether a kubelet requests a serving certificate for nothing but its own registered name and addresses. */
export function servesOwnAddresses(
  spec: CertificateSigningRequestSpec,
  request: ParsedSigningRequest,
  node: Node | undefined,
): boolean {
  if (
    spec.signerName !== signers.kubeletServing ||
    validateKubeletServingCsr(spec, request) !== undefined ||
    !hasNodeSubject(request)
  )
    return false;
  if (spec.username !== request.commonName || !(spec.groups ?? []).includes('system:nodes') || node === undefined)
    return false;
  const known = new Set([node.metadata.name ?? '', ...(node.status?.addresses ?? []).map(({ address }) => address)]);
  return [...request.dnsNames, ...request.ipAddresses].every((name) => known.has(name));
}

export function requestingNode(spec: CertificateSigningRequestSpec): string | undefined {
  const { username = '' } = spec;
  return username.startsWith(nodePrefix) ? username.slice(nodePrefix.length) : undefined;
}
