/** Validation of lists that may have one address, or one range, per IP family. */
import { checkCidr, invalidCidrMessage, parseLooseIp } from '../../addresses.ts';
import type { FieldError } from '../../behavior.ts';
import { internalFieldError, invalid } from '../../field-errors.ts';

/**
 * Returns errors for a list of two or more entries. `sizes` has the length of each address in bytes; undefined for an
 * invalid one, which upstream reports here as well.
 */
function familyErrors(
  field: string,
  sizes: readonly (number | undefined)[],
  shown: unknown,
  word: 'IP' | 'CIDR',
  problem: (index: number) => string,
): readonly FieldError[] {
  if (sizes.length < 2) return [];
  const unread = sizes.indexOf(undefined);
  const isPair = unread < 0 && sizes.length === 2 && sizes[0] !== sizes[1];
  return [
    ...(unread < 0 ? [] : [internalFieldError(field, problem(unread))]),
    ...(isPair ? [] : [invalid(field, shown, `may specify no more than one ${word} for each IP family`)]),
  ];
}

export function addressFamilyErrors(field: string, addresses: readonly string[]): readonly FieldError[] {
  return familyErrors(
    field,
    addresses.map((ip) => parseLooseIp(ip)?.length),
    addresses.map((ip) => ({ IP: ip })),
    'IP',
    (index) => `failed to check for dual stack with error:invalid IP[${String(index)}]: ${addresses[index] ?? ''}`,
  );
}

const sizeOfRange = (range: string): number | undefined =>
  checkCidr(range)[0] === invalidCidrMessage ? undefined : parseLooseIp(range.split('/')[0] ?? '')?.length;

export function rangeFamilyErrors(field: string, ranges: readonly string[]): readonly FieldError[] {
  return familyErrors(
    field,
    ranges.map(sizeOfRange),
    ranges,
    'CIDR',
    (index) =>
      `invalid PodCIDRs. failed to check with dual stack with error:invalid CIDR[${String(index)}]: <nil> (invalid CIDR address: ${ranges[index] ?? ''})`,
  );
}
