import { attempt, errorMessage } from '../../../base/errors.ts';
import type { JsonObject } from '../../../base/json.ts';
import { certificateDetails } from '../../../base/x509/certificate-details.ts';
import { decodePem } from '../../../base/x509/pem.ts';
import { parseRequestPem } from '../../../base/x509/request-details.ts';
import type { CertificateSigningRequest } from '../../../generated/types/certificates-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, nameOf, stringAt } from '../../columns.ts';
import { duplicate, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { humanDuration } from '../../meta/time.ts';
import { mapItems, withMembers, mapMember } from '../../strategy.ts';
import { sameTyped } from '../../../base/same-json.ts';
import { firstIndex } from '../../list-search.ts';
import { signerNameErrors } from './signer-name.ts';

const usages = [
  'any',
  'cert sign',
  'client auth',
  'code signing',
  'content commitment',
  'crl sign',
  'data encipherment',
  'decipher only',
  'digital signature',
  'email protection',
  'encipher only',
  'ipsec end system',
  'ipsec tunnel',
  'ipsec user',
  'key agreement',
  'key encipherment',
  'microsoft sgc',
  'netscape sgc',
  'ocsp signing',
  's/mime',
  'server auth',
  'signing',
  'timestamping',
];
const expirationMin = 600;

/** The API server also checks the signature, which needs cryptography. */
function requestErrors(request: string | undefined): readonly FieldError[] {
  try {
    parseRequestPem(Buffer.from(request ?? '', 'base64').toString());
    return [];
  } catch (err) {
    return [invalid('spec.request', request ?? null, errorMessage(err))];
  }
}

function validate(object: CertificateSigningRequest): readonly FieldError[] {
  const { spec } = object;
  const errors = [...requestErrors(spec.request)];
  const list: readonly string[] = spec.usages ?? [];
  if (list.length === 0) errors.push(required('spec.usages'));
  errors.push(
    ...list.flatMap((usage, index) =>
      usages.includes(usage) ? [] : [notSupported(`spec.usages[${String(index)}]`, usage, usages)],
    ),
  );
  errors.push(
    ...list.flatMap((usage, index) =>
      firstIndex(list, usage) < index ? [duplicate(`spec.usages[${String(index)}]`, usage)] : [],
    ),
  );
  if (spec.signerName === 'kubernetes.io/legacy-unknown')
    errors.push(
      invalid('spec.signerName', spec.signerName, 'the legacy signerName is not allowed via this API version'),
    );
  else errors.push(...signerNameErrors(spec.signerName, 'spec.signerName'));
  if (spec.expirationSeconds !== undefined && spec.expirationSeconds < expirationMin) {
    errors.push(
      invalid(
        'spec.expirationSeconds',
        spec.expirationSeconds,
        'may not specify a duration less than 600 seconds (10 minutes)',
      ),
    );
  }
  return errors;
}

function conditionErrors(object: CertificateSigningRequest): readonly FieldError[] {
  const conditions = object.status?.conditions ?? [];
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  conditions.forEach((condition, index) => {
    const field = `status.conditions[${String(index)}]`;
    if (condition.type === '') errors.push(required(`${field}.type`));
    const status: string = condition.status ?? '';
    const only = ['Approved', 'Denied', 'Failed'].includes(condition.type);
    if (status === '') errors.push(required(`${field}.status`));
    else if (only && status !== 'True') errors.push(notSupported(`${field}.status`, status, ['True']));
    else if (!['True', 'False', 'Unknown'].includes(status))
      errors.push(notSupported(`${field}.status`, status, ['True', 'False', 'Unknown']));
    if ((condition.type === 'Approved' && seen.has('Denied')) || (condition.type === 'Denied' && seen.has('Approved')))
      errors.push(
        invalid('status.conditions', condition.type, 'Approved and Denied conditions are mutually exclusive'),
      );
    if (seen.has(condition.type)) errors.push(duplicate(`${field}.type`, condition.type));
    seen.add(condition.type);
  });
  return errors;
}

function conditionsCell(object: CertificateSigningRequest): string {
  const { status } = object;
  const types = (status?.conditions ?? []).map((condition) => condition.type);
  const words: string[] = [];
  if (types.includes('Denied')) words.push('Denied');
  else if (types.includes('Approved')) words.push('Approved');
  else words.push('Pending');
  if (types.includes('Failed')) words.push('Failed');
  if (((status?.certificate as string | undefined) ?? '') !== '') words.push('Issued');
  return words.join(',');
}

const decisions = ['Approved', 'Denied'] as const;

const conditionsOf = (object: CertificateSigningRequest, type: string): readonly object[] =>
  (object.status?.conditions ?? []).filter((condition) => condition.type === type);

function certificateErrors(object: CertificateSigningRequest, old: CertificateSigningRequest): readonly FieldError[] {
  const encoded = (object.status?.certificate as string | undefined) ?? '';
  if (encoded === '' || encoded === old.status?.certificate) return [];
  const wrong = (detail: string): readonly FieldError[] => [
    invalid('status.certificate', '<certificate data>', detail),
  ];
  const blocks = decodePem(Buffer.from(encoded, 'base64').toString());
  if (blocks.length === 0) return wrong('must contain at least one CERTIFICATE PEM block');
  for (const { type, hasHeaders, bytes } of blocks) {
    if (type !== 'CERTIFICATE') return wrong(`only CERTIFICATE PEM blocks are allowed, found ${JSON.stringify(type)}`);
    if (hasHeaders) return wrong('no PEM block headers are permitted');
    if (bytes.length === 0) return wrong('found CERTIFICATE PEM block containing 0 certificates');
    if (attempt(() => certificateDetails(bytes)) === undefined) return wrong('x509: malformed certificate');
  }
  return [];
}

/** Decisions cannot be removed and are added only through /approval. The certificate is written once. */
function changeErrors(
  object: CertificateSigningRequest,
  old: CertificateSigningRequest,
  through: 'object' | 'status' | 'approval',
): readonly FieldError[] {
  const errors: FieldError[] = [...conditionErrors(object), ...certificateErrors(object, old)];
  for (const type of [...decisions, 'Failed']) {
    const [now, before] = [conditionsOf(object, type), conditionsOf(old, type)];
    if (now.length < before.length)
      errors.push(forbidden('status.conditions', `updates may not remove a condition of type ${JSON.stringify(type)}`));
    else if (type !== 'Failed' && through !== 'approval' && now.length > before.length)
      errors.push(forbidden('status.conditions', `updates may not add a condition of type ${JSON.stringify(type)}`));
    else if (type !== 'Failed' && through !== 'approval' && !sameTyped(now, before))
      errors.push(forbidden('status.conditions', `updates may not modify a condition of type ${JSON.stringify(type)}`));
  }
  const [next, before] = [object, old].map(
    (value) => ((value as CertificateSigningRequest).status?.certificate as string | undefined) ?? '',
  );
  if (next === before) return errors;
  if (through !== 'status')
    return [...errors, forbidden('status.certificate', 'updates may not set certificate content')];
  return before === ''
    ? errors
    : [...errors, forbidden('status.certificate', 'updates may not modify existing certificate content')];
}

/** Validates an update of /approval. */
export function validateApproval(object: JsonObject, old: JsonObject): readonly FieldError[] {
  return changeErrors(object as CertificateSigningRequest, old as CertificateSigningRequest, 'approval');
}

/** Restores the decisions that a write to /status changed. Validation rejects a write that adds or removes one. */
function keepDecisions(object: CertificateSigningRequest, old: CertificateSigningRequest): JsonObject {
  const kept = new Map<string, readonly object[]>(
    decisions
      .filter((type) => conditionsOf(object, type).length === conditionsOf(old, type).length)
      .map((type) => [type, [...conditionsOf(old, type)]]),
  );
  const seen = new Map<string, number>();
  return mapMember(object, 'status', (status) =>
    mapItems(status, 'conditions', (condition) => {
      const type = String(condition['type']);
      const place = seen.get(type) ?? 0;
      seen.set(type, place + 1);
      return (kept.get(type)?.[place] ?? condition) as JsonObject;
    }),
  );
}

export const certificateSigningRequest = behaviorFor<CertificateSigningRequest>({
  allowUnconditionalUpdate: true,
  // username, uid, groups and extra describe the requester; the registry sets them afterwards.
  prepareForCreate: (object) => {
    const spec = withMembers((object['spec'] ?? {}) as JsonObject, {
      username: undefined,
      uid: undefined,
      groups: undefined,
      extra: undefined,
    });
    return withMembers(object, { spec, status: {} });
  },
  prepareForUpdate: (object, old) => withMembers(object, { spec: old['spec'], status: old['status'] }),
  prepareForStatusUpdate: (object, old) =>
    keepDecisions(withMembers(object, { spec: old.spec }) as CertificateSigningRequest, old),
  validate,
  validateUpdate: () => [],
  validateStatusUpdate: (object, old) => changeErrors(object, old, 'status'),
  columns: columnsOf('Name', 'Age', 'SignerName', 'Requestor', 'RequestedDuration', 'Condition'),
  row: (object, nowMs) => {
    const { spec } = object;
    const duration = spec.expirationSeconds === undefined ? '<none>' : humanDuration(spec.expirationSeconds * 1000);
    return {
      cells: [
        nameOf(object),
        age(object, nowMs),
        spec.signerName,
        spec.username ?? '',
        duration,
        conditionsCell(object),
      ],
    };
  },
  selectableFields: (object) => ({ 'spec.signerName': stringAt(object, 'spec', 'signerName') }),
});
