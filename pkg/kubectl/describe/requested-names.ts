import { formatIp } from '../../api/addresses.ts';
import { fromBase64 } from '../base64.ts';
import { Failure } from '../failure.ts';

/** The names in a PKCS #10 request. */
export interface RequestedNames {
  /** Returns the values of the subject's attribute 2.5.4.`number`. */
  subject(number: number): readonly string[];
  /** Returns the alternative names with a GeneralName tag. */
  alternative(tag: number): readonly string[];
}

interface DerElement {
  readonly tag: number;
  readonly content: Uint8Array;
}

const malformed = (): Failure => new Failure('error: Error parsing CSR: PEM block type must be CERTIFICATE REQUEST');

/** Returns the elements inside a constructed DER element. */
function children(parent: Pick<DerElement, 'content'> | undefined): readonly DerElement[] {
  const bytes = parent?.content ?? new Uint8Array();
  const found: DerElement[] = [];
  for (let at = 0; at < bytes.length; ) {
    const [tag = 0, first = 0] = bytes.subarray(at);
    const start = at + 2 + (first < 0x80 ? 0 : first - 0x80);
    at = start + (first < 0x80 ? first : bytes.subarray(at + 2, start).reduce((size, byte) => size * 256 + byte, 0));
    if (at > bytes.length) throw malformed();
    found.push({ tag, content: bytes.subarray(start, at) });
  }
  return found;
}

/** Returns the last member of each sequence that begins with the object identifier. */
function valuesOf(sequences: readonly DerElement[], identifier: readonly number[]): readonly DerElement[] {
  return sequences
    .map(children)
    .flatMap((members) => (members[0]?.content.join() === identifier.join() ? members.slice(-1) : []));
}

const [bmpString, ipAddress] = [0x1e, 0x87];
const extensionRequest = [0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 9, 14];
const subjectAltName = [0x55, 0x1d, 17];

function textOf({ tag, content }: DerElement): string {
  return tag === ipAddress
    ? formatIp([...content])
    : new TextDecoder(tag === bmpString ? 'utf-16be' : 'utf-8').decode(content);
}

/** Reads a request in PEM, without checking its signature. Throws Failure. */
export function requestedNames(pem: string): RequestedNames {
  const [, base64] = /-----BEGIN CERTIFICATE REQUEST-----([\sA-Za-z\d+/=]+)-----END/.exec(pem) ?? [];
  if (base64 === undefined) throw malformed();
  const [request] = children({ content: fromBase64(base64) });
  const [, subject, , attributes] = children(children(request)[0]);
  const extensions = valuesOf(children(attributes), extensionRequest).flatMap(children).flatMap(children);
  const names = valuesOf(extensions, subjectAltName).flatMap(children).flatMap(children);
  return {
    subject: (number) => valuesOf(children(subject).flatMap(children), [0x55, 4, number]).map(textOf),
    alternative: (wanted) => names.filter(({ tag }) => tag === wanted).map(textOf),
  };
}
