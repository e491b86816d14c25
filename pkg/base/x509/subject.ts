import {
  bitsOf,
  integerOf,
  oidOf,
  derPartsOf,
  sequenceOf,
  stringValue,
  timeMsOf,
  type DerValue,
} from './der-reader.ts';
import { oid, sequence, setOf, tags, derText } from './der.ts';

/** The attributes of a distinguished name that Kubernetes uses. */
export interface SubjectName {
  readonly commonName: string;
  readonly serialNumber: string;
  readonly countries: readonly string[];
  readonly provinces: readonly string[];
  readonly localities: readonly string[];
  readonly streetAddresses: readonly string[];
  readonly postalCodes: readonly string[];
  readonly organizations: readonly string[];
  readonly organizationalUnits: readonly string[];
  /** The attribute that Kubernetes has defined for the UID of a user. Signers do not copy it. */
  readonly uids: readonly string[];
}

/** In the order in which Go writes them. */
const attributes = {
  countries: '2.5.4.6',
  provinces: '2.5.4.8',
  localities: '2.5.4.7',
  streetAddresses: '2.5.4.9',
  postalCodes: '2.5.4.17',
  organizations: '2.5.4.10',
  organizationalUnits: '2.5.4.11',
  commonName: '2.5.4.3',
  serialNumber: '2.5.4.5',
} as const;
const uidAttribute = '1.3.6.1.4.1.57683.2';

/** A request may have values that are not strings. They are ignored, but must be well-formed. */
const otherTypes: Readonly<Record<number, (value: DerValue) => unknown>> = {
  [tags.integer]: integerOf,
  [tags.bits]: bitsOf,
  [tags.oid]: oidOf,
  [tags.utcTime]: timeMsOf,
  [tags.generalizedTime]: timeMsOf,
};

/** If the common name or the serial number is repeated, the last one counts, as in Go. */
export function readSubject(name: DerValue | undefined, source: 'certificate' | 'request'): SubjectName {
  const found = new Map<string, string[]>();
  for (const set of sequenceOf(name)) {
    if (set.tag !== tags.set) throw new Error('x509: invalid RDNSequence');
    for (const [type, value] of derPartsOf(set).map(sequenceOf)) {
      const attribute = oidOf(type);
      const string = value && stringValue(value);
      if (string !== undefined) {
        const values = found.get(attribute) ?? [];
        values.push(string);
        found.set(attribute, values);
      } else if (value !== undefined && source === 'request') otherTypes[value.tag]?.(value);
      else throw new Error('x509: invalid RDNSequence: invalid attribute value');
    }
  }
  const all = (attribute: string): readonly string[] => found.get(attribute) ?? [];
  return {
    commonName: all(attributes.commonName).at(-1) ?? '',
    serialNumber: all(attributes.serialNumber).at(-1) ?? '',
    countries: all(attributes.countries),
    provinces: all(attributes.provinces),
    localities: all(attributes.localities),
    streetAddresses: all(attributes.streetAddresses),
    postalCodes: all(attributes.postalCodes),
    organizations: all(attributes.organizations),
    organizationalUnits: all(attributes.organizationalUnits),
    uids: all(uidAttribute),
  };
}

/** Encodes a name as Go does, with all values of an attribute in one set. */
export function writeSubject(subject: Partial<SubjectName>): Buffer {
  const sets = Object.entries(attributes).flatMap(([field, attribute]) => {
    const given = subject[field as keyof typeof attributes] ?? [];
    const values = given === '' ? [] : [given].flat();
    return values.length === 0 ? [] : [setOf(...values.map((value) => sequence(oid(attribute), derText(value))))];
  });
  return sequence(...sets);
}
