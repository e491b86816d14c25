/** Reads the extensions with which a CA restricts the certificates below it. */
import { isDomainName, mailboxOf, nameCount, namesByType, type AlternativeNames } from './alternative-names.ts';
import { integerOf, derPartsOf, policyOidOf, sequenceOf, type DerValue } from './der-reader.ts';
import { tags } from './der.ts';
import { oids } from './extensions.ts';

/** Each IP address is followed by its mask. */
export interface NameConstraints {
  readonly permitted: AlternativeNames;
  readonly excluded: AlternativeNames;
  /** True if there are other types of names, such as directory names, which are not enforced. */
  readonly hasOtherTypes: boolean;
}

export function readNameConstraints(extension: DerValue): NameConstraints {
  const lists = [...sequenceOf(extension)];
  const take = (number: number): readonly DerValue[] =>
    lists[0]?.tag === tags.numberedList + number ? derPartsOf(lists.shift()).map(baseOf) : [];
  const permittedBases = take(0);
  const excludedBases = take(1);
  const count = permittedBases.length + excludedBases.length;
  if (lists.length > 0 || count === 0) throw new Error('x509: invalid NameConstraints extension');
  const permitted = checked(namesByType(permittedBases));
  const excluded = checked(namesByType(excludedBases));
  return { permitted, excluded, hasOtherTypes: nameCount(permitted) + nameCount(excluded) < count };
}

function baseOf(subtree: DerValue): DerValue {
  const [base] = sequenceOf(subtree);
  if (base === undefined) throw new Error('x509: invalid NameConstraints extension');
  return base;
}

const isDomainConstraint = (name: string): boolean => name !== '.' && isDomainName(name.replace(/^\./, ''));
const isAddress = (name: string): boolean =>
  /^(?:\d{1,3}(?:\.\d{1,3}){3}|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*)$/i.test(name);

function isRange(range: Buffer): boolean {
  if (range.length !== 8 && range.length !== 32) return false;
  const mask = [...range.subarray(range.length / 2)].map((byte) => byte.toString(2).padStart(8, '0'));
  return !mask.join('').includes('01');
}

function checked(names: AlternativeNames): AlternativeNames {
  const isValid =
    names.dnsNames.every(isDomainConstraint) &&
    names.uris.every((name) => isDomainConstraint(name) && !isAddress(name)) &&
    names.emailAddresses.every((name) => (name.includes('@') ? mailboxOf(name) : isDomainConstraint(name))) &&
    names.ips.every(isRange);
  if (!isValid) throw new Error('x509: failed to parse a name constraint');
  return names;
}

/** The numbers count the certificates that may follow before a rule applies (RFC 5280, 4.2.1.11 and 4.2.1.14). */
export interface PolicyRules {
  readonly policies: readonly string[];
  readonly mappings: readonly { readonly from: string; readonly to: string }[];
  readonly requireExplicitPolicy: number;
  readonly inhibitPolicyMapping: number;
  readonly inhibitAnyPolicy: number;
}

export function readPolicyRules(find: (oid: string) => DerValue | undefined): PolicyRules {
  const listOf = (oid: string): readonly DerValue[] => {
    const value = find(oid);
    return value === undefined ? [] : sequenceOf(value);
  };
  const policies = listOf(oids.policies).map((policy) => policyOidOf(sequenceOf(policy)[0]));
  if (new Set(policies).size < policies.length) throw new Error('x509: invalid certificate policies');
  const constraints = [...listOf(oids.policyConstraints)];
  const take = (tag: number): number => countOf(constraints[0]?.tag === tag ? constraints.shift() : undefined, tag);
  return {
    policies,
    mappings: listOf(oids.policyMappings)
      .map(sequenceOf)
      .map(([from, to]) => ({ from: policyOidOf(from), to: policyOidOf(to) })),
    requireExplicitPolicy: take(tags.numbered),
    inhibitPolicyMapping: take(tags.numbered + 1),
    inhibitAnyPolicy: countOf(find(oids.inhibitAnyPolicy), tags.integer),
  };
}

function countOf(value: DerValue | undefined, tag: number): number {
  const count = value === undefined ? -1 : integerOf(value, tag);
  return count < 0 ? Infinity : count;
}
