import { humanDuration } from '../../api/meta/time.ts';
import { formatLabels } from '../../api/selectors/label-selector.ts';
import type { CertificateSigningRequest } from '../../generated/types/certificates-v1.ts';
import { fromBase64 } from '../base64.ts';
import { dateText } from './dates.ts';
import { withEvents } from './describer.ts';
import { requestedNames } from './requested-names.ts';

const subjectParts = {
  Organization: 10,
  'Organizational Unit': 11,
  Country: 6,
  Locality: 7,
  Province: 8,
  StreetAddress: 9,
  PostalCode: 17,
};
const alternativeParts = { 'DNS Names': 0x82, 'Email Addresses': 0x81, URIs: 0x86, 'IP Addresses': 0x87 };

function statusText({
  conditions = [],
  certificate = '',
}: NonNullable<CertificateSigningRequest['status']> = {}): string {
  const has = (wanted: string): boolean => conditions.some(({ type }) => type === wanted);
  const verdict = ['Denied', 'Approved'].find(has) ?? 'Pending';
  return `${verdict}${has('Failed') ? ',Failed' : ''}${certificate === '' ? '' : ',Issued'}`;
}

export const signingRequest = withEvents<CertificateSigningRequest>((lines, { metadata, spec, status }) => {
  const names = requestedNames(new TextDecoder().decode(fromBase64(spec.request ?? '')));
  const listLines = (title: string, values: readonly string[]): void => {
    for (const [index, value] of values.entries()) lines.add(0, '', index === 0 ? `${title}:` : '', value);
  };
  lines.add(0, 'Name:', metadata.name);
  lines.add(0, 'Labels:', formatLabels(metadata.labels));
  lines.add(0, 'Annotations:', formatLabels(metadata.annotations));
  lines.add(0, 'CreationTimestamp:', dateText(metadata.creationTimestamp));
  lines.add(0, 'Requesting User:', spec.username);
  lines.addIfSet(0, 'Signer:', spec.signerName);
  if (typeof spec.expirationSeconds === 'number')
    lines.add(0, 'Requested Duration:', humanDuration(spec.expirationSeconds * 1000));
  lines.add(0, 'Status:', statusText(status));
  lines.add(0, 'Subject:');
  lines.add(0, '', 'Common Name:', names.subject(3).at(-1));
  lines.add(0, '', 'Serial Number:', names.subject(5).at(-1));
  for (const [title, number] of Object.entries(subjectParts)) listLines(title, names.subject(number));
  if (Object.values(alternativeParts).some((tag) => names.alternative(tag).length > 0))
    lines.add(0, 'Subject Alternative Names:');
  for (const [title, tag] of Object.entries(alternativeParts)) listLines(title, names.alternative(tag));
});
