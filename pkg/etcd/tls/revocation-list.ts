import { readFileSync } from 'node:fs';
import { errorMessage } from '../../base/errors.ts';
import { OptionError } from '../../base/options.ts';
import { integerBytesOf, readDer, sequenceOf, timeMsOf } from '../../base/x509/der-reader.ts';
import { tags } from '../../base/x509/der.ts';
import { decodePem } from '../../base/x509/pem.ts';
import { fileStamp } from './tls-files.ts';

/** Enough for about 200,000 certificates. */
const listBytesMax = 8 * 1024 * 1024;

const cachedLists = new Map<string, { readonly stamp: string; readonly serials: ReadonlySet<string> }>();

/** Gives hexadecimal serial numbers one spelling. */
export const canonicalSerial = (hex: string): string => hex.toLowerCase().replace(/^0+(?=.)/, '');

/**
 * Returns the serial numbers that a file of PEM or DER now lists, or throws OptionError. As in upstream, the list's
 * dates and signature do not matter, because the operator has chosen the file.
 */
export function revokedSerials(file: string): ReadonlySet<string> {
  try {
    const stamp = fileStamp(file);
    const cached = cachedLists.get(file);
    if (cached?.stamp === stamp) return cached.serials;
    const content = readFileSync(file);
    const blocks = decodePem(content.toString('latin1')).filter(({ type }) => type === 'X509 CRL');
    const lists = blocks.length === 0 ? [content] : blocks.map(({ bytes }) => bytes);
    const serials = new Set(lists.flatMap(listedSerials));
    cachedLists.set(file, { stamp, serials });
    return serials;
  } catch (cause) {
    throw new OptionError(`${file} cannot be read as a revocation list: ${errorMessage(cause)}`, { cause });
  }
}

/** Reads a CertificateList (RFC 5280, section 5.1). */
function listedSerials(der: Buffer): string[] {
  const [signedPart] = sequenceOf(readDer(der, listBytesMax));
  const fields = sequenceOf(signedPart);
  const hasVersion = fields[0]?.tag === tags.integer;
  const [_algorithm, _issuer, thisUpdate, ...optionalFields] = fields.slice(hasVersion ? 1 : 0);
  // This throws for other signed structures, such as certificates.
  timeMsOf(thisUpdate);
  const entries = optionalFields.find(({ tag }) => tag === tags.sequence);
  if (entries === undefined) return [];
  return sequenceOf(entries).map((entry) => canonicalSerial(integerBytesOf(sequenceOf(entry)[0]).toString('hex')));
}
