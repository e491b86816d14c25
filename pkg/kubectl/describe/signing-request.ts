import { humanDuration } from '../../api/meta/time.ts';
import { formatLabels } from '../../api/selectors/label-selector.ts';
import { errorMessage } from '../../base/errors.ts';
import { formatIp } from '../../base/ip-address.ts';
import { nameCount, unmapped } from '../../base/x509/alternative-names.ts';
import { parseRequestPem, type RequestDetails } from '../../base/x509/request-details.ts';
import type { CertificateSigningRequest } from '../../generated/types/certificates-v1.ts';
import { fromBase64 } from '../base64.ts';
import { Failure } from '../failure.ts';
import { dateText } from './dates.ts';
import { withEvents } from './describer.ts';

const subjectParts = {
  Organization: 'organizations',
  'Organizational Unit': 'organizationalUnits',
  Country: 'countries',
  Locality: 'localities',
  Province: 'provinces',
  StreetAddress: 'streetAddresses',
  PostalCode: 'postalCodes',
} as const;

function parseRequest(request: string): RequestDetails {
  try {
    return parseRequestPem(new TextDecoder().decode(fromBase64(request)));
  } catch (err) {
    throw new Failure(`error: Error parsing CSR: ${errorMessage(err)}`);
  }
}

function statusText({
  conditions = [],
  certificate = '',
}: NonNullable<CertificateSigningRequest['status']> = {}): string {
  const has = (wanted: string): boolean => conditions.some(({ type }) => type === wanted);
  const verdict = ['Denied', 'Approved'].find(has) ?? 'Pending';
  return `${verdict}${has('Failed') ? ',Failed' : ''}${certificate === '' ? '' : ',Issued'}`;
}

export const signingRequest = withEvents<CertificateSigningRequest>((lines, { metadata, spec, status }) => {
  const { subject, names } = parseRequest(spec.request ?? '');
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
  lines.add(0, '', 'Common Name:', subject.commonName);
  lines.add(0, '', 'Serial Number:', subject.serialNumber);
  for (const [title, field] of Object.entries(subjectParts)) listLines(title, subject[field]);
  if (nameCount(names) > 0) lines.add(0, 'Subject Alternative Names:');
  listLines('DNS Names', names.dnsNames);
  listLines('Email Addresses', names.emailAddresses);
  listLines('URIs', names.uris);
  listLines(
    'IP Addresses',
    names.ips.map((ip) => formatIp([...unmapped(ip)])),
  );
});
