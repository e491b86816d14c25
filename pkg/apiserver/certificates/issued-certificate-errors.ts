import type { FieldError } from '../../api/behavior.ts';
import { invalid, required, tooLong } from '../../api/field-errors.ts';
import { byteLength } from '../../api/text.ts';
import type { Sliced } from '../../base/work.ts';
import type { PodCertificateRequest } from '../../generated/types/certificates-v1beta1.ts';
import { attempt } from '../../base/errors.ts';
import type { AlternativeNames } from '../../base/x509/alternative-names.ts';
import { certificateDetails, type CertificateDetails } from '../../base/x509/certificate-details.ts';
import { decodePem } from '../../base/x509/pem.ts';
import { publicKeyInfo } from '../../base/pki/syntax.ts';
import { requestedKey } from './requested-key.ts';

const chainField = 'status.certificateChain';
const chainBytesMax = 100 * 1024;
const minuteMs = 60_000;

/** Validates the status with which a signer issues a request. Like upstream, stops at the first failing step. */
export function* issuedCertificateErrors(request: PodCertificateRequest, nowMs: number): Sliced<readonly FieldError[]> {
  const chain = request.status?.certificateChain ?? '';
  const chainError = (detail: string): FieldError => invalid(chainField, chain, detail);
  if (byteLength(chain) > chainBytesMax) return [tooLong(chainField, chainBytesMax)];
  const [first, ...intermediates] = decodePem(chain);
  if (first === undefined) return [chainError('issued certificate chain must contain at least one certificate')];
  if (first.type !== 'CERTIFICATE')
    return [chainError('issued certificate chain must consist entirely of CERTIFICATE PEM blocks')];
  const leaf = attempt(() => certificateDetails(first.bytes));
  if (leaf === undefined) return [chainError('leaf certificate does not parse as valid X.509')];
  const errors = nameErrors(leaf.names);
  if (!hasRequestedKey(leaf, request))
    return [...errors, chainError('leaf certificate was not issued to the requested public key')];
  errors.push(...missingTimeErrors(request));
  if (errors.length > 0) return errors;
  const wrongTime = timeError(request, leaf, nowMs);
  if (wrongTime !== undefined) return [wrongTime];
  for (const { type, bytes } of intermediates) {
    // The misspelling is upstream's.
    if (type !== 'CERTIFICATE')
      return [chainError('issued certificate chain must consist entirely of CERTFICATE PEM blocks')];
    if (attempt(() => certificateDetails(bytes)) === undefined)
      return [chainError('intermediate certificate does not parse as valid X.509')];
    yield;
  }
  return [];
}

function hasRequestedKey(leaf: CertificateDetails, { spec }: PodCertificateRequest): boolean {
  const key = requestedKey(spec);
  return key !== undefined && leaf.publicKey.bytes.equals(publicKeyInfo(key));
}

function nameErrors({ dnsNames, emailAddresses }: AlternativeNames): FieldError[] {
  const errors: FieldError[] = [];
  for (const name of dnsNames) {
    if (name === '') errors.push(invalid(chainField, name, 'leaf certificate should not contain empty DNSName'));
    if (name.includes('..'))
      errors.push(invalid(chainField, name, "leaf certificate's DNSName should not contain '..'"));
    if (name.startsWith('.') || name.endsWith('.'))
      errors.push(invalid(chainField, name, "leaf certificate's DNSName should not start or end with '.'"));
  }
  for (const address of emailAddresses)
    if (!/^(?:"[^"]*"|[^\s@"]+)@[^\s@]+$/.test(address))
      errors.push(invalid(chainField, address, 'leaf certificate should not contain invalid EmailAddress'));
  return errors;
}

function missingTimeErrors({ status = {} }: PodCertificateRequest): readonly FieldError[] {
  const consistent = 'must be present and consistent with the issued certificate';
  return (
    [
      ['notBefore', consistent],
      ['notAfter', consistent],
      ['beginRefreshAt', 'must be present and in the range [notbefore+10min, notafter-10min]'],
    ] as const
  ).flatMap(([name, detail]) => (status[name] === undefined ? [required(`status.${name}`, detail)] : []));
}

function timeError(
  { spec, status = {} }: PodCertificateRequest,
  leaf: CertificateDetails,
  nowMs: number,
): FieldError | undefined {
  type TimeField = 'notBefore' | 'notAfter' | 'beginRefreshAt';
  const msOf = (name: TimeField): number => Date.parse(status[name] ?? '');
  const wrong = (name: TimeField, detail: string): FieldError => invalid(`status.${name}`, status[name], detail);
  const { notBeforeMs: fromMs, notAfterMs: toMs } = leaf;
  if (msOf('notBefore') !== fromMs)
    return wrong('notBefore', 'must be set to the NotBefore time encoded in the leaf certificate');
  if (Math.abs(fromMs - nowMs) >= 5 * minuteMs)
    return wrong('notBefore', "must be set to within 5 minutes of kube-apiserver's current time");
  if (msOf('notAfter') !== toMs)
    return wrong('notAfter', 'must be set to the NotAfter time encoded in the leaf certificate');
  const lifetimeNs = BigInt(toMs - fromMs) * 1_000_000n;
  const { maxExpirationSeconds: secondsMax = 0 } = spec;
  if (toMs - fromMs < 60 * minuteMs)
    return invalid(chainField, lifetimeNs, 'leaf certificate lifetime must be >= 1 hour');
  if (toMs - fromMs > secondsMax * 1000)
    return invalid(
      chainField,
      lifetimeNs,
      `leaf certificate lifetime must be <= spec.maxExpirationSeconds (${secondsMax})`,
    );
  if (msOf('beginRefreshAt') < fromMs + 10 * minuteMs)
    return wrong('beginRefreshAt', 'must be at least 10 minutes after status.notBefore');
  return msOf('beginRefreshAt') > toMs - 10 * minuteMs
    ? wrong('beginRefreshAt', 'must be at least 10 minutes before status.notAfter')
    : undefined;
}
