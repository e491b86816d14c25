import type { TypedLocalObjectReference } from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { invalidAll, required } from '../../field-errors.ts';
import { checkDns1123Subdomain, checkPathSegment } from '../../names.ts';

/** Validates a reference to an object of any kind, in an Ingress or an IngressClass. */
export function objectReferenceErrors(reference: TypedLocalObjectReference, field: string): readonly FieldError[] {
  const part = (key: 'kind' | 'name'): readonly FieldError[] => {
    const value = reference[key] ?? '';
    return value === '' ? [required(`${field}.${key}`)] : invalidAll(`${field}.${key}`, value, checkPathSegment(value));
  };
  return [
    ...(reference.apiGroup === undefined
      ? []
      : invalidAll(`${field}.apiGroup`, reference.apiGroup, checkDns1123Subdomain(reference.apiGroup))),
    ...part('kind'),
    ...part('name'),
  ];
}
